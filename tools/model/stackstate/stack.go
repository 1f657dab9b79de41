// Package stackstate joins a machine's containers with its Compose files and with what earlier calls saw. It tells
// which stacks were taken down, and where the others differ from their files.
//
// A file is not a stack: most files on a machine are examples, copies and templates. One counts only if the labels
// of a container have named it, or if a leftover volume and the images both show that it has run there.
package stackstate

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/description"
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
}

// A Stack is one that has containers, or one that was taken down.
type Stack struct {
	description.Stack
	// Members are its containers, with the paths of the machine.
	Members []model.Container
	// Removal is nil unless it was taken down.
	Removal *model.StackRemoval
	// Differences are certain. IsCompared is false if it may have others that its files would show.
	Differences []model.StackDifference
	IsCompared  bool
	// MissingFiles are those in its containers' labels that are certainly gone.
	MissingFiles []string
	// Images are those that its files name, or that it ran before it was taken down.
	Images []string
	// Claims are the ports that it has not published now, but will if it is brought up.
	Claims []Claim
	// Doubt says why it may claim further ports, or is "".
	Doubt Doubt
	// Addresses are the fixed ones in its files, and those that it had before it was taken down.
	Addresses []netip.Addr
	// MayHideAddress is set if files that were not applied may have further ones. HidesAddress is set if they do.
	MayHideAddress, HidesAddress bool
	// Former are the containers that it had before it was taken down.
	Former []Member

	services []string // of its files
}

// A Claim is a port of the machine that a stack publishes when it is next brought up.
type Claim struct {
	Service string
	Port    model.ContainerPort
	Reason  Reason
	// IsDefault is set if a variable may put another port in its place.
	IsDefault bool
}

// A Reason says why a claimed port is not published now.
type Reason string

// The reasons.
const (
	TakenDown   Reason = "removed"
	NotApplied  Reason = "not_applied"
	NoContainer Reason = "no_container" // as with a profile that is off
)

// A Doubt says why a stack may claim unknown ports. It continues a sentence that begins with the stack.
type Doubt string

// The doubts.
const (
	FileNotRead     Doubt = "has a Compose file that was not read"
	EditNotRead     Doubt = "has ports in its file that could not be read, and that may not have been applied"
	RemovedNotRead  Doubt = "was taken down, and its ports could not be read"
	RemovedUsesHost Doubt = "was taken down, and uses the host's network"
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

// claim adds the ports of a service in a file, except those for which isTaken holds.
func (s *Stack) claim(service stackfiles.Service, reason Reason, isTaken func(model.ContainerPort) bool) {
	for i, declared := range slices.Concat(service.Ports.Value, service.DefaultPorts) {
		if port := portOf(declared); !isTaken(port) && !s.claims(port) {
			s.Claims = append(s.Claims, Claim{service.Name, port, reason, i >= len(service.Ports.Value)})
		}
	}
}

func (s *Stack) claims(port model.ContainerPort) bool {
	return model.Find(s.Claims, func(c Claim) bool { return covers(c.Port, port) }) != nil
}

// covers reports whether a takes every port of the machine that b takes.
func covers(a, b model.ContainerPort) bool {
	return a.Has(b.HostPort, b.Protocol) && a.Has(max(b.HostPort, b.HostPortEnd), b.Protocol)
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

// doubtAddresses takes files that say more than any container has shown.
func (s *Stack) doubtAddresses(p stackfiles.Project) {
	s.MayHideAddress = s.MayHideAddress || !p.Services.IsKnown
	for _, service := range p.Services.Value {
		s.MayHideAddress = s.MayHideAddress || !service.Addresses.IsKnown
		s.HidesAddress = s.HidesAddress || service.HasUnreadAddress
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
