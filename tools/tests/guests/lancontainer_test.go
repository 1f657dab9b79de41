package guests

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/why"
)

const (
	lanAddress = "10.20.0.53"
	lanSite    = "https://pihole.example.org"
)

// A lanNetwork is a container's entry in docker inspect.
type lanNetwork struct {
	IP      string            `json:"ip"`
	Prefix  int               `json:"prefix"`
	Gateway string            `json:"gw"`
	MAC     string            `json:"mac"`
	Fixed   map[string]string `json:"fixed"`
}

var macvlan = lanNetwork{IP: lanAddress, Prefix: 24, Gateway: "10.20.0.1", MAC: "02:42:0a:14:00:35"}

// A lanLab has the container pihole at lanAddress in CT 103, or on a Docker host. nginx in CT 101 forwards lanSite to
// it, and the profile lists it as a device.
type lanLab struct {
	t         *testing.T
	guest     *harness.DockerGuest
	pihole    *harness.Container
	isOnHost  bool
	history   string
	ago       time.Duration
	responses string
}

func newLANLab(t *testing.T, network lanNetwork) *lanLab {
	l := &lanLab{t: t, guest: harness.BehindNginx(), history: t.TempDir(), ago: time.Hour}
	// The guest has port 80 too, so that it can be mistaken for the container's.
	l.guest.Add(harness.Container{Name: "web", Image: "nginx:1", Network: "edge", Sockets: "*:80", Exposed: 80, Published: 80})
	l.guest.Add(harness.Container{Name: "pihole", Network: "lan", Sockets: "*:80 *:53/udp 127.0.0.1:4711", Exposed: 80, Project: "pihole"})
	l.pihole = l.guest.Containers[len(l.guest.Containers)-1]
	l.attach(network)
	maps.Copy(l.guest.Entries, map[string]string{
		harness.EvidenceDir + "guest-101-services.txt": "address 10.20.0.101\nnginx.service nginx boot *:443\n",
		harness.EvidenceDir + "guest-101-routes.txt":   "pihole.example.org http://" + lanAddress + ":80\n",
		"baseline": "",
	})
	return l
}

func (l *lanLab) attach(network lanNetwork) {
	l.pihole.Inspected = map[string]any{"networks": map[string]lanNetwork{"lan": network}}
}

// crash ends the container, whose network then keeps at most a fixed address.
func (l *lanLab) crash(fixed map[string]string) {
	l.pihole.Crashed = true
	l.attach(lanNetwork{Fixed: fixed})
	l.responses = lanAddress + ":80 * unreachable\n* pihole.example.org 502\n"
}

func (l *lanLab) scenario() fixtures.Scenario {
	l.guest.Entries["probes"] = "device pihole -> http://" + lanAddress + "\n" + l.responses + "* * 200\n"
	if l.isOnHost {
		l.guest.AlsoHost = "box"
		l.guest.Entries["birch/lxc-docker-ps+103.out"] = ""
		l.guest.Entries[harness.EvidenceDir+"guest-103-services.txt"] = "address 10.20.0.113\ninit.scope systemd boot\n"
	}
	return l.guest.Scenario(l.t)
}

func (l *lanLab) env() *session.Env {
	l.ago -= time.Minute
	return liveOnLAN(l.t, l.scenario(), l.history, l.ago)
}

func liveOnLAN(t *testing.T, lab fixtures.Scenario, history string, ago time.Duration) *session.Env {
	env := harness.WithHistoryAt(t, lab, history, ago)
	_, profile := collecttest.Behind(t, env)
	profile.PermittedNetworks = show.Each([]string{"10.20.0.0/24", "10.77.0.0/24"}, netip.MustParsePrefix)
	return env
}

// wantOnScreen calls a tool, whose screen must have all the texts, and none of those that begin with "!".
func wantOnScreen(t *testing.T, env *session.Env, tool, args string, texts ...string) show.Tabler {
	t.Helper()
	result, err := harness.Call(t, env, tool, args)
	if err != nil {
		t.Fatalf("%s %s: %v", tool, args, err)
	}
	var screen strings.Builder
	if err := (show.Terminal{}).Print(&screen, result.Tables()...); err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		if part, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(strings.Join(strings.Fields(screen.String()), " "), part) == isUnwanted {
			t.Errorf("%s %s: want %q in\n%s", tool, args, text, &screen)
		}
	}
	return result
}

