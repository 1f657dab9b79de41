package ask

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/transport"
)

// AgentlessHost returns the SSH login of the VM with a subject if it has no guest agent, or else nil.
// It sends nothing.
func (s *Session) AgentlessHost(subject string) (host *transport.Host) {
	inv := s.Last()
	if inv == nil || !slices.ContainsFunc(inv.Clusters, func(c *Cluster) bool { return len(c.routes)+len(c.hosts) > 0 }) {
		return nil
	}
	vm, err := inv.Find(Text(subject))
	if err != nil {
		return nil
	}
	status, _ := AgentAllowed(vm.Config)
	// The reads report a destination that cannot be resolved.
	if status == estate.PlaceAgentOff && s.triesSSH(vm) {
		host, _ = s.hostOfVM(vm)
	} else if merged := vm.mergedHosts(); len(merged) > 0 && merged[0].evidence == noAgent {
		host, _ = s.HostOf(s.Ctx, merged[0].Entry)
	}
	return host
}
