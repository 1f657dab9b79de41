package recording

import (
	"regexp"
	"strings"
)

var (
	dhcpCommand = regexp.MustCompile(`^(?:lxc|qemu|host)-dhcp-`)
	dhcpRecord  = regexp.MustCompile(`(?s)^(/.*?)(:\d+:)(.*)$`)

	// dhcpSyntax is kept only where it is syntax, because guests are often named after these servers.
	dhcpSyntax = regexp.MustCompile(`^/proc/\d+/(?:root|cmdline)` +
		`|/(?:pihole|adguardhome|AdGuardHome(?:\.yaml)?|work|leases\.(?:json|db)|kea-leases4)\b|\.(?:csv|leases|completed)\b` +
		`|^-[\w-]+|^"[\w-]+"|"memfile"$|^range_(?:start|end):|^\d+ |^,\d+$|"\d{4}-[\d-]+T[\d:.+Z-]+"` +
		`|^(?:(?:conf|dhcp|addn|host|read|leasefile)-[a-z]+|hostsdir)|,(?:static|proxy|ignore)\b`)

	dhcpProcess = regexp.MustCompile(` \((?:pihole-FTL|AdGuardHome)$`)

	// A MAC in a server's configuration may lack leading zeros, without which it would not be replaced.
	looseMAC   = regexp.MustCompile(`\b[[:xdigit:]]{1,2}(?::[[:xdigit:]]{1,2}){5}\b`)
	shortOctet = regexp.MustCompile(`\b[[:xdigit:]]\b`)
)

func padOctets(mac string) string { return shortOctet.ReplaceAllString(mac, "0$0") }

func (a *anonymiser) dhcp(stdout string) string {
	rename := func(text string) string { return claim(text, dhcpSyntax, strings.Clone, a.text) }
	records := strings.Split(stdout, "\x00")
	for i, record := range records {
		if m := dhcpRecord.FindStringSubmatch(record); m != nil {
			records[i] = rename(m[1]) + m[2] + rename(looseMAC.ReplaceAllStringFunc(m[3], padOctets))
		} else {
			records[i] = a.text(record)
		}
	}
	return strings.Join(records, "\x00")
}

// betweenFields keeps the process name by which a replay finds a DHCP server. It does so only in
// a recording with a server's files, whose paths name the product anyway.
func (a *anonymiser) betweenFields(text string) string {
	if !a.hasDHCP {
		return a.Text(text)
	}
	return claim(text, dhcpProcess, strings.Clone, a.Text)
}