// wantOneThing asks every view about the container pihole, which has an address and a site in a machine.
func wantOneThing(t *testing.T, env func() *session.Env, machine, address, site string) {
	t.Helper()
	wantOnScreen(t, env(), "check_ip_availability", fmt.Sprintf(`{"address":%q}`, address), "is in use: container pihole in ", "!in the profile")
	wantOnScreen(t, env(), "list_guest_containers", `{"name":"pihole"}`, address+":80 "+address+":53/udp", "!4711")
	wantOnScreen(t, env(), "list_guest_containers", `{"port":53,"protocol":"udp"}`, "pihole")
	wantOnScreen(t, env(), "stacks", `{}`, address+":80")
	wantOnScreen(t, env(), "inspect_compose_stack", `{"project":"pihole"}`, address+":80")
	wantOnScreen(t, env(), "list_services", fmt.Sprintf(`{"name":%q}`, address), address+":53/udp", site, "!no known service")
	wantOnScreen(t, env(), "ip", `{"name":"pihole"}`, "has "+address+".")
	for _, name := range []string{"stack/pihole", "container/pihole"} {
		wantOnScreen(t, env(), "show", fmt.Sprintf(`{"name":%q}`, name), "Address "+address+" ")
	}
	wantOnScreen(t, env(), "overview", `{}`, "!device")
	wantOnScreen(t, env(), "list_services", `{}`, "!pihole ("+address+")")
	for _, subject := range []string{machine, machine + "/pihole"} {
		var result struct {
			Sites []string `json:"sites_that_stop"`
		}
		text, err := toolkit.Encode(wantOnScreen(t, env(), "overview", harness.SubjectArgs(subject)))
		if err != nil || json.Unmarshal(text, &result) != nil || !slices.Contains(result.Sites, site) {
			t.Errorf("without %s, %s does not stop: %v %s", subject, site, err, text)
		}
	}
	for _, observes := range []bool{true, false} {
		list := wantOnScreen(t, env(), "list_addresses", fmt.Sprintf(`{"observe":%t,"limit":200}`, observes)).(*addresses.AddressList)
		var owners []string
		for _, row := range list.Items {
			if row.Address == address {
				owners = append(owners, row.Who)
			}
		}
		if len(owners) != 1 || !strings.Contains(owners[0], "container pihole in ") {
			t.Errorf("observing: %t; the owners are %q", observes, owners)
		}
	}
}

func TestAContainerOnTheLANIsOneThing(t *testing.T) {
	for driver, network := range testbed.QuickEntries(3, map[string]lanNetwork{
		"macvlan":       macvlan,
		"ipvlan":        {IP: lanAddress, Prefix: 24, Gateway: "10.20.0.1"},
		"routed ipvlan": {IP: lanAddress, Prefix: 28},
	}) {
		for _, machine := range []string{"103", "box"} {
			t.Run(driver+" in "+machine, func(t *testing.T) {
				t.Parallel()
				l := newLANLab(t, network)
				l.isOnHost = machine == "box"
				wantOneThing(t, l.env, machine, lanAddress, lanSite)
			})
		}
	}
	t.Run("macvlan in a real VM", func(t *testing.T) {
		t.Parallel()
		lab, history := scenarios.Cluster(t, "usual-homelab"), t.TempDir()
		wantOneThing(t, func() *session.Env { return liveOnLAN(t, lab, history, 0) }, "110", "10.77.0.53", "http://pihole.lab.home.arpa")
	})
}

