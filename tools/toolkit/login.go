package toolkit

import (
	"cmp"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/session"
)

// loginOf tells the command builder how the profile reaches each host.
func loginOf(s *session.Session) func(cluster, host string) judge.Login {
	return func(cluster, name string) judge.Login {
		become := allowlist.Become(s.Profile.Become)
		entry := inventory.FindDestination(s, cluster, name)
		if entry == nil || become == allowlist.ViaGate {
			return judge.Login{}
		}
		host, err := s.HostOf(s.Ctx, entry)
		if err != nil {
			return judge.Login{}
		}
		args, err := s.Profile.SSHArgs(host.Target)
		if err != nil {
			return judge.Login{}
		}
		switch {
		case host.Target.User == "root":
			return judge.Login{SSH: args}
		case become == allowlist.Sudo:
			return judge.Login{SSH: args, Sudo: true}
		case entry.Role == allowlist.Docker: // the user is in the docker group
			return judge.Login{SSH: args}
		}
		return judge.Login{}
	}
}

// vmLoginOf is loginOf for the VMs that have an SSH login of their own.
func vmLoginOf(s *session.Session) func(subject string) (string, judge.Login) {
	return func(subject string) (string, judge.Login) {
		host := inventory.FindOwnerLogin(s, subject)
		if host == nil {
			return "", judge.Login{}
		}
		args, err := cmp.Or(host.Profile, s.Profile).SSHArgs(host.Target)
		if err != nil || host.Become == allowlist.ViaGate {
			return host.Target.Name, judge.Login{}
		}
		return host.Target.Name, judge.Login{SSH: args, Sudo: host.Target.User != "root" && host.Become == allowlist.Sudo}
	}
}
