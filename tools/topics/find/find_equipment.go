package find

import (
	"fmt"
	"strings"

	"pvelens/tools/collect/inspect"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// equipment holds the interfaces and devices of the nodes, and what could not be read.
type equipment struct {
	nodes []facts.Machine
	gaps  []show.Problem
}

// readEquipment reads nothing for an address, a VMID or a port.
func (f *finder) readEquipment() equipment {
	text := string(f.query.text)
	if f.query.address.IsValid() || f.query.mac != "" || session.Digits(strings.TrimPrefix(text, ":")) {
		return equipment{}
	}
	view := f.s.Isolated()
	nodes := inspect.Searchable(view, f.inv, facts.VLANOf(text) != 0)
	return equipment{nodes, view.Gaps()}
}

// searchEquipment matches bridges, other interfaces, VLANs and devices.
func (f *finder) searchEquipment(all equipment) {
	text := string(f.query.text)
	vlan := facts.VLANOf(text)
	for _, node := range all.nodes {
		for _, i := range node.Interfaces {
			if i.Matches(text) || i.IsUplinkOf(vlan) {
				f.add(interfaceMatch(node, i))
			}
		}
		if why := guestsOfVLAN(node, vlan); why != "" {
			f.add(Find{What: "VLAN", Name: fmt.Sprint(vlan), Where: node.Name, Why: why})
		}
		for _, d := range node.Devices {
			if d.Matches(text) {
				f.add(deviceMatch(node, d))
			}
		}
	}
	for _, gap := range all.gaps {
		if !gap.Cause.IsLimit() || len(f.out.Items) == 0 {
			f.s.Tolerate(gap.Node, (*session.Error)(&gap))
		}
	}
}

// guestsOfVLAN names those that are configured for it first.
func guestsOfVLAN(node facts.Machine, vlan int) string {
	var members, others []string
	for _, segment := range node.Segments {
		guests := "on " + show.ID(segment.Bridge) + ": " + show.Few(segment.Guests)
		if segment.Carries(vlan) {
			members = append(members, guests)
		} else if segment.CanTag(vlan) {
			others = append(others, "can join by tagging their own traffic "+guests)
		}
	}
	return strings.Join(append(members, others...), "; ")
}

func interfaceMatch(node facts.Machine, i facts.Interface) Find {
	match := Find{What: "interface", Name: i.Name, Where: node.Name, State: i.StateText(), Why: i.Details()}
	if i.Kind == machine.Bridge || i.Kind == machine.Bond {
		match.What = string(i.Kind)
	}
	for _, segment := range node.Segments {
		if segment.Bridge == i.Name {
			match.Why = show.Join("; ", match.Why, segment.Tagging()+": "+show.Few(segment.Guests))
		}
	}
	return match
}

func deviceMatch(node facts.Machine, d facts.Device) Find {
	match := Find{What: "device", Name: d.Address, Where: node.Name, State: d.StateText(), Why: show.Join(" ", d.Description(), d.ID)}
	if d.Bus != facts.DeviceFile {
		match.What = strings.ToUpper(string(d.Bus)) + " device"
	}
	if len(d.Guests) > 0 {
		match.Why = show.Join("; ", match.Why, "given to "+show.Few(d.Guests))
	}
	if len(d.CandidateFor) > 0 {
		match.Why = show.Join("; ", match.Why, "candidate for "+show.Few(d.CandidateFor))
	}
	return match
}