func TestAnInnerNetworkIsNoLAN(t *testing.T) {
	for name, network := range map[string]lanNetwork{
		"a bridge with a subnet of its own": {IP: "10.5.0.2", Prefix: 24, Gateway: "10.5.0.1", MAC: "02:42:0a:05:00:02"},
		"an internal bridge":                {IP: "10.5.0.2", Prefix: 24, MAC: "02:42:0a:05:00:02"},
		"an overlay":                        {IP: "10.0.1.2", Prefix: 24, MAC: "02:42:0a:00:01:02"},
		"a fixed address on a bridge":       {Fixed: map[string]string{"IPv4Address": "10.5.0.2"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLANLab(t, network)
			l.guest.Programs = "address 10.5.0.1\n"
			wantOnScreen(t, l.env(), "list_guest_containers", `{"name":"pihole"}`, "pihole", "!10.5.0.2", "!10.0.1.2")
			wantOnScreen(t, l.env(), "ip", `{"name":"pihole"}`, "which has 10.20.0.103.")
		})
	}
}

func TestTheSitesOfAContainerOnTheLANStopWithIt(t *testing.T) {
	for name, fixed := range map[string]map[string]string{"a fixed address": {"IPv4Address": lanAddress}, "an address from a range": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLANLab(t, macvlan)
			before := harness.MustCall[*judge.Status](t, l.env(), "status", `{}`)
			harness.MustCall[*judge.Status](t, l.env(), "status", `{}`)
			l.crash(fixed)
			after := wantOnScreen(t, l.env(), "status", `{}`, "!network cable", "!does not answer").(*judge.Status)
			if len(after.Needs) != len(before.Needs)+1 {
				t.Errorf("want one more problem, got %q", show.Each(after.Needs, func(n judge.Need) string { return n.What }))
			}
			why := harness.MustCall[*why.DiagnosisReport](t, l.env(), "why", harness.SubjectArgs(lanSite))
			if sentence := why.Conclusion.Sentence; !strings.Contains(sentence, "because container pihole in CT 103") {
				t.Errorf("got %s", sentence)
			}
			wantOnScreen(t, l.env(), "overview", `{}`, "!device")
			wantOnScreen(t, l.env(), "ip", `{"name":"pihole"}`, "is not running", "!10.20.0.103")
			wantOnScreen(t, l.env(), "show", `{"name":"container/pihole"}`, "!10.20.0.103")
		})
	}
}

func TestARouteToAClosedPortOfAContainerOnTheLAN(t *testing.T) {
	t.Parallel()
	l := newLANLab(t, macvlan)
	harness.MustCall[*judge.Status](t, l.env(), "status", `{}`)
	l.pihole.Sockets, l.pihole.Exposed = "*:8080", 8080
	l.responses = lanAddress + ":80 * refused\n* pihole.example.org 502\n"
	why := harness.MustCall[*why.DiagnosisReport](t, l.env(), "why", harness.SubjectArgs(lanSite))
	if sentence := why.Conclusion.Sentence; !strings.Contains(sentence, "listens on port 8080") || !strings.Contains(sentence, "requests to port 80") {
		t.Errorf("got %s", sentence)
	}
}

func TestADeviceThatReplacesAContainerIsNotDown(t *testing.T) {
	t.Parallel()
	l := newLANLab(t, macvlan)
	harness.MustCall[*judge.Status](t, l.env(), "status", `{}`)
	l.crash(map[string]string{"IPv4Address": lanAddress})
	l.pihole.Inspected["exit_code"], l.responses = 0, lanAddress+":80 * 302\n"
	for _, need := range harness.MustCall[*judge.Status](t, l.env(), "status", `{}`).Needs {
		if need.Code == "SITE_DOWN" || len(need.Sites) > 0 {
			t.Errorf("got %s", need.What)
		}
	}
}

