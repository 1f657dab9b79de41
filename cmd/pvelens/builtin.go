package main

import (
	"errors"
	"io/fs"
	"net/netip"
	"os"
	"time"

	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/recording/replay"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// The built-in profiles simulate one cluster: complete, and with a node offline.
const (
	demoName   = "demo"
	outageName = "demo-outage"
)

// outageHistory is not a valid profile name, so a user's later profile cannot inherit the folder.
const outageHistory = "demo.outage"

const demoTimeout = 20 * time.Second // for a busy machine: the demo cluster is in this process

// isBuiltIn reports whether a profile name selects a simulated cluster. Only demoName is
// reserved. The user's profile wins over outageName, and so does the error of a file that may
// define it.
func (a *app) isBuiltIn(name string) bool {
	if name != outageName {
		return name == demoName
	}
	if _, err := os.Lstat(profiles.Path(a.getenv, home(a.getenv))); errors.Is(err, fs.ErrNotExist) {
		return true
	}
	cfg, err := a.config()
	return err == nil && cfg.Profiles[name] == nil
}

// selectableProfiles lists every name that --profile accepts.
func (a *app) selectableProfiles() []string {
	return show.AppendOnce(a.profileNames(), outageName)
}

// demoProbes holds the simulated responses of the demo's sites.
const demoProbes = `
192.168.1.31:443 zigbee.example.com 502 ms=9
192.168.1.27:8080 * refused
* git.example.com/api/healthz 200
* jellyfin.example.com/health 200
* photos.example.com/api/server/config 200
* vault.example.com/alive 200
* /api/health 200
* /ping 200
* cloud.example.com 302 ms=142
* jellyfin.example.com 302 ms=24 within
* photos.example.com 200 ms=38
192.168.1.31:443 * 200 ms=17
192.168.1.11:8006 * 200 ms=11 cert=-2022h..138h
* * 200 ms=6
lookup * 192.168.1.31
`

// demoStoppedGuest has nesting and was never read, so no address would be free unless it were declared.
var demoStoppedGuest = profiles.DeclaredGuest{
	VMID: 115, Name: "minecraft", Devices: []string{"bc:24:11:5e:00:73"}, At: time.Date(2026, time.November, 29, 18, 0, 0, 0, time.UTC),
}

// builtInBackend queries an embedded cluster. Its audit log is in memory.
func (a *app) builtInBackend(name string) *session.Backend {
	cluster, folder := fixtures.HomelabOnline, demoName
	if name == outageName {
		cluster, folder = fixtures.Homelab, outageHistory
	}
	sc := cluster()
	sc.Probes = demoProbes
	b := replay.Backend(sc, &profiles.Profile{
		Name: name, SSHUser: "root", Resolver: "builtin", Transport: "ssh", PermittedNetworks: []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24")},
		DHCPRanges:       []profiles.DHCPRange{{Pool: profiles.AddressRange{First: netip.MustParseAddr("192.168.1.100"), Last: netip.MustParseAddr("192.168.1.199")}}},
		NoOtherAddresses: []profiles.DeclaredGuest{demoStoppedGuest},
		ConnectTimeout:   demoTimeout, Deadline: demoTimeout, Logs: profiles.LogAccess{All: true},
	}, transport.MemoryAudit(), nil)
	a.onExit(func() { _ = b.Connections.Close() })
	b.Source, b.History = "demo", a.historyPath(folder)
	b.Registries, b.Profile.Registries = fixtures.DemoRegistries(), true
	if name == demoName {
		b.Timeline = fixtures.DemoTimeline
	}
	return b
}
