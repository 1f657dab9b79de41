package locate

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
)

// This file saves time in VMs that are read over SSH. There a request is cheap, and listing the
// processes takes longest.

// ContainerInVM resolves VM/CONTAINER, or a container's name that the last scan saw nowhere else,
// without listing the processes of any machine. If it fails, a [Directory] may still know the text.
func ContainerInVM(s *session.Session, inv *inventory.Inventory, text string) (Target, bool) {
	if _, err := inv.Find(inventory.Text(text)); err == nil || len(inv.VMsWithSSH()) == 0 {
		return Target{}, false
	}
	if vm, err := inv.Find(inventory.Text(path.Dir(text))); err == nil {
		return amongContainers(s, vm, func(m *Machine) []Target { return withUnit(m, path.Base(text)) })
	}
	holder := onlyHolder(s, inv, text)
	for _, vm := range inv.VMsWithSSH() {
		if vm.Subject() == holder {
			return amongContainers(s, vm, func(m *Machine) []Target { return named([]*Machine{m}, text) })
		}
	}
	return Target{}, false
}

// amongContainers succeeds if match finds exactly one target among the containers of a VM.
func amongContainers(s *session.Session, vm *inventory.Place, match func(*Machine) []Target) (Target, bool) {
	if !vm.Routes(s).ReadsOverSSH() {
		return Target{}, false
	}
	s = s.Isolated()
	s.Whole = false
	find := func(runtimes []model.RuntimeAnswer) []Target {
		return match(&Machine{Host: survey.ContainersOnly(s, vm, runtimes), Site: inventory.Site{Cluster: vm.In, Node: vm.Node}, Guest: vm})
	}
	found := find(docker.ListContainers(s, vm))
	isDown := func(c services.Service) bool { return c.State != services.Running }
	if len(found) == 1 && slices.ContainsFunc(found[0].Services, isDown) { // the list does not show whether it has a health check
		found = find(docker.Answers(docker.ReadContainers(s, []*docker.DockerPlace{docker.NewDockerPlace(vm)})))
	}
	if len(found) != 1 {
		return Target{}, false
	}
	return found[0], true
}

// plainName matches what cannot be a port, an address or a qualified name.
var plainName = regexp.MustCompile(`^[A-Za-z][\w-]*$`)

// onlyHolder returns the subject of the one machine whose containers can have a name, according to the
// baseline. It returns "" if the name can also mean anything else.
func onlyHolder(s *session.Session, inv *inventory.Inventory, name string) (subject string) {
	isHost := func(e *session.Entry) bool { return e.IsNamed(name) }
	if !plainName.MatchString(name) || slices.ContainsFunc(slices.Concat(s.Nodes, s.Dockers), isHost) {
		return ""
	}
	remembered, _ := baseline.Known(s)
	if site, ok := routes.ParseSite(name); ok && len(sites.Find(remembered, site)) > 0 {
		return ""
	}
	for _, h := range survey.Hosts(s, inv) {
		if strings.EqualFold(h.Name, name) {
			return ""
		}
		record, _ := baseline.Load(s).For(h) // no scan could read a machine without one
		for _, seen := range record.Services {
			service := services.Service{Name: seen.Name, Kind: seen.Kind, Unit: seen.Unit}
			// The baseline lacks Compose's names, which are usually a part of the container's.
			isPart := IsContainer(service) && strings.Contains(strings.ToLower(seen.Name), strings.ToLower(name))
			if !isPart && !isNamed(service, name) {
				continue
			}
			if !IsContainer(service) || subject != "" && subject != h.Subject {
				return ""
			}
			subject = h.Subject
		}
	}
	return subject
}

// OpenFor is [Open], and meanwhile lists the processes of the VMs that held a subject in earlier scans.
func OpenFor(s *session.Session, inv *inventory.Inventory, remembered []services.Host, subject string) (d *Directory) {
	reads := []func(){func() { d = Open(s, inv, remembered) }}
	earlier := Directory{inv: inv, remembered: remembered, expected: subject}
	for _, guest := range inv.VMsWithSSH() {
		host := model.Find(remembered, func(h services.Host) bool { return h.Subject == guest.Subject() })
		if host == nil || !earlier.mayHoldSubject(&Machine{Host: *host}) {
			continue
		}
		reads = append(reads, func() {
			if e, err := guest.In.At(guest.Node); err == nil && guest.Routes(s).ReadsOverSSH() {
				_, _ = vm.ReadProcesses(s.Isolated(), e, guest) // entering the VM reports a failure
			}
		})
	}
	concurrent.Together(reads...)
	return d
}
