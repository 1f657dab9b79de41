package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

const (
	firstInit  = "init root@pve1 -F /dev/null"
	noAccess   = "false [] [] []"
	fullAccess = "true [] [example.org] [router -> dns://10.20.0.1 nas-2 -> https://10.20.0.9:5001] " + outsideDomain
)

func newComputerWithoutProfile(t *testing.T) *computer {
	c := newComputer(t, "", true)
	if err := os.Remove(c.path("profiles.toml")); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestInitSetsUpTheMonitorAndEndsWithOneScreen(t *testing.T) {
	c := newComputerWithoutProfile(t)
	sc := usualHomelab(t)
	sc.Probes = "* notes.example.org 500\n* buy.example.org 500\n* start.example.org 500\n" + sc.Probes
	c.connectTo(sc)
	screen := c.converse(firstInit, noRange, "y", "y", withMonitor, "webhook="+c.inbox().url, "y", "y")
	c.wantAccess(fullAccess)
	const unit = "pvelens-monitor-homelab.service"
	assertContainsAll(t, c.get("profiles.toml"), "\nlogs = true", "\nshare = \"names\"", "# alert_errors")
	assertContainsAll(t, c.get(c.unitDir+unit)+c.get("bin/calls"), "--http :8765", "enable "+unit)

	questions, last, _ := strings.Cut(screen, "The monitor is running")
	assertContainsAll(t, questions, "alert_errors", "notes.example.org", "  example.org\n", "dns://10.20.0.1", outsideDomain, "so it is left out")
	assertContainsAll(t, last, "Watched:", " down", "Sent to webhook, with names", "Page:      https://", "attention", "returns 500")
	if firstLines(last, 80, 23) != last || strings.Contains(questions, "attention") || strings.Contains(screen, "MCP") {
		t.Errorf("the summary is not the one screen at the end:\n%s", screen)
	}

	files := func() string {
		return c.get("profiles.toml") + c.get("notify") + c.get("http.toml") + c.get(c.unitDir+unit)
	}
	c.write("profiles.toml", c.get("profiles.toml")+"reminders = false # mine\n")
	before := files()
	if c.converse(firstInit, noRange, "", "", ""); files() != before {
		t.Errorf("Enter has changed the files to:\n%s", files())
	}
}

func TestInitProbesOnlyAfterAYesInATerminal(t *testing.T) {
	c := newComputerWithoutProfile(t)
	probes := c.connectTo(usualHomelab(t))
	if code, out := c.pipe("y\ny\n", strings.Fields(firstInit+" --share codes")...); code != exitOK {
		t.Fatal(out)
	}
	assertContainsAll(t, c.converse("init", noRange, "", "yes please", "0", "2 999", "1", "", ctrlD), "Probe all the others? [y/N/numbers]", "from 1 to ", "Set up alerts")
	assertContainsAll(t, c.converse("init", noRange, "", "n", withMonitor, "", "", "a"), "no site is watched", "Alerts go only to")
	if c.wantAccess(noAccess); probes() != "" || pathExists(c.path("http.toml")) {
		t.Errorf("there is a page, or a probe:\n%s", probes())
	}
}

func TestInitLeavesOutWhatItsOwnerNames(t *testing.T) {
	c := newComputer(t, watchedProfile+"logs = true\nprobe_exclude = ['buy.example.org'] # mine\n", true)
	probes := c.connectTo(usualHomelab(t))
	list := c.converse("init", noRange, ctrlD)
	numbers := func(labels ...string) string {
		return strings.Join(show.Each(labels, func(label string) string {
			return regexp.MustCompile(`(\d+)  ` + label).FindStringSubmatch(list)[1]
		}), ", ")
	}
	c.converse("init", noRange, numbers("notes", "start", "example.org", "nas-2", "a random"), numbers("start"), "y", withMonitor, "", "a")
	const chosen = "true [buy.example.org notes.example.org] [] [router -> dns://10.20.0.1]"
	c.wantAccess(chosen)
	if strings.Contains(list, "buy.example.org") || regexp.MustCompile(`notes|:5001`).MatchString(probes()) || !strings.Contains(probes(), "start.example.org") {
		t.Errorf("the list is:\n%s\nThe probes are:\n%s", list, probes())
	}
	c.converse("init", noRange, "", "", "")
	c.wantAccess(chosen)
	assertContainsAll(t, c.get(c.unitDir+monitorUnit), "watch --follow")
}

func TestInitLeavesOutSitesWithoutAName(t *testing.T) {
	c := newComputer(t, "[profiles.home]\nnodes = ['pve1']\nbackup_servers = ['pbs']\nlogs = true\n", true)
	sc := fixtures.HomelabOnline()
	sc.Probes = demoProbes
	probes := c.connectTo(sc)
	list := c.converse("init", ctrlD)
	assertContainsAll(t, list, "192.168.1.11:8006", "Backup server pbs")
	numbers := show.Each(regexp.MustCompile(`  (\d+)  \S`).FindAllStringSubmatch(list, -1), func(match []string) string { return match[1] })
	if c.converse("init", strings.Join(numbers, " "), "y", ctrlD); probes() != "" || !c.app(nil).selectedProfile().Probe {
		t.Errorf("all of these were left out:\n%s\nThe probes are:\n%s", list, probes())
	}
}

func TestInitContinuesAfterAnInterruption(t *testing.T) {
	c := newComputerWithoutProfile(t)
	c.connectTo(usualHomelab(t))
	target := "webhook=" + c.inbox().url
	assertContainsAll(t, c.converse(firstInit, ctrlC), "to continue, run: pvelens init")
	c.converse(firstInit, noRange, "y", ctrlC)
	c.wantAccess(noAccess)
	if c.converse("init", noRange, "y", withMonitor, target, ctrlD); c.get("notify") != "" {
		t.Error("a target was saved without a yes")
	}
	c.converse("init", noRange, "", withMonitor, target, "c", ctrlC)
	c.wantCalls()
	assertContainsAll(t, c.converse("init", noRange, "", "", "y"), "The monitor is running", "Sent to webhook, without names")
	c.wantAccess(fullAccess)
}

func TestInitWithoutSitesOrSystemd(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	systemdRuntime = c.path("missing")
	c.connectTo(scenarios.Cluster(t, "three-idle-nodes"))
	assertContainsAll(t, c.converse("init", noRange, "", "y", withMonitor, "", "y"), "No site was found yet", "none found yet", "no systemd", "serve --http :8765", "Token:")
	c.wantCalls()
}

func TestInitWarnsOfWhatItListsAlthoughItFails(t *testing.T) {
	c := newComputer(t, watchedProfile+"probe = true\ndevices = ['dns://10.20.0.2']\n", true)
	sc := usualHomelab(t)
	sc.Probes = "10.20.0.2:53 * unresolved\n" + sc.Probes
	c.connectTo(sc)
	assertContainsAll(t, c.run("init", "--device", "TCP://10.20.0.5:2049"), "cannot be reached", "probe_resolve")
	c.wantAccess("true [] [] [dns://10.20.0.2 tcp://10.20.0.5:2049]")
	assertContainsAll(t, c.converse("init", noRange, "y", ctrlD), "resolves no outside names")
}

func TestInitOffersNoMoreThanItShows(t *testing.T) {
	found := setup.Watchable{Domains: []string{"example.net", "wiki.lan"}}
	for i := range 40 {
		name := fmt.Sprintf("site-%d.example.org", i)
		found.Sites = append(found.Sites, setup.FoundSite{Label: name, Exclusions: []string{name}})
		found.Domains = append(found.Domains, fmt.Sprint(strings.Repeat("long.", 20), i, ".example"))
		found.Devices = append(found.Devices, setup.DeviceNote{Entry: fmt.Sprint("dns://10.20.0.", i+1), Note: "\x1b[2J\n"})
	}
	o := newOffer(&profiles.Profile{ProbeDomains: []string{"lan"}, ProbeResolve: "example.net"}, found)
	s := &page{Terminal: show.Terminal{Width: 80}}
	s.offer(o)
	domains, devices := o.entries(offeredDomain), o.entries(offeredDevice)
	assertContainsAll(t, s.String(), append(append(domains, devices...), "  40  site-39.example.org\n", "36 more", "32 more")...)
	if len(domains) != 4 || len(devices) != 8 || len(o.entries(offeredResolving)) > 0 || strings.Contains(s.String(), "\x1b") {
		t.Errorf("a yes covers %q and %q of:\n%s", domains, devices, s.String())
	}
	if o.toggle("1 3-2") || o.toggle("1-99999999999") || !o.toggle("2-3,3") || fmt.Sprint(o.entries(offeredSite)) != "[site-1.example.org site-2.example.org]" {
		t.Errorf("left out: %q", o.entries(offeredSite))
	}
}
