package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/guests"
)

// An ansibleGroup is a group in the format of Ansible's YAML inventory, which may be JSON.
type ansibleGroup struct {
	Hosts    map[string]ansibleHost  `json:"hosts"`
	Children map[string]ansibleGroup `json:"children,omitempty"`
}

// An ansibleHost holds the variables of one host.
type ansibleHost struct {
	Address string   `json:"ansible_host,omitempty"`
	Port    int      `json:"ansible_port,omitempty"`
	VMID    int      `json:"proxmox_vmid,omitempty"`
	Type    string   `json:"proxmox_vmtype,omitempty"`
	Node    string   `json:"proxmox_node,omitempty"`
	Cluster string   `json:"proxmox_cluster,omitempty"`
	Status  string   `json:"proxmox_status,omitempty"`
	Pool    string   `json:"proxmox_pool,omitempty"`
	Tags    []string `json:"proxmox_tags,omitempty"`
}

// printAnsible prints a list of guests as an inventory, with only those addresses that are known to lead to them.
// That of list-guests has no nodes, because playbooks that were written for it run on all its hosts.
func (a *app) printAnsible(ctx context.Context, env *session.Env, list show.Tabler) error {
	found, err := a.answerFrom(ctx, env, guests.MainAddressesTool)
	if err != nil {
		return err
	}
	addresses := found.(*guests.MainAddresses)
	var inventory ansibleGroup
	switch list := list.(type) {
	case *guests.GuestList:
		inventory = ansibleInventory(list.Items, nil, addresses.ByGuest)
	case *guests.Guests:
		listed := addresses.GuestsOf(list.Items)
		inventory = ansibleInventory(listed, addresses.NodesFor(listed), addresses.ByGuest)
	}
	encoder := json.NewEncoder(a.out)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(map[string]ansibleGroup{"all": inventory}); err != nil {
		return err
	}
	a.code = a.exitStatus(list)
	return a.writeHead(a.err, list.Head())
}

// Ansible evaluates templates in variables and expands ranges and ports in host names, so
// text from a node is reduced to characters that mean nothing to it.
var (
	ansibleHostName    = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9.-]*$`)
	ansibleUnsafeValue = regexp.MustCompile(`[^\w.+/-]`)
	ansibleUnsafeGroup = regexp.MustCompile(`\W`)
	// ansibleReserved matches built-in groups and the names of the control machine.
	ansibleReserved = regexp.MustCompile(`^(all|ungrouped|localhost|[\d.]+)$`)
)

func ansibleValue(text string) string { return ansibleUnsafeValue.ReplaceAllString(text, "_") }

// ansibleInventory groups the guests, except templates, by type, state, node, pool and tag. Nodes are in none
// of those groups.
func ansibleInventory(listed []model.Guest, nodes []guests.NodeAddress, addresses map[string]netip.Addr) ansibleGroup {
	listed = show.Only(listed, func(g model.Guest) bool { return !g.Template })
	namesakes := map[string]int{}
	for _, guest := range listed {
		namesakes[guest.Name]++
	}
	for _, node := range nodes {
		namesakes[node.Name]++
	}
	all := ansibleGroup{Hosts: map[string]ansibleHost{}, Children: map[string]ansibleGroup{}}
	add := func(name string, otherName []string, host ansibleHost, groups []string) {
		if namesakes[name] > 1 || !ansibleHostName.MatchString(name) || ansibleReserved.MatchString(name) {
			name = show.Join("_", show.Each(otherName, ansibleValue)...)
		}
		all.Hosts[name] = host
		for _, group := range groups {
			if _, exists := all.Children[group]; !exists {
				all.Children[group] = ansibleGroup{Hosts: map[string]ansibleHost{}}
			}
			all.Children[group].Hosts[name] = ansibleHost{}
		}
	}
	for _, guest := range listed {
		host := ansibleHost{
			Address: model.IPText(addresses[guest.Subject()]),
			VMID:    guest.VMID,
			Type:    ansibleValue(guest.Type),
			Node:    ansibleValue(guest.Node),
			Cluster: ansibleValue(guest.Cluster),
			Status:  ansibleValue(guest.Status),
			Pool:    ansibleValue(guest.Pool),
			Tags:    show.Each(guest.Tags, ansibleValue),
		}
		groups := ansibleGroups(guest)
		if nodes != nil {
			groups = append(groups, "proxmox_guests")
		}
		add(guest.Name, []string{guest.Type, fmt.Sprint(guest.VMID), guest.Cluster}, host, groups)
	}
	for _, node := range nodes {
		host := ansibleHost{Address: node.Host, Port: node.Port, Node: ansibleValue(node.Name), Cluster: ansibleValue(node.Cluster)}
		add(node.Name, []string{"node", node.Name, node.Cluster}, host, []string{"proxmox_nodes"})
	}
	return all
}

func ansibleGroups(guest model.Guest) []string {
	groups := []string{"all_" + guest.Type, "all_" + guest.Status, "node_" + guest.Node}
	if guest.Pool != "" {
		groups = append(groups, "pool_"+guest.Pool)
	}
	for _, tag := range guest.Tags {
		groups = append(groups, "tag_"+tag)
	}
	return show.Each(groups, func(group string) string {
		return "proxmox_" + ansibleUnsafeGroup.ReplaceAllString(strings.ToLower(group), "_")
	})
}
