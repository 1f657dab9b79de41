package monitor

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// These tests are about what could keep an outage from being sent.

func hanging(ctx context.Context, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
	<-ctx.Done()
	return a
}

func TestTheAlertAndItsEndLeaveWithTheirProbesWhileSSHHangs(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.spoil, m.responses[notesSite] = hanging, "502"
		m.expectAfter(58 * time.Second)
		m.await(time.Second, "^notes.example.org returns 502")
		clear(m.responses)
		m.expectAfter(30*time.Second, "^notes.example.org is back after 1 min")
	})
}

func TestEveryTransitionIsSentWithoutSSH(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"] = partRemoved
		m.expectAfter(3*time.Minute, "^buy.example.org .*its stack shop was removed")
		m.spoil, m.containers["shop"] = withoutSSH, partRuns
		m.expectAfter(time.Minute, "^buy.example.org is back", "unreachable over SSH")
		m.responses[shopSite] = "500"
		m.expectAfter(time.Minute, `^buy.example.org returns 500\. `)
		m.expectPast(shopSite, "up .*\ndown .*taken down.\nup 1m0s \ndown .* returns 500.")
	})
}

func withNAS(p *profiles.Profile) error {
	p.Devices = []profiles.Device{{Name: "nas", Protocol: profiles.DeviceTCP, Address: netip.MustParseAddrPort("10.20.0.50:2049")}}
	return nil
}

func nasRefuses(entries map[string]string) {
	entries["probes"] = "10.20.0.50:2049 * refused\n" + entries["probes"]
}

func TestARestartWithoutSSHWatchesTheDevicesAndNamesTheRest(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.with(func() { m.reloaded = withNAS })
		m.expectAfter(time.Minute)
		m.stop()
		m.spoil = withoutSSH
		m.apply()
		m.start()
		m.expectAfter(2*time.Minute, "unreachable over SSH", "notes.example.org.* can no longer be checked: addresses cannot be verified")
		m.edit = nasRefuses
		m.expectAfter(3*time.Hour, "^nas:2049 refuses connections")
	})
}

func TestASingleWatchAsksTheDevicesWithoutSSH(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.with(func() { m.reloaded = withNAS })
		m.expectAfter(time.Minute)
		m.stop()
		m.spoil, m.edit = withoutSSH, nasRefuses
		m.watchOnce("^nas:2049 refuses connections.*unreachable over SSH")
		m.edit = nil
		m.watchOnce("^nas:2049 is back")
	})
}

func (m *monitored) watchOnce(patterns ...string) {
	m.t.Helper()
	m.apply()
	env := m.ownerEnv()
	if err := (tools.Watcher{Env: env, Alerts: m}).Once(m.t.Context()); err != nil {
		m.t.Fatal(err)
	}
	m.await(time.Second, patterns...)
}

func TestAnEditWithoutSSHStopsTheProbesOnlyIfItMayLimitThem(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.with(func() { m.reloaded = withNAS })
		m.spoil = withoutSSH
		m.expectAfter(3*time.Minute, "unreachable over SSH")
		m.responses[notesSite] = "502"
		m.expectAfter(time.Minute, "^notes.example.org returns 502")
		m.with(func() {
			m.reloaded = func(p *profiles.Profile) error { p.ProbeExclude = []string{"103"}; return nil }
		})
		m.expectAfter(3*time.Minute, "buy.example.org.* can no longer be checked")
	})
}

func TestAskingAboutARefusalBlindsNoOtherSite(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.edit = scripted(overVPN)
		m.responses[nasSite] = "403"
		m.expectAfter(time.Minute, "^nas.example.org return.* 403")
		env := m.ownerEnv()
		harness.MustCall[*judge.Status](m.t, env, "status", `{}`)
		if why := harness.MustCall[*why.DiagnosisReport](m.t, env, "why", harness.SubjectArgs("nas.example.org")); !strings.Contains(why.Headline(), "403") {
			t.Errorf("why does not state the refusal: %s", why.Headline())
		}
		m.responses[shopSite] = "502"
		m.expectAfter(time.Minute, "^buy.example.org returns 502")
	})
}

