package addressbook

import (
	"cmp"
	"net/netip"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/show"
)

// reserveForStacks reserves the fixed addresses that stacks take when they are next brought up, and notes those that
// any other file names.
func (b *Book) reserveForStacks(runtimes []stackread.Runtime) {
	b.ofStacks, b.inFiles = map[netip.Addr]bool{}, map[netip.Addr]string{}
	for _, r := range runtimes {
		b.doubtStackFiles(r)
		b.noteInFiles(r.Naming.Addresses(), r.Name())
		var held []netip.Addr
		for _, c := range r.Containers {
			for _, n := range c.Networks {
				held = append(held, guestaddresses.ContainerAddresses(n)...)
			}
		}
		for _, stack := range r.Stacks {
			detail := "the file of stack " + show.ID(stack.Name) + " in " + r.Name()
			if stack.Removal != nil {
				detail = "stack " + show.ID(stack.Name) + " in " + r.Name() + ", which was removed"
			}
			for _, address := range stack.Addresses {
				if file := stack.FileWith(address); !slices.Contains(held, address) {
					b.ofStacks[address] = true
					b.reserve(sourceDocker, address, "%s%s", detail, show.If(file != "", " ("+show.ID(file)+")"))
				}
			}
		}
	}
	for _, guest := range b.places {
		if guest.Status != model.Running {
			place := docker.NewDockerPlace(guest)
			b.noteInFiles(docker.LoadAddressesInFiles(b.s, place), place.Name()+", when it last ran")
		}
	}
}

func (b *Book) noteInFiles(named []stackstate.NamedAddress, where string) {
	for _, n := range named {
		b.inFiles[n.Address] = cmp.Or(b.inFiles[n.Address], "the file "+show.ID(n.File)+" in "+where)
	}
}

// doubtStackFiles notes the fixed addresses that could not be read.
func (b *Book) doubtStackFiles(r stackread.Runtime) {
	if r.Unanswered != nil {
		b.miss("the Compose files in %s: %s; try again", r.Name(), r.WhyUnanswered())
	}
	if r.Files.IsDenied {
		b.missWithin(r, stackstate.DockerLANs, "the files in "+r.Name()+": "+stackread.DeniedSearch)
	}
	for _, c := range r.Concerns(stackstate.Address) {
		if c.Cause == stackstate.NoSearch {
			continue
		}
		for _, text := range r.Explain(b.s, c, c.Subject()+" in "+r.Name()) {
			b.missWithin(r, c.Scope, text)
		}
	}
}

func (b *Book) missWithin(r stackread.Runtime, scope stackstate.Scope, doubt string) {
	if scope == stackstate.AnyNetwork {
		b.miss("%s", doubt)
		return
	}
	networks, _ := guestaddresses.DockerNetworks(workloadread.Query{Session: b.s.Isolated(), Place: docker.WithFallback(b.s, r.DockerPlace)}) // surveyRuntimes reports a failure
	for _, network := range networks {
		for _, subnet := range network.Subnets {
			isPublic := subnet.Addr().Is4() && !subnet.Addr().IsPrivate()
			if network.IsOnLAN && (scope == stackstate.DockerLANs || isPublic) {
				b.missOn(subnet, "%s", doubt)
			}
		}
	}
}
