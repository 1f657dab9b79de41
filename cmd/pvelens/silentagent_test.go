package main

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

// An agentLab runs each command as a new process would, against a VM whose agent can fall silent.
type agentLab struct {
	*installation
	scenario fixtures.Scenario
	isSilent bool
	bootedAt time.Time
}

func withAgentLab(t *testing.T, story func(*testing.T, *agentLab)) {
	t.Parallel()
	scenario := scenarios.Variant(t, dockerInAVM, map[string]string{"birch/guest-processes.absent": ""}) // so that .rrd gives the uptime
	synctest.Test(t, func(t *testing.T) {
		story(t, &agentLab{installation: newInstallation(t, oneProfile), scenario: scenario, bootedAt: time.Now()})
	})
}

func (l *agentLab) command(args ...string) (out string, hasAsked bool) {
	var asked atomic.Bool
	isSilent, uptime := l.isSilent, time.Since(l.bootedAt)
	l.simulateWith(l.scenario, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if !c.Form().Effect.Has(allowlist.Agent) {
			a.Stdout = bytes.Replace(a.Stdout, []byte("/102:14370:"), fmt.Appendf(nil, "/102:%.0f:", uptime.Seconds()), 1)
			return a
		}
		asked.Store(true)
		if isSilent {
			return fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}
		}
		return a
	}})
	out, _ = l.try(args...) // the status reflects the findings
	return out, asked.Load()
}

// hourlyScans returns how many of them asked the agent.
func (l *agentLab) hourlyScans(scans int) (asking int) {
	for range scans {
		time.Sleep(time.Hour)
		if _, hasAsked := l.command("watch"); hasAsked {
			asking++
		}
	}
	return asking
}

func TestScansLeaveAnAbsentAgentAlone(t *testing.T) {
	testbed.NotQuick(t)
	withAgentLab(t, func(t *testing.T, l *agentLab) {
		l.isSilent = true
		if asking := l.hourlyScans(12); asking != 4 {
			t.Errorf("%d of 12 scans asked the agent, want 4", asking)
		}
		if out, hasAsked := l.command("status", "--json"); hasAsked || !strings.Contains(out, "last asked at") {
			t.Errorf("status asked: %t; got %s", hasAsked, out)
		}
		l.bootedAt = time.Now()
		if asking := l.hourlyScans(4); asking != 3 {
			t.Errorf("after a new start, %d of 4 scans asked the agent, want 3", asking)
		}
		l.isSilent = false
		l.command("why", "102")
		if asking := l.hourlyScans(2); asking != 2 {
			t.Errorf("after why, %d of 2 scans asked the new agent", asking)
		}
	})
}

func TestAStoppedAgentStaysReportedUntilItsRepair(t *testing.T) {
	testbed.NotQuick(t)
	withAgentLab(t, func(t *testing.T, l *agentLab) {
		const stopped = "has stopped responding"
		l.hourlyScans(1)
		l.isSilent = true
		if asking := l.hourlyScans(11); asking != 6 {
			t.Errorf("%d of 11 scans asked the agent, want 6", asking)
		}
		if out, hasAsked := l.command("watch", "--json"); hasAsked || !strings.Contains(out, stopped) {
			t.Errorf("watch asked: %t; got %s", hasAsked, out)
		}
		l.isSilent = false
		if out, hasAsked := l.command("status", "--json"); !hasAsked || strings.Contains(out, stopped) {
			t.Errorf("after the repair, status asked: %t; got %s", hasAsked, out)
		}
	})
}

func TestLogsMarkTheErrorsThatPvelensCauses(t *testing.T) {
	t.Parallel()
	const message = "VM 102 qga command 'guest-ping' failed - got timeout"
	for program, isOwn := range map[string]bool{"qm": true, "pvesh": true, "pvescheduler": false} {
		in := newInstallation(t, oneProfile).simulate(scenarios.Variant(t, dockerInAVM, map[string]string{
			"logs":                            "",
			"birch/root/evidence/journal.txt": "2026-11-29T15:50:00+00:00 birch " + program + "[9]: " + message + "\n",
		}))
		screen, result := in.run("logs", "birch"), in.run("logs", "birch", "--json")
		if !strings.Contains(screen, message) || strings.Contains(screen, "caused by pvelens") != isOwn {
			t.Errorf("%s:\n%s", program, screen)
		}
		if strings.Contains(result, "may_be_caused_by_pvelens") != isOwn || strings.Contains(result, `"error"`) == isOwn {
			t.Errorf("%s: %s", program, result)
		}
	}
}

func TestGuestsAsksAnAgentOnlyForAnUnknownAddress(t *testing.T) {
	withAgentLab(t, func(t *testing.T, l *agentLab) {
		const address = "192.168.7.102"
		l.scenario = scenarios.Variant(t, dockerInAVM, map[string]string{
			"birch/guest-processes.absent": "",
			"birch/neighbours.out":         "[]\n",
			"birch/qemu-interfaces+birch+102.out": `{"result":[{"name":"eth0","ip-addresses":` +
				`[{"ip-address":"` + address + `","ip-address-type":"ipv4","prefix":24}]}]}` + "\n",
		})
		expect := func(line string, asks, showsAddress bool) {
			t.Helper()
			if out, hasAsked := l.command(strings.Fields(line)...); hasAsked != asks || strings.Contains(out, address) != showsAddress {
				t.Errorf("%s asked: %t; got\n%s", line, hasAsked, out)
			}
		}
		time.Sleep(time.Hour)
		for _, line := range []string{"top", "lxc", "list-guests", "guests --columns name", "guests --type lxc", "guests --state stopped"} {
			expect(line, false, false)
		}
		l.isSilent = true
		expect("guests", true, false)
		l.isSilent = false
		expect("guests", false, false)
		for _, line := range []string{"guests", "guests --json", "vms", "guests --address " + address, "list-guests --fields vmid,addresses"} {
			time.Sleep(5 * time.Minute)
			l.installation = newInstallation(t, oneProfile)
			expect(line, true, true)
			expect(line, false, true)
		}
	})
}