func TestARefusalIsTriedAgainAndBlindsNoOtherSite(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.edit = scripted(overVPN)
		m.responses[nasSite] = "403"
		m.expectAfter(30 * time.Second)
		clear(m.responses)
		m.expectAfter(11 * time.Minute)
		m.responses[nasSite] = "403"
		m.expectAfter(time.Minute, "^nas.example.org return.* 403")
		m.responses = map[modelSite]string{shopSite: "502"}
		m.expectAfter(time.Minute, "^buy.example.org returns 502")
		m.expectAfter(10*time.Minute, "^nas.example.org is back")
	})
}

func TestEveryOutageOfABusyProxyIsAnnounced(t *testing.T) {
	testbed.Slow(t)
	const sites = 500
	var servers, failing string
	for i := range sites {
		servers += nginxServer(fmt.Sprintf("a%d.example.org", i), "10.20.0.9")
	}
	withMonitorOf(t, func(m *monitored) fixtures.Scenario {
		return m.variant("probes-healthy", map[string]string{"baseline": "", nginxSites: servers, "probes": failing + "* * 200 takes=200ms\n"})
	}, func(m *monitored) {
		sent := func(what string) (keys []string) {
			m.apply()
			time.Sleep(90 * time.Second)
			m.with(func() {
				for _, p := range m.pieces {
					keys = show.AppendOnce(keys, show.Either(p.What == what, p.Key, p.Sentence()))
				}
				m.pieces = nil
			})
			return slices.Sorted(slices.Values(keys))
		}
		var want []string
		for i := 100; i < sites; i += 40 {
			want, failing = append(want, fmt.Sprintf("https://a%d.example.org", i)), failing+fmt.Sprintf("* a%d.example.org 502 takes=200ms\n", i)
		}
		if got := sent(history.New); !slices.Equal(got, want) {
			t.Errorf("announced %q", got)
		}
		if failing = ""; !slices.Equal(sent(history.Resolved), want) {
			t.Errorf("the recoveries differ: %q", m.inbox)
		}
	})
}

func TestAPauseThatBeginsDuringAScanEndsOnTime(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.spoil, m.containers["shop"] = atNodeSpeed, partCrashed
		m.expectAfter(31 * time.Second)
		m.pause("buy.example.org", time.Minute)
		m.await(59 * time.Second)
		m.await(time.Second, "^buy.example.org .*because")
	})
}

func TestDamageToAllFilesHidesNoOutage(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.responses[notesSite] = "502"
		m.expectAfter(time.Minute, "^notes.example.org ")
		m.stop()
		err := filepath.WalkDir(m.dir, func(path string, entry os.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			return os.Truncate(path, 0)
		})
		if err != nil {
			t.Fatal(err)
		}
		m.start()
		m.expectAfter(time.Minute, "records of what used to work were damaged", "^notes.example.org returns 502")
	})
}

func TestASiteThatStaysDownGetsADailyReminder(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"] = partCrashed
		m.expectAfter(3*time.Minute, "^buy.example.org ")
		skip := func(d time.Duration) { m.with(func() { m.began = m.began.Add(-d) }) }
		m.stop()
		skip(23*time.Hour + 50*time.Minute)
		m.start()
		m.expectAfter(5 * time.Minute)
		m.expectAfter(20*time.Minute, `^buy.example.org is still down after 1 day\. Last known cause: .*shop`)
		m.stop()
		skip(24 * time.Hour)
		m.watchOnce("^buy.example.org is still down after 2 days")
		m.watchOnce()
		skip(24 * time.Hour)
		m.pause("buy.example.org", time.Hour)
		m.watchOnce()
		skip(24 * time.Hour)
		m.backend.Profile.NoReminders = true
		m.watchOnce()
	})
}

func TestARecurringPauseCoversANightlyScript(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		from, path := m.backend.Now().Local().Add(5*time.Minute), filepath.Join(t.TempDir(), "profiles.toml")
		text := fmt.Sprintf("[profiles.a]\nnodes = ['a']\npauses = ['103 -> %s-%s']", from.Format("15:04"), from.Add(20*time.Minute).Format("15:04"))
		unwritten := os.WriteFile(path, []byte(text), 0o600)
		config, err := profiles.Load(path)
		if err != nil {
			t.Fatal(unwritten, err)
		}
		m.with(func() {
			m.reloaded = func(p *profiles.Profile) error { p.Pauses = config.Profiles["a"].Pauses; return nil }
		})
		m.expectAfter(5 * time.Minute)
		m.containers["shop"], m.containers["jobs"] = partStoppedByOwner, partStoppedByOwner
		m.expectAfter(15 * time.Minute)
		delete(m.containers, "jobs")
		m.expectAfter(4 * time.Minute)
		m.expectAfter(2*time.Minute, "^buy.example.org [^\n]*shop[^\n]*\nNext: [^\n]*$")
	})
}

