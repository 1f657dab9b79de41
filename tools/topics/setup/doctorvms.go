package setup

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A vmRoute is the way into a VM.
type vmRoute string

const (
	routeSSH   vmRoute = "ssh"
	routeBoth  vmRoute = "ssh_and_agent"
	routeAgent vmRoute = "agent"
	routeNone  vmRoute = "none"
)

// A vmCheckup says how a VM is read. Its SSH destination is tested, but not its agent.
type vmCheckup struct {
	VMID        int     `json:"vmid"`
	Name        string  `json:"name,omitempty"`
	Cluster     string  `json:"cluster,omitempty"`
	Route       vmRoute `json:"route"`
	Destination string  `json:"destination,omitempty"`
	// Reason says why the route is none.
	Reason string `json:"reason,omitempty"`
	// Advice says what would be faster or read more, and Command sets that up. Neither is a warning.
	Advice  string       `json:"advice,omitempty"`
	Command string       `json:"command,omitempty" verbatim:"true"`
	Steps   []model.Step `json:"steps,omitempty"`
}

// checkVMs covers the VMs that run, and those that the profile lists.
func (d *Doctor) checkVMs(s *session.Session) {
	if !toolkit.AllowsGuests(s) {
		if len(s.Profile.VMs) > 0 {
			d.AddSetting(model.Step{Name: "vms", Status: model.Warn, Message: "they are not used, because the access level excludes them", Hint: `set allow = "guests"`})
		}
		return
	}
	inv, err := collect.ReadInventory(s, inventory.NeedContainers)
	if err != nil {
		if len(s.Profile.VMs) > 0 {
			d.addUnchecked("vms", err)
		}
		return
	}
	vms := show.Only(vmsOf(inv), func(p *inventory.Place) bool {
		_, isListed := listedVM(s, p)
		return isListed || p.Status == model.Running
	})
	d.VMs = concurrent.Each(vms, func(p *inventory.Place) vmCheckup { return checkVM(s, p, d.entersGuests(p)) })
	for _, vm := range d.VMs {
		d.Complete = d.Complete && (&model.Checkup{Steps: vm.Steps}).OK()
	}
	d.checkVMKeys(s, inv, vms)
}

// entersGuests reports whether the login to a VM's node may use guest agents.
func (d *Doctor) entersGuests(p *inventory.Place) bool {
	node, err := p.In.At(p.Node)
	return err == nil && slices.ContainsFunc(d.Nodes, func(c model.Checkup) bool {
		return c.Name == node.Dest && c.OK() && !slices.ContainsFunc(c.Missing, func(m model.MissingForm) bool { return m.Form == "qemu-docker-ps" })
	})
}

func checkVM(s *session.Session, p *inventory.Place, entersGuests bool) vmCheckup {
	vm, isListed := listedVM(s, p)
	c := vmCheckup{VMID: p.VMID, Name: p.Name, Cluster: p.Cluster, Route: routeNone, Destination: vm.Destination, Reason: whyNotNow(p)}
	switch {
	case c.Reason != "":
		return c
	case isListed && s.VMHost == nil: // a recording lists the VMs that it has read that way
		c.Route = routeSSH
		return c
	case !p.HasAgent():
		c.Reason = "no guest agent"
	case !entersGuests:
		c.Reason = "no access through its node"
	default:
		c.Route = routeAgent
	}
	access := p.Routes(s).TryDestination()
	c.Destination = access.Destination
	if isListed {
		c.Steps = loginSteps(s, vm, access)
	}
	switch {
	case access.Destination == "" && mayRunLinux(p):
		c.Advice, c.Command = sshAdvice, vmCommand(s, "VMID=USER@HOST")
	case access.Destination == "", access.Err != nil && isListed:
	case access.Err != nil: // an entry of docker_hosts promises no more than Docker
		bad := session.AsError(access.Err)
		c.Advice = show.CleanError("It would be faster over " + c.Destination + ", but " + show.Join("; ", bad.Message, bad.Hint))
		if bad.Cause.IsLimit() && c.Route == routeNone {
			c.Route, c.Reason = routeSSH, ""
			c.Advice = show.CleanError("It is read only as a Docker host, because " + show.Join("; ", bad.Message, bad.Hint))
		}
	case access.Root:
		c.Route, c.Reason = routeSSH, ""
	default:
		c.Route, c.Reason = show.Either(c.Route == routeAgent, routeBoth, routeSSH), ""
		c.Advice, c.Command = withoutRoot(p), vmCommand(s, show.ID(newVMEntry(p).Key())+"="+c.Destination)
	}
	return c
}

