package why

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/trace"
	"pvelens/tools/judge"
	"pvelens/tools/model/impact"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// clock is the time in the scenarios.
var clock = time.Date(2026, 11, 29, 16, 0, 0, 0, time.UTC)

func writtenAgo(age time.Duration, file string) string {
	return fmt.Sprintf("%d:300:%s\n", clock.Add(-age).Unix(), file)
}

func diagnose(t *testing.T, sc fixtures.Scenario, subject string) *why.DiagnosisReport {
	return harness.MustCall[*why.DiagnosisReport](t, harness.ScenarioEnv(t, sc), "why", harness.SubjectArgs(subject))
}

// diagnoseAfterScans scans a scenario 20 minutes ago, and a changed one at each of some later times.
func diagnoseAfterScans(t *testing.T, before, after fixtures.Scenario, subject string, later ...time.Duration) *why.DiagnosisReport {
	history := t.TempDir()
	before.Baseline, after.Baseline = "", ""
	harness.MustCall[*judge.Status](t, harness.WithHistoryAt(t, before, history, 20*time.Minute), "status", "{}")
	for _, ago := range later {
		harness.MustCall[*judge.Status](t, harness.WithHistoryAt(t, after, history, ago), "status", "{}")
	}
	return harness.MustCall[*why.DiagnosisReport](t, harness.WithHistoryAt(t, after, history, 0), "why", harness.SubjectArgs(subject))
}

func isOK(r *why.DiagnosisReport, stage impact.Stage) bool {
	return slices.ContainsFunc(r.Path, func(s trace.Step) bool { return s.Stage == stage && s.State == trace.OK })
}

// wantAltered checks that a part is in order nowhere, and that its change is cited and not blamed.
func wantAltered(t *testing.T, r *why.DiagnosisReport, stage impact.Stage, name, change string) {
	t.Helper()
	a := r.Conclusion
	wantNotFine(t, a, name)
	if isOK(r, stage) {
		t.Errorf("the step %s is ok: %v", stage, r.Path)
	}
	if !strings.Contains(fmt.Sprint(a.Evidence), change) || !strings.Contains(fmt.Sprint(r.Leads), change) || a.Kind == conclusion.Explained {
		t.Errorf("want %q as a lead: %s\n%v", change, firstScreen(r), r.Leads)
	}
}

const brokerConfig = "/etc/pve/nodes/birch/lxc/103.conf"

// withBroker has a failing site in CT 104, which uses a broker in CT 103.
func withBroker(prefix string) *harness.VMHomelab {
	h := harness.NewVMHomelab(0)
	h.Entries["probes"] = "10.20.0.101:443 notes.example.org 500\n10.20.0.104:3000 * 500\n* * 200\n"
	h.Entries[harness.EvidenceDir+"guest-104-services.txt"] = "address 10.20.0.104\nnotes.service node 2h *:3000 ->10.20.0.103:1883\n" + harness.JournaldService
	h.Entries[harness.EvidenceDir+"guest-103-services.txt"] = "address 10.20.0.103\nmosquitto.service mosquitto 2h *:1883\n" + harness.JournaldService
	h.Entries["birch/root"+brokerConfig] = "hostname: apps\nmemory: 512\nonboot: 1\nostype: debian\nrootfs: local-lvm:vm-103-disk-0,size=32G\nunprivileged: 1\n" +
		"net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:67,gw=10.20.0.1,ip=10.20.0.103/" + prefix + ",type=veth\n"
	return h
}

func TestADependencyThatHasJustChangedIsNotFine(t *testing.T) {
	t.Parallel()
	const times, files = "birch/config-times.out", harness.EvidenceDir + "guest-103-changes.txt"
	for name, c := range map[string]struct{ entry, text, change string }{
		"its guest's settings":   {times, writtenAgo(5*time.Minute, brokerConfig), "the Proxmox configuration was written"},
		"its guest's firewall":   {times, writtenAgo(5*time.Minute, "/etc/pve/firewall/103.fw"), "Proxmox firewall was edited"},
		"its configuration file": {files, "100h /etc/hostname\n5m /etc/mosquitto/conf.d/auth.conf\n", "/etc/mosquitto/conf.d/auth.conf was written"},
		"its guest's network":    {files, "100h /etc/hostname\n5m /etc/network/interfaces\n", "/etc/network/interfaces was written"},
		"old settings":           {times, writtenAgo(50*time.Hour, brokerConfig), ""},
		"another guest":          {times, writtenAgo(5*time.Minute, "/etc/pve/nodes/birch/lxc/105.conf"), ""},
		"another program's file": {files, "100h /etc/hostname\n5m /etc/nanorc\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := withBroker("24")
			h.Entries[c.entry] = c.text
			r := diagnose(t, h.Scenario(t), harness.NotesURL)
			if c.change != "" {
				wantAltered(t, r, impact.Dependency, "mosquitto", c.change)
			} else if !isOK(r, impact.Dependency) || strings.Contains(firstScreen(r), "changed") {
				t.Error(firstScreen(r))
			}
		})
	}
}