func TestAnOutageThatCouldNotBeSavedSurvivesAKill(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		saved := t.TempDir()
		err := os.CopyFS(saved, os.DirFS(m.dir))
		m.responses[notesSite] = "502"
		m.expectAfter(3*time.Minute, "^notes.example.org ")
		m.stop()
		sent := history.Folder(m.dir).Last()
		if err := errors.Join(err, os.RemoveAll(m.dir), os.CopyFS(m.dir, os.DirFS(saved)), history.Folder(m.dir).KeepUnsaved(sent)); err != nil {
			t.Fatal(err)
		}
		clear(m.responses)
		m.apply()
		m.start()
		m.await(time.Minute, `^notes.example.org is back after 3 min\.$`)
		m.expectPast(notesSite, "up .*\ndown 2m31s .*502.*\nup .*")
	})
}

func TestALateDeliveryGivesEachSiteItsOwnCause(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"], m.responses[notesSite] = partCrashed, "500"
		m.expectAfter(time.Minute, "notes.example.org returns 500")
		var body string
		err := history.Folder(m.dir).Retell("late", judge.Warning, func(news []history.Piece) error {
			body = notify.Compose(news, notify.Names).Body
			return nil
		})
		if err != nil || strings.Contains(body, "Also down") || !strings.Contains(body, "notes.example.org returns 500") {
			t.Errorf("%v: %s", err, body)
		}
	})
}

func TestSleepForgetsAFailureAndGivesTheNetworkTime(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.spoil, m.responses[notesSite] = hanging, "502"
		m.expectAfter(40 * time.Second)
		m.with(func() { m.slept = 8 * time.Hour })
		m.spoil = withoutSSH
		m.expectAfter(40 * time.Second)
		m.spoil, m.responses[notesSite] = nil, ""
		if m.expectAfter(time.Minute); m.scans != 2 {
			t.Errorf("%d scans", m.scans)
		}
	})
}

func TestStuckProbesStopTheHeartbeat(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		release := make(chan struct{})
		defer close(release)
		m.with(func() { m.stuckUntil, m.beats = release, 0 })
		if m.await(30 * time.Minute); m.beats != 0 {
			t.Errorf("%d beats", m.beats)
		}
	})
}

func TestAFlappingSiteCostsLittleAndDelaysNoOther(t *testing.T) {
	testbed.NotQuick(t)
	withMonitor(t, func(m *monitored) {
		const flaps = 30
		for i := range 2 * flaps {
			m.responses[nasSite] = show.If(i%2 == 0, "502")
			m.with(func() { m.backend.Probes = m.probes() })
			time.Sleep(90 * time.Second)
		}
		m.await(0, "^nas", "is back", "^nas", "is back", "until the site is steady")
		if reads := harness.CommandCounts(t, m.env)["processes"]; m.scans > flaps/2 || reads > 2*flaps {
			t.Errorf("%d scans, and %d lists of processes", m.scans, reads)
		}
		m.containers["shop"] = partCrashed
		m.expectAfter(time.Minute, "^buy.example.org .*because")
	})
}

// The remaining tests are about messages that would be false.

// startedNow makes a container of the model one that has just been replaced.
func (m *monitored) startedNow(name string) func(map[string]string) {
	const inspected = "birch/lxc-docker-inspect+103.out"
	_, line := dockerLines(name, partRuns)
	fresh := strings.ReplaceAll(line, "2026-11-29T14:00:00Z", show.At(m.backend.Now().Unix()))
	return func(entries map[string]string) {
		entries[inspected] = strings.Replace(entries[inspected], line, fresh, 1)
	}
}

