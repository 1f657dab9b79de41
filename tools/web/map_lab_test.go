package web_test

import (
	"cmp"
	"fmt"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

const dockerVM topology.ID = "guest/100"

// labWith returns a report with at least three guests: a VM with ten stacks behind a proxy, the database
// of its wiki, and a stopped guest. Any others have one site each.
func labWith(nodes, guests int) *judge.Report {
	r := home("immich")
	m := &r.Topology
	add := func(parent topology.ID, kind topology.Kind, name string, item topology.Item) topology.ID {
		item.ID, item.Parent, item.Kind, item.Name = parent+"/"+topology.ID(name), parent, kind, name
		if name == "docker" { // the stacks of a report name their machine by its subject
			item.ID = dockerVM
		}
		item.Label = show.If(kind == topology.Stack, "stack ") + name
		item.State = cmp.Or(item.State, topology.Up)
		m.Items = append(m.Items, item)
		return item.ID
	}
	need := func(client, server topology.ID, role topology.Role, source topology.Source) {
		m.Dependencies = append(m.Dependencies, topology.Dependency{Client: client, Server: server, Role: role, Source: source, Required: true})
	}
	publish := func(parent topology.ID, name string) topology.ID {
		link := topology.Item{Link: "https://" + name + ".example.com"}
		service := add(parent, topology.Service, name, link)
		need(add(service, topology.Site, name+".example.com", link), dockerVM+"/traefik", topology.Proxy, topology.Configured)
		return service
	}
	storage := topology.Item{DiskBytes: 2 << 40, UsedRatio: show.Ptr(.4)}
	for i := range nodes {
		node := add("", topology.Node, fmt.Sprint("pve", i+1), topology.Item{Address: fmt.Sprint("192.168.0.", i+1), CPUs: 8, MemoryBytes: 64 << 30})
		add(node, topology.Network, "vmbr0", topology.Item{Address: "192.168.0.0/16"})
		add(node, topology.Storage, "local", storage)
	}
	vm := add("/pve1", topology.VM, "docker", topology.Item{VMID: 100, Address: "192.168.1.100"})
	add(vm, topology.Service, "traefik", topology.Item{})
	for i, name := range []string{"wiki", "photos", "cloud", "paperless", "git", "vault", "music", "recipes", "feeds", "budget"} {
		stack := add(vm, topology.Stack, name+"-app", topology.Item{})
		publish(stack, name)
		for _, part := range []string{"db", "redis"}[:i%3] {
			add(stack, topology.Service, name+"-"+part, topology.Item{})
		}
	}
	database := add("/pve1", topology.LXC, "database", topology.Item{VMID: 101, Address: "192.168.1.101", Backup: "fresh"})
	postgres := add(database, topology.Service, "postgres", topology.Item{State: topology.Down, Problems: 1})
	m.ProblemsOf = map[topology.ID][]int{postgres: {0}}
	need(vm+"/wiki-app/wiki", postgres, topology.Database, topology.Observed)
	need(database, add("", topology.Storage, "nas", storage), topology.Disks, topology.Configured)
	add("/pve1", topology.VM, "windows", topology.Item{VMID: 102, State: topology.Stopped})
	for i := 3; i < guests; i++ {
		node := topology.ID(fmt.Sprint("/pve", i%nodes+1))
		guest := add(node, topology.LXC, fmt.Sprint("guest", i), topology.Item{VMID: 100 + i, Address: fmt.Sprint("192.168.2.", i)})
		publish(guest, fmt.Sprint("app", i))
		need(guest, node+"/local", topology.Disks, topology.Configured)
	}
	return detailed(r)
}

// detailed adds the details that the topology itself holds.
func detailed(r *judge.Report) *judge.Report {
	r.Stacks = nil
	graph := r.Topology.Graph()
	r.Details = show.Each(r.Topology.Items, func(item topology.Item) *description.Details {
		d := &description.Details{Kind: item.Kind, Name: item.Name, State: string(item.State), Volumes: []string{item.Detail}}
		d.Condition = item.Shown()
		if item.ManualStart {
			d.OnBoot = new(false)
		}
		if item.Kind == topology.Stack {
			d.Stack = &description.Stack{Name: item.Name, State: "running", Condition: model.ConditionOf("running"), Running: 1, Containers: 1, Ports: []string{item.Address}, Directory: item.Detail}
			row := judge.ReportStack{Stack: *d.Stack, Where: model.Where{Guest: graph.Item(item.Parent).VMID, GuestName: graph.Item(item.Parent).Name}}
			for _, member := range graph.Children(item.ID) {
				row.Services = append(row.Services, judge.ServiceRow{Name: member.Name, Container: member.Name, State: string(member.State), Image: member.Detail})
			}
			r.Stacks = append(r.Stacks, row)
		}
		return d
	})
	return r
}

// renamed puts a name into every text of the topology.
func renamed(r *judge.Report, name string) *judge.Report {
	for i := range r.Topology.Items {
		item := &r.Topology.Items[i]
		item.Name, item.Label, item.Address, item.Detail, item.NotInspected, item.Cluster = name, name, name, name, name, name
		item.Link = cmp.Or(item.Link, "javascript:"+name)
	}
	return detailed(r)
}
