package inventory

import (
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/transport"
)

// FindOwnerLogin returns the SSH login over which an owner best runs a command in the VM with a subject,
// or nil if that is qm guest exec. It sends nothing.
func FindOwnerLogin(s *session.Session, subject string) (host *transport.Host) {
	inv := Last(s)
	if inv == nil || !slices.ContainsFunc(inv.Clusters, func(c *Cluster) bool { return len(c.routes)+len(c.hosts) > 0 }) {
		return nil
	}
	type key struct {
		inv     *Inventory
		subject string
	}
	vm, err := session.Once(s, key{inv, subject}, func() (*Place, error) { return inv.Find(Text(subject)) }) // each finding asks
	if err != nil {
		return nil
	}
	status, _ := session.AgentAllowed(vm.Config)
	// The reads report a destination that cannot be resolved.
	if status == model.PlaceAgentOff && vm.Routes(s).TriesSSH() {
		host, _ = vm.Routes(s).SSHHost()
	} else if merged := vm.MergedHosts(); len(merged) > 0 && merged[0].Evidence == NoAgent {
		host, _ = s.HostOf(s.Ctx, merged[0].Entry)
	} else if vm.Routes(s).TriesSSH() {
		host = vm.Routes(s).WorkingRootLogin()
	}
	return host
}
