package nodes

import (
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/facts"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

type inspectMachineIn struct {
	toolkit.Common
	Subject inventory.Text `json:"subject,omitempty" help:"node or guest; default: all" pos:"true"`
	Name    inventory.Text `json:"name,omitempty" help:"only this interface, VLAN, IP set, chain, mount, dataset, device, package or directory" pos:"true" max:"100"`
	Topic   facts.Topic    `json:"topic,omitempty" help:"what to show" enum:"network,firewall,mounts,datasets,devices,packages,directories" default:"network"`
}

// allNodes is the subject that leaves out the guests.
const allNodes inventory.Text = "node/*"

// coversGuests reports whether every running guest is entered. For networks, datasets and devices, the rows
// of a node cover its guests.
func (in inspectMachineIn) coversGuests() bool {
	return in.Subject == "" && (in.Topic == facts.PackagesTopic || in.Topic == facts.MountsTopic)
}

// coversGuestFirewalls reports whether the guests' rules in the Proxmox firewall follow those of the nodes.
func (in inspectMachineIn) coversGuestFirewalls() bool {
	return in.Subject == "" && in.Topic == facts.FirewallTopic
}

// InspectMachineTool is the tool inspect_machine.
var InspectMachineTool = toolkit.Define("inspect_machine", "Show a machine's network, mounts, devices or packages",
	"Shows one topic of a node, VM or LXC container. network: interfaces, bridges, bonds, VLANs and their guests, routes, DNS servers. "+
		"firewall: Proxmox rules in order, IP sets, a guest's iptables. mounts: sources, read-only state, unmounted shares. datasets: ZFS. "+
		"devices: PCI and USB, and which guest has each. packages: versions; give name, such as libssl,curl. "+
		"directories: what fills its disks (slow; wakes them).",
	toolkit.Policy[inspectMachineIn, *facts.Result]{
		MaxBytes:  toolkit.MaxList,
		FirstToGo: "Machines.Packages:10 Machines.Datasets:20 Machines.Mounts:20 Machines.Routes:20 Machines.Chains:5",
		Deep:      func(in inspectMachineIn) bool { return in.Topic == facts.DirectoriesTopic }, // to search a machine's disks
		Trim:      fewerGuests,
	},
	func(s *session.Session, in inspectMachineIn) (*facts.Result, error) {
		inv, err := collect.ReadInventory(s, inspect.Needs(in.Topic))
		if err != nil {
			return nil, err
		}
		targets, err := inspectionTargets(s, inv, in.Subject)
		if err != nil {
			return nil, err
		}
		result := inspect.Read(s, inv, targets, in.Topic)
		guestsAreExcluded := in.coversGuests() && !toolkit.AllowsGuests(s)
		if guestsAreExcluded {
			in.Subject = allNodes
		} else if in.coversGuests() { // after the nodes, which a guest that hangs must not hold up
			guests := inspect.Read(s, inv, inspect.RunningGuests(inv), in.Topic)
			result.Machines = append(result.Machines, guests.Machines...)
		} else if in.coversGuestFirewalls() {
			guests := inspect.Read(s, inv, inspect.GuestsWithFirewall(s, inv), in.Topic)
			result.Machines = append(result.Machines, guests.Machines...)
		}
		if name := strings.TrimSpace(string(in.Name)); name != "" {
			if valid := result.Names(); !result.Keep(name) && s.IsComplete() {
				return nil, nothingSelected(result, in, valid)
			}
		} else if !s.Detailed {
			result.HidePlumbing()
		}
		result.Notes = topicLimits(s, result, targets)
		if guestsAreExcluded {
			result.Notes = append(result.Notes, "The profile does not allow reading inside guests.")
		} else if in.coversGuests() {
			dropGuestsWithoutMounts(result)
			result.Notes = append(result.Notes, "Stopped guests, Docker hosts and the inside of Docker containers are not read.")
		} else if in.coversGuestFirewalls() {
			result.Notes = append(result.Notes, "Guests without settings in the Proxmox firewall are left out, and nothing inside a guest is read.")
		}
		return result, nil
	})

// dropGuestsWithoutMounts only counts the guests in which a whole search found no mount.
func dropGuestsWithoutMounts(result *facts.Result) {
	all := len(result.Machines)
	result.Machines = slices.DeleteFunc(result.Machines, func(m facts.Machine) bool {
		return result.Topic == facts.MountsTopic && m.IsGuest && len(m.Mounts) == 0 && m.Unread+m.NotSearched == ""
	})
	if dropped := all - len(result.Machines); dropped > 0 {
		result.Notes = append(result.Notes, "Nothing was found in "+show.Many(dropped, "running guest")+".")
	}
}

// fewerGuests shortens and then leaves out the guests that follow the nodes of a result, until most bytes hold it.
func fewerGuests(result *facts.Result, most int) {
	nodes := slices.IndexFunc(result.Machines, func(m facts.Machine) bool { return m.IsGuest })
	if nodes < 1 {
		return
	}
	guests := &facts.Result{Machines: result.Machines[nodes:]}
	for _, list := range []string{"Machines.Packages", "Machines.Mounts"} {
		for toolkit.SizeOf(result) > most && show.Less(guests, list, toolkit.FewEntries) {
		}
	}
	for toolkit.SizeOf(result) > most && show.Less(result, "Machines", nodes) {
	}
}

// nothingSelected is the error for a name that selects no row.
func nothingSelected(result *facts.Result, in inspectMachineIn, valid []string) error {
	var machines, unread, unsearched []string
	for _, m := range result.Machines {
		if m.Unread != "" {
			unread = append(unread, m.Name)
			continue
		}
		machines = append(machines, m.Name)
		if m.NotSearched != "" {
			unsearched = show.AppendOnce(unsearched, m.NotSearched)
		}
	}
	where := show.Few(machines)
	if unread != nil {
		unsearched = append(unsearched, show.Few(unread))
	}
	if in.Subject == "" && !in.coversGuests() && !in.coversGuestFirewalls() || in.Subject == allNodes {
		where += " (no guest was searched)"
	}
	err := session.AsError(locate.UnknownName(in.Topic.Noun()+" of "+where, result.Only, valid))
	err.Message = facts.WithUnsearched(err.Message, unsearched...)
	if len(valid) == 0 && len(unsearched) > 0 {
		err.Hint = "" // it would say that there is none
	}
	return err
}

// inspectionTargets returns the node or guest with a name, or all nodes for "".
func inspectionTargets(s *session.Session, inv *inventory.Inventory, name inventory.Text) ([]inspect.Target, error) {
	if name == "" || name == allNodes {
		return inspect.Nodes(inv), nil
	}
	target, err := lookup.MachineNamed(inv, name)
	if err == nil && target.Guest != nil {
		_, err = inventory.ReadConfig(s, target.Guest)
	}
	return []inspect.Target{target}, err
}

// topicLimits says what a reader could wrongly take for absent.
func topicLimits(s *session.Session, result *facts.Result, targets []inspect.Target) (notes []string) {
	if slices.ContainsFunc(result.Machines, func(m facts.Machine) bool { return m.Proxmox != nil && m.Proxmox.Enabled }) {
		notes = append(notes, "The first matching rule decides. Not listed: disabled and FORWARD rules, "+
			"and built-in rules for replies, MAC addresses, DHCP, ICMP, broadcasts and the cluster.")
	}
	if slices.ContainsFunc(result.Machines, facts.Machine.UsesOpenVSwitch) {
		notes = append(notes, "The ports of Open vSwitch are shown as /etc/network/interfaces lists them, without their VLANs and bond modes.")
	}
	if result.Topic == facts.MountsTopic && len(s.Gaps()) == 0 {
		notes = append(notes, "Common types of shares and disks are also listed if they are only in fstab.")
	}
	if result.Topic == facts.DirectoriesTopic {
		notes = append(notes, "This search wakes disks that are in standby. It names no file, and nothing inside a home directory "+
			"or over four levels deep. Sizes leave out snapshots. A file counts in each directory that has a hard link to it.")
	}
	if slices.ContainsFunc(result.Machines, facts.Machine.DiffersFromDF) {
		notes = append(notes, "df also counts files beneath a mount point, deleted files that are still open, metadata, and the rest of a "+
			"filesystem of which only a part is mounted. It counts cloned files and bind mounts once.")
	}
	if len(targets) != 1 || targets[0].Guest == nil {
		return notes
	}
	switch {
	case result.Topic == facts.FirewallTopic && targets[0].Guest.Status == model.Stopped:
		notes = append(notes, "The guest is stopped, so the rules inside it were not read.")
	case result.Topic == facts.FirewallTopic:
		notes = append(notes, "Inside a guest, IPv6 and native nftables rules are not read.")
		if len(result.Machines[0].Chains) > 0 {
			notes = append(notes, "A ? stands for further conditions or options.")
		}
	case result.Topic == facts.DatasetsTopic && targets[0].Guest.Type == "qemu":
		notes = append(notes, "These are the node's datasets for this VM. Those inside it are among its mounts.")
	}
	return notes
}
