package profiles

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// ExcludesProbe reports whether probe_exclude lists an address, a site's name, or one of the names
// of its machine.
func (p *Profile) ExcludesProbe(address netip.AddrPort, site string, machine []string) bool {
	names := append([]string{site, fmt.Sprint(site, ":", address.Port()), address.String(), address.Addr().String()}, machine...)
	return slices.ContainsFunc(p.ProbeExclude, func(entry string) bool {
		if suffix, isWildcard := strings.CutPrefix(entry, "*"); isWildcard {
			return strings.HasSuffix(site, suffix)
		}
		return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, entry) })
	})
}

const domainPattern = `([a-z0-9_-]+\.)*[a-z0-9_-]*[a-z][a-z0-9_-]*`

var (
	domainShape    = regexp.MustCompile(`^` + domainPattern + `$`)
	exclusionShape = regexp.MustCompile(`^(\*\.` + domainPattern + `|` + domainPattern + `(:[1-9]\d*)?|[1-9]\d\d+|([^/ ]+/)?(guest/\d+|(node|host)/\S+))$`)
)

// probe checks the keys about probing, and rewrites their entries in canonical spelling.
func (c *checker) probe(p *Profile) {
	for _, entries := range [][]string{p.ProbeDomains, p.ProbeExclude} {
		for i, entry := range entries {
			entries[i] = strings.TrimSuffix(strings.ToLower(entry), ".")
			if address, ok := canonicalAddress(entry); ok {
				entries[i] = address
			}
		}
	}
	c.list("probe_domains", p.ProbeDomains, func(entry string) error {
		if !domainShape.MatchString(entry) {
			return fmt.Errorf("%s is not a domain", quoteName(entry))
		}
		return nil
	})
	c.probeResolve(p)
	c.list("probe_exclude", p.ProbeExclude, func(entry string) error {
		if _, isAddress := canonicalAddress(entry); !isAddress && !exclusionShape.MatchString(entry) {
			return fmt.Errorf("%s is not a host name, an address or a guest", quoteName(entry))
		}
		return nil
	})
	c.list("probe_wake", p.ProbeWake, checkGuestName)
	c.probePaths(p.ProbePaths)
	if p.Probe && len(p.PermittedNetworks) == 0 && c.err == nil {
		c.err = c.doc.errorAt(c.at("probe"), `Add the networks of your guests, such as permitted_networks = ["192.168.1.0/24"].`,
			dotted(c.at("probe"))+": needs permitted_networks")
	}
}

// canonicalAddress accepts an IP address with or without a port.
func canonicalAddress(text string) (string, bool) {
	if a, err := netip.ParseAddrPort(text); err == nil {
		return netip.AddrPortFrom(a.Addr().Unmap(), a.Port()).String(), true
	}
	a, err := netip.ParseAddr(text)
	return a.Unmap().String(), err == nil
}

func checkGuestName(entry string) error {
	if !machineShape.MatchString(entry) {
		return fmt.Errorf("%s is not a VMID or the name of a guest", quoteName(entry))
	}
	return nil
}