func TestAContainerOnTheLANIsProbedOnlyAsListed(t *testing.T) {
	for name, c := range map[string]struct {
		isListed bool
		exclude  []string
		want     []string
	}{
		"listed":               {true, nil, []string{"http://" + lanAddress + "#pihole", lanSite}},
		"not listed":           {false, nil, []string{lanSite}},
		"its address excluded": {true, []string{lanAddress}, nil},
		"its device excluded":  {true, []string{"pihole"}, []string{lanSite}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			env := newLANLab(t, macvlan).env()
			_, profile := collecttest.Behind(t, env)
			if profile.ProbeExclude = c.exclude; !c.isListed {
				profile.Devices = nil
			}
			var asked []string
			for _, site := range harness.MustCall[*endpoints.ServiceList](t, env, "list_services", `{}`).Sites {
				if site.Status != 0 && (site.URL == lanSite || strings.Contains(site.URL, lanAddress)) {
					asked = append(asked, site.URL)
				}
			}
			if slices.Sort(asked); !slices.Equal(asked, c.want) {
				t.Errorf("asked %q, want %q", asked, c.want)
			}
		})
	}
}

// The records of 1.0.0 are under the device's name.
func TestAListedContainerKeepsTheRecordsOfItsDevice(t *testing.T) {
	t.Parallel()
	l := newLANLab(t, macvlan)
	harness.MustCall[*judge.Status](t, l.env(), "status", `{}`)
	text, err := os.ReadFile(filepath.Join(l.history, "probes", "probes.json"))
	if err != nil || !strings.Contains(string(text), `"host/pihole 80 false "`) || !strings.Contains(string(text), `"machine":"host/pihole"`) {
		t.Errorf("%v in %s", err, text)
	}
}

func TestThePortsOfAContainerOnTheLANHaveTheirReach(t *testing.T) {
	for _, isOnHost := range []bool{false, true} {
		for _, network := range []lanNetwork{macvlan, {IP: "10.77.0.53", Prefix: 24, Gateway: "10.77.0.1"}} {
			l := newLANLab(t, network)
			l.isOnHost = isOnHost
			wantOnScreen(t, l.env(), "list_services", `{"reach":"lan"}`, "LAN 53 "+network.IP+":53/udp", "!4711", "!may listen")
		}
	}
	l := newLANLab(t, macvlan)
	l.pihole.Sockets = ""
	wantOnScreen(t, l.env(), "list_services", `{"reach":"lan"}`, "ports that it does not expose: pihole in CT 103")
}

func TestTheFirewallDecidesTheReachOfAContainerOnTheLAN(t *testing.T) {
	l := newLANLab(t, macvlan)
	l.guest.Entries["birch/root/etc/pve/firewall/cluster.fw"] = "[OPTIONS]\nenable: 1\n"
	l.guest.Entries["birch/root/etc/pve/firewall/103.fw"] = "[OPTIONS]\nenable: 1\n[RULES]\nIN ACCEPT -p tcp -dport 80\n"
	l.guest.Entries["birch/root/etc/pve/nodes/birch/lxc/103.conf"] = "hostname: apps\nrootfs: local-lvm:vm-103-disk-0,size=8G\n" +
		"net0: name=eth0,bridge=vmbr0,firewall=1,hwaddr=BC:24:11:00:00:67,ip=10.20.0.103/24\n"
	wantOnScreen(t, l.env(), "list_services", `{"name":"pihole"}`, "blocked 53", "unknown 80", "MAC filter")
	wantOnScreen(t, l.env(), "list_services", `{"reach":"lan","guest":"103"}`, "LAN 80 http://10.20.0.103", "the reach is unknown: pihole in CT 103", "!53/udp")
}

func TestASearchByReachNamesWhatItLeavesOut(t *testing.T) {
	env := harness.ScenarioEnv(t, scenarios.Cluster(t, "firewall-guest-second-address"))
	wantOnScreen(t, env, "list_services", `{"reach":"lan","guest":"104"}`, "only some sources can connect: shop in CT 104", "port 1883", "!9100")
	g := harness.BehindNginx()
	g.Programs = "ssh.service sshd boot *:22\n"
	wantOnScreen(t, harness.ScenarioEnv(t, g.Scenario(t)), "list_services", `{"reach":"lan","guest":"103"}`, "the system's ports: ssh in CT 103")
	wantOnScreen(t, harness.ScenarioEnv(t, g.Scenario(t)), "list_services", `{"reach":"lan","guest":"103","all":true}`, "LAN 22", "!Left out")
}
