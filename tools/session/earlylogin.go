package session

import "pvelens/tools/concurrent"

// This file lets a VM's login run beside those of the nodes.

// ConnectToVMs begins to log in to each VM that the profile gives a destination. It is for a call that will read them
// all. It sends no command, so the machine is still identified first, and only once its node has shown that it runs.
func (s *Session) ConnectToVMs() {
	if s.VMHost == nil || !s.permitsOwnSSH() {
		return
	}
	ctx := s.Ctx // the call may narrow it meanwhile
	for _, vm := range s.Profile.VMs {
		go func() {
			defer concurrent.LogPanic()
			host, err := s.VMHost(ctx, vm) // the VM's first command reports any failure
			if err == nil && s.rejectionsOf(host).inForce(loginPermission(host), spareLoginRetries) == nil {
				s.Connections.pool.Connect(ctx, host)
			}
		}()
	}
}
