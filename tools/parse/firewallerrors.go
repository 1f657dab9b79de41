package parse

// FirewallKeepsFailing parses firewall-errors and firewall-load-errors, and reports whether at
// least three updates failed. pve-firewall 6 tries every 10 seconds, proxmox-firewall 1.2 every 5.
//
//	{"__REALTIME_TIMESTAMP":"1795964400000000","SYSLOG_IDENTIFIER":"pve-firewall"}
func FirewallKeepsFailing(out []byte) (bool, []Note, error) {
	times, notes, err := eachMatch("firewall journal", "JSON with a timestamp", out, journalTimestamp, func(m []string) string { return m[1] })
	return len(times) >= 3, notes, err
}
