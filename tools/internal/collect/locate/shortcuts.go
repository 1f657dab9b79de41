package locate

import (
	"path"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/survey"
	"pvelens/tools/internal/model/services"
)

// This file saves time in VMs that are read over SSH. There a request is cheap, and listing the
// processes takes longest.

// ContainerInVM resolves VM/CONTAINER without listing the processes of any machine. If it fails, a
// [Directory] may still know the text.
func ContainerInVM(s *ask.Session, inv *ask.Inventory, text string) (Target, bool) {
	vm, err := inv.Find(ask.Text(path.Dir(text)))
	if _, notAGuest := inv.Find(ask.Text(text)); err != nil || notAGuest == nil || !s.ReadsOverSSH(vm) {
		return Target{}, false
	}
	s = s.Isolated()
	s.Whole = false
	find := func(runtimes []estate.RuntimeAnswer) []Target {
		m := &Machine{Host: survey.ContainersOnly(s, vm, runtimes), Site: ask.Site{Cluster: vm.In, Node: vm.Node}, Guest: vm}
		return withUnit(m, path.Base(text))
	}
	found := find(s.ListContainers(vm))
	if found != nil && found[0].Services[0].State != services.Running { // the list does not show whether it has a health check
		found = find(ask.Answers(s.AskDocker([]*ask.DockerPlace{ask.NewDockerPlace(vm)})))
	}
	if found == nil {
		return Target{}, false
	}
	return found[0], true
}

// OpenFor is [Open], and meanwhile lists the processes of the VMs that held a subject in earlier scans.
func OpenFor(s *ask.Session, inv *ask.Inventory, remembered []services.Host, subject string) (d *Directory) {
	reads := []func(){func() { d = Open(s, inv, remembered) }}
	earlier := Directory{inv: inv, remembered: remembered, expected: subject}
	for _, vm := range inv.VMsWithSSH() {
		host := estate.Find(remembered, func(h services.Host) bool { return h.Subject == vm.Subject() })
		if host == nil || !earlier.mayHoldSubject(&Machine{Host: *host}) {
			continue
		}
		reads = append(reads, func() {
			if e, err := vm.In.At(vm.Node); err == nil && s.ReadsOverSSH(vm) {
				_, _ = s.Isolated().VMProcesses(e, vm) // entering the VM reports a failure
			}
		})
	}
	ask.Together(reads...)
	return d
}
