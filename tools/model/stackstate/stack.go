// Package stackstate joins a machine's containers with its Compose files and with what earlier calls saw. It tells
// which stacks were taken down, and where the others differ from their files.
//
// A file is not a stack: most files on a machine are examples, copies and templates. One counts only if the labels
// of a container have named it, or if a leftover volume shows that it has run there. The ports and addresses in the
// others are avoided all the same.
package stackstate

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// Facts are what is known of one machine.
type Facts struct {
	// Containers are those of one runtime, and Others those of the machine's other runtimes.
	Containers, Others []model.Container
	// IsWhole is set if the runtime is root's Docker, and has listed all its containers.
	IsWhole bool
	Files   stackfiles.Machine
	Seen    []Seen
	Now     time.Time
	// SparedDisks are the mount points at which no search has started, because that could wake a disk.
	SparedDisks []string
	Checks      []Check

	images map[imagetags.Reference]bool // an index of those in Files, for [Facts.Removed]
}

// A Stack is one that has containers, or one that was taken down.
type Stack struct {
	description.Stack
	// Members are its containers, with the paths of the machine.
	Members []model.Container
	// Removal is nil unless it was taken down.
	Removal *model.StackRemoval
	model.FileVerdict
	// IsCompared is false if it may have other kinds of difference than those that were found.
	IsCompared bool
	// Images are those that its files name, or that it ran before it was taken down.
	Images []string
	// Claims are the ports that it has not published now, but will if it is brought up.
	Claims []Claim
	Doubts
	// Addresses are the fixed ones in its files, and those that it had before it was taken down.
	Addresses []netip.Addr
	// Former are the containers that it had before it was taken down.
	Former []Member

	services []string // of its files
	inputs   []input
}

// A Claim is a port of the machine that a stack publishes when it is next brought up.
type Claim struct {
	Service string
	Port    model.ContainerPort
	Reason  Reason
	// File names the port. It is "" if only a former container had it.
	File string
}

// A Reason says why a claimed port is not published now.
type Reason string

// The reasons.
const (
	TakenDown   Reason = "removed"
	NotApplied  Reason = "not_applied"
	NoContainer Reason = "no_container" // as with a profile that is off
)

// Stacks returns the stacks that have containers, followed by the removed ones, each sorted by name.
func (f Facts) Stacks() []Stack {
	var stacks []Stack
	for name, members := range model.Projects(f.Containers) {
		if name != "" {
			stacks = append(stacks, f.compare(name, f.located(members)))
		}
	}
	sortByName(stacks)
	return append(stacks, f.Removed()...)
}

func sortByName(stacks []Stack) {
	show.Sort(stacks, func(a, b Stack) int { return strings.Compare(a.Name, b.Name) })
}

// claim adds the ports of a service in some files, except those for which isTaken holds.
func (s *Stack) claim(service stackfiles.Service, files []stackfiles.File, reason Reason, isTaken func(model.ContainerPort) bool) {
	open := show.Only(show.Each(service.Ports.Value, portOf), func(port model.ContainerPort) bool { return !isTaken(port) })
	for _, port := range inRanges(open) {
		claim := Claim{Service: service.Name, Port: port, Reason: reason}
		namesIt := func(file stackfiles.File) bool {
			return slices.ContainsFunc(file.Ports.Values, func(r stackfiles.PortRange) bool { return r.First <= port.HostPort && port.HostPort <= r.Last })
		}
		if file := model.Find(files, namesIt); file != nil {
			claim.File = file.Path
		}
		if earlier := slices.IndexFunc(s.Claims, func(c Claim) bool { return covers(c.Port, port) }); earlier >= 0 {
			s.Claims[earlier].File = cmp.Or(s.Claims[earlier].File, claim.File)
		} else {
			s.Claims = append(s.Claims, claim)
		}
	}
}

// inRanges joins the ports that follow each other both on the machine and in the container.
func inRanges(ports []model.ContainerPort) (ranges []model.ContainerPort) {
	for _, port := range ports {
		if len(ranges) > 0 {
			last := &ranges[len(ranges)-1]
			isNext := port.HostPort == max(last.HostPort, last.HostPortEnd)+1 && port.ContainerPort == max(last.ContainerPort, last.ContainerPortEnd)+1
			if isNext && !port.Ephemeral && !last.Ephemeral && port.Protocol == last.Protocol && slices.Equal(port.Addresses, last.Addresses) {
				last.HostPortEnd, last.ContainerPortEnd = port.HostPort, port.ContainerPort
				continue
			}
		}
		ranges = append(ranges, port)
	}
	return ranges
}

func (s *Stack) claims(port model.ContainerPort) bool {
	return model.Find(s.Claims, func(c Claim) bool { return covers(c.Port, port) }) != nil
}

// covers reports whether a takes every port of the machine that b takes.
func covers(a, b model.ContainerPort) bool {
	return a.Has(b.HostPort, b.Protocol) && a.Has(max(b.HostPort, b.HostPortEnd), b.Protocol)
}

// FileWith returns the first of its inputs that names an address, or "".
func (s Stack) FileWith(address netip.Addr) string {
	return model.ValueOr(model.Find(s.inputs, func(in input) bool { return slices.Contains(in.Addresses.Values, address) }), input{}).Path
}

// note adds what the services of a file say of images and addresses.
func (s *Stack) note(services []stackfiles.Service) {
	for _, service := range services {
		s.services = show.AppendOnce(s.services, service.Name)
		s.Addresses = append(s.Addresses, service.Addresses.Value...)
		if service.Image.Value != "" {
			s.Images = show.AppendOnce(s.Images, service.Image.Value)
		}
	}
}

func portOf(p stackfiles.Port) model.ContainerPort {
	address := "*"
	if p.HostIP.IsValid() {
		address = p.HostIP.String()
	}
	return model.ContainerPort{
		Protocol: string(p.Protocol), ContainerPort: p.Target, HostPort: p.Published, HostPortEnd: p.PublishedEnd,
		Addresses: []string{address}, Published: true, Ephemeral: p.PublishedEnd != 0, Configured: true,
	}
}
