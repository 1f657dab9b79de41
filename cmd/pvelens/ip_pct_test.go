package main

import "testing"

func TestIPPrintsArgumentsForPctOnlyForFreeAddresses(t *testing.T) {
	t.Parallel()
	const free = "100 --net0 name=eth0,bridge=vmbr0,ip=192.168.1.4/24,gw=192.168.1.1\n"
	for args, want := range map[string]struct {
		code int
		out  string
	}{
		"": {exitOK, free}, "-q": {exitOK, free}, "192.168.1.0/24": {exitOK, free}, "192.168.1.4": {exitOK, free},
		"192.168.1.1": {exitFailed, ""}, "immich": {exitUsage, ""}, "--json": {exitUsage, ""}, "--address 192.168.1.4": {exitUsage, ""},
	} {
		if code, out, errs := onDemo(t, "ip -o pct "+args); code != want.code || code != exitUsage && out != want.out {
			t.Errorf("ip -o pct %s exits with %d, want %d:\n%s%s", args, code, want.code, out, errs)
		}
	}
}
