package userinput_test

import (
	"strings"
	"testing"
	"time"

	"pvelens/tools/userinput"
)

// now is a Sunday evening, one hour east of UTC.
var now = time.Date(2026, 11, 29, 18, 0, 0, 0, time.FixedZone("CET", 3600))

// accepts checks that each spelling parses to want in any letter case and with space around it.
func accepts[T comparable](t *testing.T, parse func(string) (T, error), want T, spellings ...string) {
	t.Helper()
	for _, spelling := range spellings {
		for _, text := range []string{spelling, strings.ToUpper(spelling), " " + spelling + "\u00a0"} {
			if got, err := parse(text); err != nil || got != want {
				t.Errorf("%q: got %v, %v; want %v", text, got, err, want)
			}
		}
	}
}

func refuses[T any](t *testing.T, parse func(string) (T, error), message string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got, err := parse(text); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("%q: got %v, %v; want an error with %q", text, got, err, message)
		}
	}
}

func asText[T interface{ String() string }](parse func(string) (T, error)) func(string) (string, error) {
	return func(text string) (string, error) {
		value, err := parse(text)
		return value.String(), err
	}
}

func onWallClock(parse func(string, time.Time) (time.Time, error)) func(string) (string, error) {
	return func(text string) (string, error) {
		at, err := parse(text, now)
		return at.In(now.Location()).Format("2006-01-02 15:04"), err
	}
}

func TestGuest(t *testing.T) {
	for text, want := range map[string]userinput.GuestRef{
		"101":                      {VMID: 101},
		"#101":                     {VMID: 101},
		"guest/101":                {VMID: 101},
		"ct:101":                   {VMID: 101, Type: userinput.LXC},
		"LXC/101":                  {VMID: 101, Type: userinput.LXC},
		"CT101":                    {VMID: 101, Type: userinput.LXC, Name: "CT101"},
		"VM 102 (win)":             {VMID: 102, Type: userinput.QEMU, Name: "VM 102"},
		"VM 102 (win) on pve1":     {VMID: 102, Type: userinput.QEMU, Name: "VM 102", Node: "pve1"},
		"lab/101 on pve1 (pihole)": {VMID: 101, Cluster: "lab", Node: "pve1"},
		"lab/guest/101":            {VMID: 101, Cluster: "lab"},
		"vm1":                      {Name: "vm1"},
		"lxc/pihole":               {Name: "pihole", Type: userinput.LXC},
		"VM media":                 {Name: "media", Type: userinput.QEMU},
		"lab/ct:pihole":            {Name: "pihole", Cluster: "lab", Type: userinput.LXC},
		"vm-router":                {Name: "vm-router"},
		"web101":                   {Name: "web101"},
		"guest/Immich":             {Name: "Immich"},
		"lab/immich on pve2":       {Name: "immich", Cluster: "lab", Node: "pve2"},
	} {
		if got, err := userinput.Guest(text); err != nil || got != want {
			t.Errorf("%q: got %+v, %v; want %+v", text, got, err, want)
		}
	}
	refuses(t, userinput.Guest, "VMID", "", "99", "ct:1", "1000000000", "99999999999999999999", "lab/")
}

func TestDuration(t *testing.T) {
	accepts(t, userinput.Duration, 90*time.Minute, "90m", "1h30m", "1.5h", "1 hour and 30 minutes", "1hr, 30min", "PT1H30M")
	accepts(t, userinput.Duration, 7*24*time.Hour, "7d", "1w", "a week", "7 days", "P7D", "+168h")
	refuses(t, userinput.Duration, "not a duration", "", "5", "-1h", "h", "1h30", "3 fortnights", "P1M", "1,5h")
	refuses(t, userinput.Duration, "too long", "99999999d", "200y200y", strings.Repeat("9", 400)+"s")
}