func TestAnEarlierScanShowsWhichSettingHasChanged(t *testing.T) {
	t.Parallel()
	const change = "the Proxmox setting net0 changed from ip=10.20.0.103/24 to ip=10.20.0.103/16"
	for _, later := range [][]time.Duration{nil, {4 * time.Minute, 2 * time.Minute}} {
		before, after := withBroker("24"), withBroker("16")
		before.Entries["probes"], after.Entries["birch/config-times.out"] = "* * 200\n", writtenAgo(5*time.Minute, brokerConfig)
		r := diagnoseAfterScans(t, before.Scenario(t), after.Scenario(t), harness.NotesURL, later...)
		wantAltered(t, r, impact.Dependency, "mosquitto", change)
		wantAltered(t, r, impact.Network, "network", change)
		wantInAnswer(t, r.Conclusion, conclusion.Failing, "after "+change+" in CT 103", "2026-11-29T15:55:00Z in CT 103", "mounts")
	}
}

func TestOnlyANewNetworkDeviceWithAnAddressIsOnThePath(t *testing.T) {
	t.Parallel()
	for options, isOnPath := range map[string]bool{"": false, ",ip=dhcp": true} {
		before, after := withBroker("24"), withBroker("24")
		before.Entries["probes"], after.Entries["birch/config-times.out"] = "* * 200\n", writtenAgo(5*time.Minute, brokerConfig)
		after.Entries["birch/root"+brokerConfig] += "net1: name=eth1,bridge=vmbr0,hwaddr=BC:24:11:00:01:67" + options + "\n"
		r := diagnoseAfterScans(t, before.Scenario(t), after.Scenario(t), harness.NotesURL)
		if isOK(r, impact.Dependency) == isOnPath || strings.Contains(firstScreen(r), "Proxmox setting net1 was added") != isOnPath {
			t.Errorf("%q: %s", options, firstScreen(r))
		}
	}
}

func TestABackupsLockIsNoChangeOfSettings(t *testing.T) {
	t.Parallel()
	h := withBroker("24")
	h.Entries["birch/config-times.out"] = writtenAgo(5*time.Minute, brokerConfig)
	h.Entries["birch/root/var/log/pve/tasks/index"] = fmt.Sprintf("UPID:birch:00001000:00002000:%08X:vzdump::root@pam: %08X OK\n",
		clock.Add(-9*time.Minute).Unix(), clock.Add(-4*time.Minute).Unix())
	if r := diagnose(t, h.Scenario(t), harness.NotesURL); !isOK(r, impact.Dependency) {
		t.Error(firstScreen(r))
	}
}

// withRepeatedName adds a site that nginx reads before the wiki's own.
func withRepeatedName(g *harness.DockerGuest, upstream string) *harness.DockerGuest {
	g.Add(harness.Container{Name: "blog", Network: "edge", Sockets: "*:4000", Exposed: 4000})
	g.Entries[harness.EvidenceDir+"guest-103-files/data/nginx/proxy_host/0.conf"] = fmt.Sprintf(
		"server {\n  listen 443 ssl;\n  server_name wiki.example.org;\n  location / { proxy_pass http://%s; }\n}\n", upstream)
	return g
}