const sshAdvice = "A Linux VM is read much faster over its own SSH, and then needs no guest agent:"

func vmCommand(s *session.Session, entry string) string {
	if strings.Contains(entry, "[") { // an IPv6 address, which a shell would take for a pattern
		entry = desktop.Current.Quote(entry)
	}
	return s.InitCommand("--vm " + entry)
}

// loginSteps reports on an entry of vms, and on its gate.
func loginSteps(s *session.Session, vm profiles.VM, access session.VMAccess) []model.Step {
	var c model.Checkup
	switch {
	case access.Destination == "":
		c.Add("login", model.Warn, "the destination is not used, because the VM does not run Linux", "remove it from vms, or correct the VM's OS type")
	case access.Err != nil:
		failed(&c, "login", model.Fail, access.Err)
	default:
		c.Add("login", model.OK, "host key known, key accepted, and the machine is this VM", "")
		e := loginEntry(vm, allowlist.VM)
		if host, err := s.HostOf(s.Ctx, e); err == nil && host.Become == allowlist.ViaGate {
			lockOf(s, &c, e, host)
		}
	}
	return c.Steps
}

// checkVMKeys reports the keys of vms that do not name exactly one VM.
func (d *Doctor) checkVMKeys(s *session.Session, inv *inventory.Inventory, vms []*inventory.Place) {
	for _, vm := range s.Profile.VMs {
		named := show.Only(vms, func(p *inventory.Place) bool {
			own, _ := listedVM(s, p)
			return own == vm
		})
		switch {
		case len(named) > 1:
			d.AddSetting(model.Step{Name: "vms", Status: model.Warn, Message: vm.Key() + " matches a VM in several clusters",
				Hint: fmt.Sprintf("name the cluster in the key, as in %q", newVMEntry(named[0]).Key())})
		case len(named) == 0 && len(inv.Unplaced) == 0: // a node that does not answer may have it
			d.AddSetting(model.Step{Name: "vms", Status: model.Warn, Message: vm.Key() + " matches no VM",
				Hint: "correct the entry or remove it; a container needs none"})
		}
	}
}

func (c vmCheckup) label() string {
	return show.Join(" in ", show.Guest("qemu", c.VMID, c.Name), c.Cluster)
}

func (c vmCheckup) routeText() string {
	ssh := show.Join(" to ", "SSH", c.Destination)
	switch c.Route {
	case routeSSH:
		return ssh
	case routeBoth:
		return ssh + ", and guest agent"
	case routeAgent:
		return "guest agent"
	}
	return "none: " + c.Reason
}

func (d *Doctor) vmTables() []show.Table {
	if len(d.VMs) == 0 {
		return nil
	}
	tables := []show.Table{column.Table("How each VM is read", d.VMs, column.List[vmCheckup]{
		{Name: "guest", Value: vmCheckup.label}, {Name: "route", Value: vmCheckup.routeText},
	})}
	if i := slices.IndexFunc(d.VMs, func(c vmCheckup) bool { return c.Destination == "" && c.Command != "" }); i >= 0 {
		tables[0] = tables[0].Noted(d.VMs[i].Advice).NotedCommand("", d.VMs[i].Command)
	}
	for _, c := range d.VMs {
		t := show.Table{Title: show.Join(" at ", c.label(), c.Destination) + ":", Notes: stepNotes(c.Steps)}
		if c.Destination != "" {
			t = t.Noted(c.Advice)
		}
		if c.Destination != "" && c.Command != "" {
			t = t.NotedCommand("", c.Command)
		}
		if len(t.Notes) > 0 {
			tables = append(tables, t)
		}
	}
	return tables
}