func TestPast(t *testing.T) {
	past := onWallClock(userinput.Past)
	accepts(t, past, "2026-11-27 18:00", "2d", "2 days", "2 days ago", "last 48 hours", "-2d", "now-48h")
	accepts(t, past, "2026-11-22 18:00", "1w", "last week")
	accepts(t, past, "2026-11-23 00:00", "monday", "this week")
	accepts(t, past, "2026-11-28 00:00", "yesterday", "2026-11-28", "28.11.2026", "11/28/2026", "28/11/2026", "28 Nov", "November 28th, 2026", "last sat")
	accepts(t, past, "2026-11-28 03:00", "2026-11-28 03:00", "2026-11-28T02:00:00Z", "2026-11-28T04:00:00+02:00", "2026-11-28 02:00 UTC",
		"Sat 28 Nov 03:00", "Sat 2026-11-28 03:00:00 CET", "yesterday at 3am", "sat 3:00", "@1795831200",
		"Sat Nov 28 03:00:00 2026", "Sat Nov 28 02:00:00 UTC 2026", "2026-11-28 03:00:00 +0100 CET")
	accepts(t, past, "2026-11-28 19:00", "19:00", "7 pm")
	accepts(t, past, "2025-12-24 00:00", "24 Dec")
	accepts(t, past, "2024-02-29 00:00", "29 Feb")
	refuses(t, past, "not a time", "", "soon", "25:00", "2026-02-30", "30 Feb", "13/13/2026", "7", "1/2/26")
	refuses(t, past, "2027-04-03 for 3 April or 2027-03-04 for 4 March", "03/04/2027", "3-4-2027 12:00")
	refuses(t, past, "3m for minutes or 3mo for months", "3M")
	refuses(t, past, `unknown time zone "IST"`, "03:00 IST")
}

func TestFuture(t *testing.T) {
	future := onWallClock(userinput.Future)
	accepts(t, future, "2027-01-31 00:00", "2027-01-31", "31.01.2027", "31 Jan", "1/31/2027")
	accepts(t, future, "2026-12-29 18:00", "30d", "in 30 days", "next month")
	accepts(t, future, "2026-11-30 00:00", "tomorrow", "monday", "0:00")
	accepts(t, future, "2026-12-06 00:00", "sunday")
	accepts(t, future, "2027-04-04 00:00", "04/04/2027")
}

func TestAddresses(t *testing.T) {
	address := asText(userinput.Address)
	accepts(t, address, "192.168.1.50", "192.168.1.50", "192.168.1.50/24", "192.168.1.50:8006", "https://192.168.1.50:8006/#v1", "http://192.168.1.50/", "::ffff:192.168.1.50")
	accepts(t, address, "fd00::a", "fd00::a", "[fd00::a]", "[fd00::a]:53/udp", "fd00:0::a/64")
	refuses(t, address, "not an IPv4 or IPv6 address", "", "pve1", "192.168.1", "192.168.1.050", "192.168.1.50/33", "192.168.1.50:0", "10.0.0.1; id")
	network := asText(userinput.Network)
	accepts(t, network, "192.168.1.0/24", "192.168.1.0/24", "192.168.1.50/24", "192.168.1.0/255.255.255.0", "192.168.1.*", "192.168.1.x")
	refuses(t, network, "not a network", "192.168.1.0", "192.168.1.0/255.0.255.0", "fd00::/255.255.0.0")
}

func TestPortsAndMACs(t *testing.T) {
	accepts(t, userinput.Port, userinput.PortRef{Number: 8096}, "8096", ":8096", "*:8096", "port 8096", "0.0.0.0:8096")
	accepts(t, userinput.Port, userinput.PortRef{Number: 53, Protocol: "udp"}, "53/udp", "udp/53", "udp port 53")
	refuses(t, userinput.Port, "not a port", "", "0", "65536", "tcp/53/udp", "http")
	accepts(t, userinput.MAC, "bc:24:11:0e:00:a1", "bc:24:11:0e:00:a1", "bc-24-11-0e-00-a1", "bc24.110e.00a1", "bc24110e00a1", "bc:24:11:e:0:a1")
	refuses(t, userinput.MAC, "not a MAC", "", "bc:24:11", "bc:24:11:0e:00:g1", "192.168.100.200")
}

func TestSelector(t *testing.T) {
	accepts(t, userinput.Selector, userinput.FindingSelector{Code: "SNAPSHOT_OLD"}, "snapshot_old")
	accepts(t, userinput.Selector, userinput.FindingSelector{Code: "SNAPSHOT_OLD", Subject: "CT 101"}, "SNAPSHOT_OLD:CT 101", "SNAPSHOT_OLD: CT 101")
	accepts(t, userinput.Selector, userinput.FindingSelector{Code: "SNAPSHOT_OLD", Tag: "lab"}, "SNAPSHOT_OLD:tag:lab", "SNAPSHOT_OLD:tag=lab")
	refuses(t, userinput.Selector, "tag", "", "SNAPSHOT_OLD:", ":101", "X:a\x1bb", "X:tag:", "X:tag:a,b")
}
