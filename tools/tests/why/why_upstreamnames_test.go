package why

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/tests/harness"
)

// withNamedUpstream has a proxy that knows CT 104 (films) by a name, and cannot connect to an address. Its DNS
// server is in CT 103, and has just had its records edited.
func withNamedUpstream(name, address string) *harness.VMHomelab {
	h := harness.NewVMHomelab(0)
	h.Entries["probes"] = "10.20.0.101:443 notes.example.org 502\n* * 200\n"
	h.Entries["baseline"] = "guest/101 2h route caddy.service " + harness.NotesURL + " http://" + name + ":3000 guest/104 notes.service\nguest/104 2h notes.service *:3000\n" +
		"guest/102 2h address 10.20.0.102\n"
	h.Entries["birch/lxc-resolvers.out"] = "/proc/1101/root/etc/resolv.conf:nameserver 10.20.0.103\n"
	h.Entries[harness.EvidenceDir+"guest-103-services.txt"] = "address 10.20.0.103\ndnsmasq.service dnsmasq 4m *:53 *:53/udp\n" + harness.JournaldService
	h.Entries[harness.EvidenceDir+"guest-103-changes.txt"] = "100h /etc/hostname\n5m /etc/dnsmasq.d/hosts.conf\n"
	h.Entries[harness.EvidenceDir+"guest-101-files/var/lib/caddy/.config/caddy/autosave.json"] = `{"apps":{"http":{"servers":{"srv0":{"listen":[":443"],"routes":[` +
		`{"match":[{"host":["notes.example.org"]}],"handle":[{"handler":"reverse_proxy","upstreams":[{"dial":"` + name + `:3000"}]}],"terminal":true}]}}}}}`
	for _, at := range []string{"15:57:00", "15:59:00", "16:00:00"} {
		h.Entries[harness.EvidenceDir+"guest-101-journal.txt"] += fmt.Sprintf(
			"2026-11-29T%s+00:00 guest caddy.service[9]: ERROR http.log.error dial tcp %s:3000: connect: connection refused\n", at, address)
	}
	return h
}

func TestAnUpstreamsNameThatLeadsToAnotherGuestIsAFaultOfItsRecord(t *testing.T) {
	t.Parallel()
	r := diagnose(t, withNamedUpstream("films.home.arpa", "10.20.0.102").Scenario(t), harness.NotesURL)
	wantInAnswer(t, r.Conclusion, conclusion.Explained, "resolves films.home.arpa to 10.20.0.102, which belongs to VM 102",
		"Correct the DNS record of films.home.arpa", "/etc/dnsmasq.d/hosts.conf was written")
	if strings.Contains(r.Conclusion.Next.Advice, "Start") {
		t.Error(firstScreen(r))
	}
}

func TestAnUpstreamsNameThatLeadsToItsGuestIsNotBlamed(t *testing.T) {
	t.Parallel()
	r := diagnose(t, withNamedUpstream("films.home.arpa", "10.20.0.104").Scenario(t), harness.NotesURL)
	if shown := firstScreen(r); strings.Contains(shown, "DNS record") || strings.Contains(shown, "resolves") {
		t.Error(shown)
	}
}

func TestAnUpstreamsNameThatLeadsNowhereIsAFaultOfItsRecord(t *testing.T) {
	t.Parallel()
	r := diagnose(t, withNamedUpstream("films.home.arpa", "10.20.0.77").Scenario(t), harness.NotesURL)
	wantInAnswer(t, r.Conclusion, conclusion.Explained, "to 10.20.0.77, which is no address of CT 104", "hosts.conf was written")
}

func TestTheRecordOfAnUnknownUpstreamIsCheckedBeforeAServiceIsStarted(t *testing.T) {
	t.Parallel()
	h := withNamedUpstream("notes.home.arpa", "10.20.0.103")
	h.Entries["baseline"] = ""
	r := diagnose(t, h.Scenario(t), harness.NotesURL)
	if shown := firstScreen(r); !strings.HasPrefix(r.Conclusion.Next.Advice, "Check first whether the DNS record") || !strings.Contains(shown, "hosts.conf was written") {
		t.Error(shown)
	}
}