func TestASiteThatTakesAnothersNameIsShown(t *testing.T) {
	t.Parallel()
	const lost = "to wiki:3000 in /data/nginx/proxy_host/1.conf"
	for _, response := range []string{"200", "500", ""} {
		g := withRepeatedName(harness.BehindNginx(), "blog:4000")
		g.Response, g.Entries["baseline"], g.Entries[proxyFilesAge] = response, "", "3h"
		r := g.Why(t)
		wantNotFine(t, r.Conclusion, "proxy")
		if shown := firstScreen(r); isOK(r, impact.Proxy) || !strings.Contains(shown, "ignores the one "+lost) || strings.Contains(shown, "because") {
			t.Errorf("response %q: %s", response, shown)
		}
	}
	g := withRepeatedName(harness.BehindNginx(), "blog:4000")
	g.Entries["baseline"] = ""
	if r := g.Why(t); r.Conclusion.Kind != conclusion.OK {
		t.Errorf("an old spare route: %s", firstScreen(r))
	}
	encoded, _ := json.Marshal(harness.MustCall[show.Tabler](t, harness.ScenarioEnv(t, g.Scenario(t)), "list_sites", "{}"))
	if !strings.Contains(string(encoded), `"ignored_routes":["`+lost+`"]`) {
		t.Errorf("%s", encoded)
	}
}

func TestARepeatedNameOutranksTheClosedPortToWhichItLeads(t *testing.T) {
	t.Parallel()
	g := withRepeatedName(harness.BehindNginx(), "10.20.0.103:8081")
	g.Entries["probes"] = "10.20.0.103:443 * 502\n10.20.0.103:8081 * refused\n* * 200\n"
	if a := g.Why(t).Conclusion; !strings.Contains(a.Sentence, "has more than one route") || !strings.Contains(a.Next.Advice, "which of the routes") {
		t.Error(a.Sentence, a.Next)
	}
}

func TestAChangedRouteIsCitedAfterLaterScans(t *testing.T) {
	t.Parallel()
	const change = "its route changed from wiki:3000 to blog:4000"
	for _, response := range []string{"200", "500"} {
		g := harness.BehindNginx()
		g.Add(harness.Container{Name: "blog", Network: "edge", Sockets: "*:4000", Exposed: 4000})
		before := g.Scenario(t)
		g.Upstream, g.Response = "http://blog:4000", response
		r := diagnoseAfterScans(t, before, g.Scenario(t), harness.WikiURL, 5*time.Minute)
		wantAltered(t, r, impact.Proxy, "proxy", change)
		if want := "between 2026-11-29T15:40:00Z and 2026-11-29T15:55:00Z"; !strings.Contains(firstScreen(r), want) {
			t.Error(firstScreen(r))
		}
	}
}

func TestWhatDefinesARouteIsDatedWithoutAScan(t *testing.T) {
	t.Parallel()
	t.Run("Caddy", func(t *testing.T) {
		h := withBroker("24")
		h.Entries["baseline"], h.Entries[harness.EvidenceDir+"guest-101-files-age.txt"] = "", "5m"
		wantAltered(t, diagnose(t, h.Scenario(t), harness.NotesURL), impact.Proxy, "proxy", "autosave.json was written")
	})
	t.Run("labels in a VM", func(t *testing.T) {
		h := harness.NewVMHomelab(1)
		h.Entries["baseline"], h.Entries["probes"] = "", ""
		h.Wiki().Inspected = map[string]any{"created": "2026-11-29T15:55:00Z", "started": "2026-11-29T15:55:01Z"}
		wantAltered(t, diagnose(t, h.Scenario(t), harness.WikiURL), impact.Proxy, "proxy", "wiki was")
	})
}

func TestErrorsAreNotSaidToFollowALaterChange(t *testing.T) {
	t.Parallel()
	h := withBroker("24")
	h.Entries["probes"], h.Entries["baseline"] = "", ""
	h.Entries[harness.EvidenceDir+"guest-103-changes.txt"] = "100h /etc/hostname\n5m /etc/mosquitto/mosquitto.conf\n"
	for minute := 20; minute < 60; minute++ {
		message := show.Either(minute < 56, "Error: bridge cloud is slow", "Error: Unable to open pwfile /etc/mosquitto/passwd: Permission denied")
		h.Entries[harness.EvidenceDir+"guest-103-journal.txt"] += fmt.Sprintf("2026-11-29T15:%d:30+00:00 guest mosquitto.service[9]: %s\n", minute, message)
	}
	a := diagnose(t, h.Scenario(t), "103/mosquitto").Conclusion
	if !strings.Contains(a.Sentence, "since 2026-11-29T15:20") || strings.Contains(a.Sentence, "after") || !strings.Contains(fmt.Sprint(a.Evidence), "mosquitto.conf") {
		t.Error(a.Sentence, a.Evidence)
	}
}

