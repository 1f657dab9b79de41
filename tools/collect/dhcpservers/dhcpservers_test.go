package dhcpservers_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/collect"
	"pvelens/tools/collect/dhcpservers"
	"pvelens/tools/collect/docker"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// find also returns the Perl commands that Find adds to the query of the container runtimes.
func find(t *testing.T, sc fixtures.Scenario, spoil fixtures.Spoil) (servers []dhcpservers.Server, unsearched []dhcpservers.Unsearched, perl int) {
	env := collecttest.Replay(t, sc, fixtures.Options{Spoil: spoil})
	harness.InSession(t, env, func(s *session.Session) error {
		places, _, err := collect.FindDockerPlaces(s, "", "")
		docker.ReadContainers(s, places)
		before := len(harness.PerlCommands(t, env))
		servers, unsearched = dhcpservers.Find(s, places)
		perl = len(harness.PerlCommands(t, env)) - before
		return err
	})
	return servers, unsearched, perl
}

func summary(s dhcpservers.Server) string {
	return strings.TrimSpace(fmt.Sprintln(s.Program, len(s.Ranges), len(s.Reservations), len(s.Leases), s.Unread))
}

var allRead = []string{"dnsmasq 1 0 0", "Pi-hole 1 0 0", "AdGuard Home 1 1 0", "Kea 1 0 1", "dnsmasq 1 0 0"}

func TestOnlyAServerInAVMStartsPerl(t *testing.T) {
	servers, unsearched, perl := find(t, scenarios.Cluster(t, "dhcp-servers"), nil)
	if got := show.Each(servers, summary); !slices.Equal(got, allRead) || unsearched != nil || perl != 1 {
		t.Errorf("got %q, %v and %d Perl starts", got, unsearched, perl)
	}
	if servers, _, perl := find(t, scenarios.Cluster(t, "containers-have-sockets"), nil); servers != nil || perl != 0 {
		t.Errorf("without a server: got %v and %d Perl starts", servers, perl)
	}
}

func TestWhatCountsAsAServer(t *testing.T) {
	for process, want := range map[string][]string{
		"dnsmasq.service dnsmasq boot *:53/udp *:67":    {"dnsmasq 0 0 0"}, // only its DNS records count
		"dnsmasq.service dnsmasq boot 127.0.0.1:53/udp": nil,
		"unbound.service unbound boot *:53/udp":         nil,
		"networking.service dhclient boot *:68/udp":     nil,
		"docker.service docker-proxy boot *:67/udp":     nil,
		"relay.service dhcrelay boot *:67/udp":          nil,
		"libvirtd.service dnsmasq boot *:67/udp":        nil,
		"dhcpd.service dhcpd boot *:67/udp":             {"dhcpd 0 0 0 only dnsmasq, Pi-hole, AdGuard Home and Kea can be read"},
		"kea.service kea-dhcp4 boot *:67/udp":           {"Kea 0 0 0 its configuration in /etc/kea/kea-dhcp4.conf could not be read"},
	} {
		changed := map[string]string{"birch/root/evidence/guest-101-services.txt": "address 10.20.0.101\n" + process + "\n"}
		servers, _, _ := find(t, scenarios.Variant(t, "dhcp-servers", changed), nil)
		if got := show.Each(servers, summary); !slices.Equal(got, slices.Concat(want, allRead[1:])) {
			t.Errorf("%s: got %q", process, got)
		}
	}
}

func replacing(part string, with fixtures.Answer) fixtures.Spoil {
	return func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if strings.Contains(c.ID(), part) {
			return with
		}
		return a
	}
}

func TestAServerThatCannotBeReadIsStillFound(t *testing.T) {
	for name, reply := range map[string]fixtures.Answer{
		"older gate":      {Exit: 126, Stderr: []byte("pvelens-gate: refused (no-form)\n")},
		"older recording": fixtures.Answer(recording.NotRecorded(allowlist.ByID("lxc-dhcp-files"))),
		"timeout":         {Exit: 124},
		"no output":       {},
	} {
		servers, _, _ := find(t, scenarios.Cluster(t, "dhcp-servers"), replacing("-dhcp-", reply))
		unread := show.Only(servers, func(s dhcpservers.Server) bool { return s.Unread != "" })
		if t.Logf("%s: %q", name, show.Each(servers, summary)); len(unread) != len(allRead) {
			t.Errorf("%s: %d servers are unread", name, len(unread))
		}
	}
}

func TestUnreadPortsAreAFailure(t *testing.T) {
	_, unsearched, _ := find(t, scenarios.Cluster(t, "dhcp-servers"), replacing("sockets", fixtures.Answer{Exit: 124}))
	if failed := show.Only(unsearched, func(u dhcpservers.Unsearched) bool { return u.Failed }); len(failed) != 3 {
		t.Errorf("want the three LXC guests, got %v", unsearched)
	}
}
