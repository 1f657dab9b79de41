package addressbook

import (
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/show"
)

// reserveForStacks reserves the fixed addresses that stacks take when they are next brought up.
func (b *Book) reserveForStacks(runtimes []stackread.Runtime) {
	b.ofStacks = map[netip.Addr]bool{}
	for _, r := range runtimes {
		b.doubtStackFiles(r)
		var held []netip.Addr
		for _, c := range r.Containers {
			for _, n := range c.Networks {
				held = append(held, guestaddresses.ContainerAddresses(n)...)
			}
		}
		for _, stack := range r.Stacks {
			detail := "the file of stack " + show.ID(stack.Name) + " in " + r.Name()
			if stack.Removal != nil {
				detail = "stack " + show.ID(stack.Name) + " in " + r.Name() + ", which was taken down"
			}
			for _, address := range stack.Addresses {
				if !slices.Contains(held, address) {
					b.ofStacks[address] = true
					b.reserve(sourceDocker, address, "%s", detail)
				}
			}
		}
	}
}

// doubtStackFiles notes the fixed addresses that could not be read. Few files have any, so one that was not
// understood casts doubt only on the networks that its machine's Docker has on the LAN.
func (b *Book) doubtStackFiles(r stackread.Runtime) {
	if r.Unanswered != nil {
		b.miss("the Compose files in %s: %s", r.Name(), collect.AsError(r.Unanswered).Message)
	}
	const step = "bring it up, or move its files"
	var doubts []string
	for _, name := range r.Unreadable {
		doubts = append(doubts, fmt.Sprintf("stack %s in %s has left a volume, and its file could not be read; %s", show.ID(name), r.Name(), step))
	}
	for _, stack := range r.Stacks {
		who := "stack " + show.ID(stack.Name) + " in " + r.Name()
		switch {
		case stack.Removal != nil && stack.HidesAddress:
			b.miss("%s was taken down, and its fixed address could not be read; %s", who, step)
		case stack.Removal != nil && stack.MayHideAddress:
			doubts = append(doubts, who+" was taken down, and its networks could not be read; "+step)
		case stack.MayHideAddress:
			doubts = append(doubts, who+" has a newer file, whose networks could not be read; recreate its containers")
		}
	}
	if doubts == nil {
		return
	}
	networks, _ := guestaddresses.DockerNetworks(workloadread.Query{Session: b.s.Isolated(), Place: b.s.WithFallback(r.DockerPlace)}) // surveyRuntimes reports a failure
	for _, network := range networks {
		if !network.IsOnLAN {
			continue
		}
		for _, subnet := range network.Subnets {
			for _, doubt := range doubts {
				b.missOn(subnet, "%s", doubt)
			}
		}
	}
}
