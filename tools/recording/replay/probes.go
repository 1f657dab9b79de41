package replay

import (
	"net/netip"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// withProbes lets a scenario's script answer probes of private addresses. The backend's pool
// connects to nothing.
func withProbes(script string, b *session.Backend) *session.Backend {
	if script == "" {
		return b
	}
	b.Probes, b.Profile.Probe = script, true
	for line := range strings.Lines(script) {
		var d profiles.Device
		if entry, isDevice := strings.CutPrefix(line, "device "); isDevice && d.UnmarshalText([]byte(entry)) == nil {
			b.Profile.Devices = append(b.Profile.Devices, d)
		}
	}
	b.Reload = func() (*profiles.Profile, error) {
		p := *b.Profile
		p.PermittedNetworks = show.Each(strings.Fields("10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 fc00::/7"), netip.MustParsePrefix)
		p.ProbeDomains = strings.Fields("com net org lan home test example internal arpa")
		return &p, nil
	}
	return b
}
