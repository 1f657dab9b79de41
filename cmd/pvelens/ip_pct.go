package main

import (
	"fmt"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/addresses"
)

// pctArguments returns a line for each free address of a search.
func pctArguments(list *addresses.FreeList) (lines []string, err error) {
	if list.VMIDsUsedUp {
		return nil, session.Errorf(show.NotFound, "too few VMIDs are free in the datacenter's range").WithHint("widen it under Datacenter → Options")
	}
	for _, guest := range list.NewGuests {
		network, ok := guest.PctNetwork()
		if !ok {
			return nil, session.Errorf(show.NotFound, "the network of %s is on no bridge that a guest could join", guest.Address).
				WithHint("`pvelens ip --quiet` prints only the address")
		}
		lines = append(lines, fmt.Sprint(guest.VMID, " ", network))
	}
	return lines, nil
}

// leaveVMIDToProxmox gives a script nothing, and a person the commands that need no VMID from pvelens.
func (a *app) leaveVMIDToProxmox(list *addresses.FreeList) error {
	a.code = exitIncomplete
	t := show.Table{Title: list.VMIDNote}.Noted("To let Proxmox VE choose the VMID, run this on the node:")
	for _, guest := range list.NewGuests {
		network, _ := guest.PctNetwork() // pctArguments has checked it
		t = t.NotedCommand("", "pct create $(pvesh get /cluster/nextid) TEMPLATE "+network)
	}
	return (show.Terminal{}).Print(a.err, t)
}