func TestAnUpdateThatADiagnosisCatchesHalfwayIsNotBelieved(t *testing.T) {
	for response, want := range map[string][]string{"": nil, "502": {"^buy.example.org [^\n]*502[^\n]*\nNext: [^\n]*$"}} {
		withMonitor(t, func(m *monitored) {
			m.expectAfter(25 * time.Second)
			m.containers["shop"] = partRemoved
			m.expectAfter(10 * time.Second)
			m.containers["shop"], m.responses[shopSite], m.edit = partRuns, "502", m.startedNow("shop")
			m.expectAfter(45 * time.Second)
			m.responses[shopSite] = response
			m.expectAfter(5*time.Minute, want...)
			saysRemoved := func(p history.Piece) bool {
				return strings.Contains(p.Sentence(), "removed") || strings.Contains(p.Sentence(), "was removed")
			}
			if slices.ContainsFunc(m.pieces, saysRemoved) {
				t.Errorf("sent %v", m.pieces)
			}
		})
	}
}

func TestACauseThatNoLongerHoldsIsCorrectedOnce(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"] = partRemoved
		m.expectAfter(time.Minute, "^buy.example.org .*its stack shop was removed")
		m.containers["shop"] = partCrashed
		m.expectAfter(2*time.Hour, "^buy.example.org [^\n]*exited with code 1[^\n]*\nNext: [^\n]*$")
		m.expectPast(shopSite, "up .*\ndown .*exited with code 1.*")
	})
}

func TestAnOpenOutageIsNotSentAgainWithThatOfItsProxy(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"] = partCrashed
		m.expectAfter(3*time.Minute, "^buy.example.org ")
		m.proxyIsDown, m.pieces = true, nil
		m.spoil = atNodeSpeed
		m.expectAfter(3*time.Minute, "^[^\n]*because nginx[^\n]*\nNext: [^\n]*$")
		m.proxyIsDown = false
		m.expectAfter(10*time.Minute, "are back")
		if slices.ContainsFunc(m.pieces, func(p history.Piece) bool { return p.Key == string(shopSite) || p.Key == "shop" }) {
			t.Errorf("sent %q", show.Each(m.pieces, history.Piece.Sentence))
		}
	})
}

func TestAProxyThatFailsEverySiteProvesNothing(t *testing.T) {
	withMonitorOf(t, func(m *monitored) fixtures.Scenario {
		entries := m.entries(m.t)
		entries[nginxSites] += nginxServer("transmission.example.org", "10.20.0.9:9091") + nginxServer("unfinished.example.org", "10.20.0.9:81")
		entries["probes"] = "* unfinished.example.org 502\n* transmission.example.org 401\n" + entries["probes"]
		return m.variant("probes-healthy", entries)
	}, func(m *monitored) {
		about := func(proxyResponse, name string) string {
			m.edit = func(entries map[string]string) {
				entries["probes"] = show.If(proxyResponse != "", "10.20.0.101:443 * "+proxyResponse+"\n") + entries["probes"]
			}
			m.apply()
			time.Sleep(4 * time.Minute)
			var own []history.Piece
			m.with(func() { own = show.Only(m.pieces, func(p history.Piece) bool { return strings.Contains(p.Key, name) }) })
			return strings.Join(show.Each(own, func(p history.Piece) string { return p.What }), " ")
		}
		for _, step := range []struct{ response, name, want string }{
			{"refused", "transmission", "new"}, {"404", "transmission", "new"}, {"", "transmission", "new resolved"}, {"", "unfinished", ""},
		} {
			if got := about(step.response, step.name); got != step.want {
				t.Errorf("%+v: got %q", step, got)
			}
		}
		if all := strings.Join(m.inbox, "\n"); !strings.Contains(all, "transmission.example.org is reachable again") {
			t.Errorf("a handshake is taken for more:\n%s", all)
		}
	})
}

func TestAContainerThatLostItsNetworkIsDownUntilItsRepair(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		const inspected = "birch/lxc-docker-inspect+103.out"
		_, line := dockerLines("jobs", partRuns)
		behindVPN := func(entries map[string]string) {
			shared := strings.Replace(line, `"network_mode":"web"`, `"network_mode":"container:`+modelContainerID("shop")+`"`, 1)
			entries[inspected], entries["probes"] = strings.Replace(entries[inspected], line, shared, 1), "* jobs.example.org 302\n"+entries["probes"]
		}
		m.edit = behindVPN
		m.expectAfter(time.Hour)
		restartVPN := m.startedNow("shop")
		m.edit = func(entries map[string]string) { behindVPN(entries); restartVPN(entries) }
		m.expectAfter(2*time.Hour, "^jobs.example.org is down.*lost its network")
		m.expectPast(jobsSite, "up .*\ndown .*lost its network.*")
	})
}