func TestANewStackIsAnsweredWithItsError(t *testing.T) {
	t.Parallel()
	g := harness.WithEvidence(harness.BehindNginx(), "22m /opt/bot/.env\n")
	g.Add(harness.Container{Name: "bot", Project: "bot", Network: "edge", Crashed: true, Inspected: map[string]any{
		"created": "2026-11-29T15:39:50Z", "started": "2026-11-29T15:39:51Z",
	}})
	g.Entries[harness.ContainerLog("bot")] = "2026-11-29T15:39:59.000000000Z FATAL the token is not valid\n"
	a := diagnose(t, g.Scenario(t), "103/bot").Conclusion
	if strings.Contains(a.Sentence, ".env") || !strings.Contains(a.Sentence, "logs an error") || !strings.Contains(fmt.Sprint(a.Evidence), ".env") {
		t.Error(a.Sentence, a.Evidence)
	}
}

func TestASkippedUnitIsQuotedAndNotJustStarted(t *testing.T) {
	t.Parallel()
	for _, line := range []string{
		"mosquitto.service - Broker was skipped because of an unmet condition check (ConditionPathExists=/srv/mqtt).",
		"mosquitto.service - Broker was skipped because no trigger condition checks were met.",
		"mosquitto.service: Skipped due to 'exec-condition'.",
	} {
		h := withBroker("24")
		h.Entries["baseline"] = "guest/103 2h mosquitto.service *:1883\n"
		h.Entries[harness.EvidenceDir+"guest-103-services.txt"] = "address 10.20.0.103\n" + harness.JournaldService
		h.Entries[harness.EvidenceDir+"guest-103-journal.txt"] = "2026-11-29T15:54:00+00:00 guest systemd[1]: Stopping mosquitto.service - Broker...\n" +
			"2026-11-29T15:54:01+00:00 guest systemd[1]: mosquitto.service: Deactivated successfully.\n" +
			"2026-11-29T15:54:02+00:00 guest systemd[1]: " + line + "\n"
		r := diagnose(t, h.Scenario(t), "103/mosquitto")
		if a := r.Conclusion; !strings.Contains(fmt.Sprint(a.Quotes), line[20:]) || !strings.Contains(a.Sentence, "skipped by systemd") || strings.Contains(fmt.Sprint(a.Next), "start it") {
			t.Errorf("%s: %s", line, firstScreen(r))
		}
	}
}

const busyNode = `pve-node-9.0/birch:14400::1795967995:50.1:2:0.99:0.01:34359738368:6442450944:0:0:103079215104:21474836480:0:0:27917287424:0:70:0:0:0:0
pve-vm-9.0/103:14370:apps:running:0:1795967995:2:0.02:8589934592:2147483648:34359738368:10307921510:9:9:9:9:2147483648:0:0:0:0:0:0
`

func TestLoadAndUnrelatedFilesDoNotPadADiagnosis(t *testing.T) {
	t.Parallel()
	for response, mayBeLoad := range map[string]bool{"200": false, "500": false, "timed_out": true} {
		g := harness.WithEvidence(harness.BehindNginx(), "3h /etc/nanorc\n")
		g.Response = response
		g.Entries["birch/root/proc/stat"] = "cpu  900 0 300 90000 10 0 0 0 0 0\ncpu0 450 0 150 45000 5 0 0 0 0 0\ncpu1 450 0 150 45000 5 0 0 0 0 0\n"
		g.Entries["birch/root/etc/pve/.rrd"] = busyNode
		g.Entries["birch/root/proc/loadavg"] = "50.10 50.30 50.20 9/900 1234\n"
		g.Entries["birch/root/proc/pressure/cpu"] = "some avg10=70.00 avg60=65.00 avg300=62.00 total=900000000\n"
		encoded, _ := json.Marshal(g.Why(t))
		if strings.Contains(string(encoded), "CPU") != mayBeLoad || strings.Contains(string(encoded), "nanorc") {
			t.Errorf("%s: %s", response, encoded)
		}
		if encoded, _ = json.Marshal(diagnose(t, g.Scenario(t), "103")); !strings.Contains(string(encoded), "nanorc") {
			t.Errorf("%s: the guest's own changes are missing: %s", response, encoded)
		}
	}
}

func TestSitesAreFoundByTheirStack(t *testing.T) {
	t.Parallel()
	g := harness.BehindNginx()
	g.Wiki().Project = "outline"
	encoded, _ := json.Marshal(harness.MustCall[show.Tabler](t, harness.ScenarioEnv(t, g.Scenario(t)), "list_sites", `{"name":"outline"}`))
	if !strings.Contains(string(encoded), harness.WikiURL) {
		t.Errorf("%s", encoded)
	}
}
