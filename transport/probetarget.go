package transport

import (
	"errors"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/profiles"
)

// A ProbeRequest is a proposed probe.
type ProbeRequest struct {
	Address netip.AddrPort
	// Name is sent in SNI and Host, and is never resolved. It may be empty.
	Name               string
	TLS, HandshakeOnly bool
	// Path is asked for instead of /, unless it is empty.
	Path string
	// DNS sends a query over UDP instead. Only the profile supplies its outsideDomain.
	DNS           bool
	outsideDomain string
	// Machine lists what the profile may call the machine that should have the address. The first
	// entry goes into the audit log.
	Machine []string
	// Verify fails unless that machine has the address, by evidence from outside any guest.
	Verify func(netip.Addr) error
	// MACs are those of a guest whose address is not configured, and Node is the address of its node.
	MACs []string
	Node netip.Addr
	// GuestMACs are those of any guest. They show whether this computer is that guest.
	GuestMACs []string
}

// A ProbeTarget is a request that has passed every rule. Only [Pool.CheckProbe] creates one.
type ProbeTarget struct {
	request                 ProbeRequest
	connectTimeout, timeout time.Duration
}

// CheckProbe returns a target, or the reason for refusing it. It connects to no site.
func (p *Pool) CheckProbe(profile *profiles.Profile, r ProbeRequest) (ProbeTarget, error) {
	address := r.Address.Addr().Unmap()
	r.Address = netip.AddrPortFrom(address, r.Address.Port())
	r.outsideDomain = profile.ProbeResolve
	local, err := p.localInterfaces()
	switch {
	case !profile.Probe:
		err = errors.New("probing is off")
	case err != nil:
		err = errors.New("this computer's addresses cannot be listed")
	case !address.IsGlobalUnicast(), address.Zone() != "", within(metadataServices, address):
		err = errors.New("loopback, link-local, multicast and metadata addresses are never probed")
	case within(local.internal, address):
		err = errors.New("the address is internal to this computer or its containers")
	case r.claimsThisComputer(local):
		err = errors.New("the address belongs to this computer, which is not that guest")
	case !within(profile.PermittedNetworks, address):
		err = errors.New("the address is outside permitted_networks")
	case profiles.IsNeverProbed(r.Address.Port()):
		err = errors.New("SSH and printer ports are never probed")
	case r.Name != "" && !isHostName(r.Name):
		err = errors.New("the name is not a plain host name")
	case !r.hasPermittedPath(profile):
		err = errors.New("the path is neither a known health path nor that of the site under probe_paths")
	case profile.ExcludesProbe(r.Address, r.Name, r.Machine):
		err = errors.New("it is listed in probe_exclude")
	case len(r.Machine) > 0 && slices.ContainsFunc(profile.Devices, r.isPermittedBy):
	case len(r.Machine) == 0, r.Verify == nil, r.DNS:
		err = errors.New("the address belongs to no machine of the profile")
	default:
		err = r.Verify(address)
	}
	if err != nil {
		return ProbeTarget{}, err
	}
	target := ProbeTarget{request: r, connectTimeout: networkTimeout(profile), timeout: probeTimeout(profile)}
	if r.DNS {
		target.timeout = target.connectTimeout
	}
	return target, nil
}

// hasPermittedPath admits no path of the table for a site that probe_paths lists.
func (r ProbeRequest) hasPermittedPath(profile *profiles.Profile) bool {
	own, isListed := profile.ProbePath(r.Address, r.Name)
	return r.Path == "" || r.Path == own || !isListed && slices.ContainsFunc(healthPaths, func(h healthPath) bool { return h.path == r.Path })
}

// HealthPath returns that of a known program, or "". replacesRoot is set if requests for / should be avoided.
func HealthPath(isOneOf func(programs ...string) bool) (path string, replacesRoot bool) {
	for _, h := range healthPaths {
		if isOneOf(strings.Fields(h.programs)...) {
			return h.path, h.replacesRoot
		}
	}
	return "", false
}

// isPermittedBy reports whether the request sends no more than an entry of devices names.
func (r ProbeRequest) isPermittedBy(d profiles.Device) bool {
	return r.Address == d.Address && r.Name == "" && r.DNS == (d.Protocol == profiles.DeviceDNS) &&
		r.TLS == (d.Protocol == profiles.DeviceHTTPS) && (r.HandshakeOnly || d.Protocol != profiles.DeviceTCP)
}

// mayLookUp reports whether a name may be sent to this computer's resolver.
func mayLookUp(profile *profiles.Profile, name string) bool {
	isUnder := func(domain string) bool { return strings.HasSuffix("."+name, "."+domain) }
	return profile.Probe && isHostName(name) && slices.ContainsFunc(profile.ProbeDomains, isUnder) &&
		!profile.ExcludesProbe(netip.AddrPort{}, name, nil)
}

// metadataServices are those of cloud providers that are not link-local.
var metadataServices = []netip.Prefix{
	netip.MustParsePrefix("100.100.100.200/32"),
	netip.MustParsePrefix("168.63.129.16/32"),
	netip.MustParsePrefix("192.0.0.192/32"),
	netip.MustParsePrefix("fd00:ec2::/64"),
	netip.MustParsePrefix("fd20:ce::254/128"),
}

var hostNameShape = regexp.MustCompile(`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`)

func isHostName(name string) bool { return len(name) <= 253 && hostNameShape.MatchString(name) }

func within(networks []netip.Prefix, address netip.Addr) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(address) })
}
