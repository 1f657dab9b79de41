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

func TestPctPrintsOnlyAVMIDThatProxmoxAccepts(t *testing.T) {
	t.Parallel()
	const line, options = "ip -o pct 10.20.0.60", "birch/root/etc/pve/datacenter.cfg"
	const network = "--net0 name=eth0,bridge=vmbr0,ip=10.20.0.60/24"
	lab := func(entry, text string) *shopLab {
		return newShopLab(t, "", map[string]string{entry: text, "dhcp_ranges": "10.20.0.200-250\n"})
	}
	lab(options, "next-id: lower=500\n").expect(line, exitOK, "500 "+network)
	lab(options, "next-id: lower=101,upper=103\n").expect(line, exitFailed, "too few VMIDs", "!--net0")

	unread := lab("birch/vmid-rules.out", "")
	unread.expect(line, exitIncomplete, "could not be read", "pct create $(pvesh get /cluster/nextid) TEMPLATE "+network)
	if _, out, _ := unread.typed(line); out != "" {
		t.Errorf("a script gets %q", out)
	}
	unread.expect("ip -q 10.20.0.60-61", exitOK, "10.20.0.60")
}
