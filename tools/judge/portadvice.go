package judge

import (
	"fmt"

	"pvelens/tools/model"
)

func (f *Finding) aboutPorts(ports []model.ContainerPort) *Finding {
	if f != nil {
		f.facts.openPorts = ports
	}
	return f
}

// AdviseOnPorts replaces the general advice of PORT_ALL_INTERFACES where the users of its ports are known.
// userOf names one that a port on 127.0.0.1 would lock out. Without one, isChecked says whether it has looked.
func AdviseOnPorts(findings []Finding, userOf func(machine string, p model.ContainerPort) (user string, isChecked bool)) {
	for i := range findings {
		f := &findings[i]
		if f.Remedy == nil || len(f.facts.openPorts) == 0 {
			continue
		}
		remedy := f.unguardedRemedy()
		remedy.Advice = "If only a reverse proxy installed on this machine needs the port, publish it on 127.0.0.1 in the Compose file."
		for _, p := range f.facts.openPorts {
			user, isChecked := userOf(model.MachineOf(f.Subject), p)
			if user != "" {
				remedy = Remedy{Advice: fmt.Sprintf("Keep port %s reachable: it is used by %s.", hostPortsOf(p), user)}
				break
			}
			if !isChecked {
				remedy = f.unguardedRemedy()
			}
		}
		f.setRemedy(&remedy)
	}
}

func hostPortsOf(p model.ContainerPort) string {
	if p.HostPortEnd > p.HostPort {
		return fmt.Sprint(p.HostPort, "-", p.HostPortEnd)
	}
	return fmt.Sprint(p.HostPort)
}
