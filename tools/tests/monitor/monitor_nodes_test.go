package monitor

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/why"
)

const (
	cedarIsOffline = `^\[cedar is offline\] .*Down since [^\n]*notes.example.org.*Guests on cedar: CT 104 \(films\)\..*lose quorum.*\nNext: Check its power`
	cedarIsBack    = `^\[cedar is back\] .*notes.example.org.* back after`
)

// withCluster also checks that the standing finding has kept its date.
func withCluster(t *testing.T, listed []string, story func(*monitored, *clusterModel)) {
	t.Parallel()
	c := &clusterModel{listed: listed}
	withMonitorOf(t, c.scenario, func(m *monitored) {
		m.with(func() { m.hearsOfNodes = true })
		m.spoil = withTimeouts
		since := m.standingSince()
		if story(m, c); m.standingSince() != since {
			t.Errorf("the finding of %s is dated %s", since, m.standingSince())
		}
	})
}

func (m *monitored) standingSince() string {
	m.t.Helper()
	f := model.Find(history.Folder(m.dir).Last().Findings, func(f history.Finding) bool { return f.Code == standingCode })
	if f == nil {
		m.t.Fatal("the standing finding is gone")
	}
	return f.Since
}

func TestALostNodeIsOneMessageAndSoIsItsReturn(t *testing.T) {
	withCluster(t, clusterNodes, func(m *monitored, c *clusterModel) {
		m.deadNodes["cedar"], c.unnoticed = true, true
		m.expectAfter(38 * time.Second) // its first diagnosis still finds it online
		c.unnoticed = false
		m.expectAfter(30*time.Second, strings.Replace(cedarIsOffline, "org", "org and Proxmox UI on cedar", 1))
		m.await(70 * time.Minute)
		m.expectPast(notesSite, "up .*\ndown .* because cedar is offline.")
		clear(m.deadNodes)
		m.responses[notesSite] = "502" // until its guest has started
		m.expectAfter(80 * time.Second)
		clear(m.responses)
		m.expectAfter(5*time.Minute, cedarIsBack)
	})
}

func TestAGuestThatHadJustStartedIsLostWithItsNode(t *testing.T) {
	testbed.NotQuick(t)
	withCluster(t, clusterNodes, func(m *monitored, _ *clusterModel) {
		m.began, m.responses[notesSite] = time.Now(), "502"
		m.edit = func(entries map[string]string) {
			entries[harness.EvidenceDir+"guest-104-services.txt"] = "address 10.20.0.104\nbooted 1s\n"
		}
		m.expectAfter(88 * time.Second) // its start excuses it
		m.deadNodes["cedar"] = true
		m.expectAfter(5*time.Minute, strings.Replace(cedarIsOffline, "org", "org.*Proxmox UI on cedar", 1))
	})
}

func TestWhyRepeatsTheMonitorForASiteThatItCannotAsk(t *testing.T) {
	withCluster(t, clusterNodes, func(m *monitored, c *clusterModel) {
		m.scenario = func(m *monitored) fixtures.Scenario {
			sc := c.scenario(m)
			sc.Machines[0].Source = deadMachine{} // only its SSH
			return sc
		}
		m.await(10 * time.Second)
		otherProcess := harness.WithHistoryAt(m.t, m.scenario(m), m.dir, -time.Since(m.began))
		r := harness.MustCall[*why.DiagnosisReport](m.t, otherProcess, "why", harness.SubjectArgs(harness.NotesURL))
		if !strings.HasPrefix(r.Conclusion.Sentence, "The monitor shows notes.example.org as up.") {
			t.Error(r.Conclusion.Sentence)
		}
	})
}

func TestAnOutageInAClusterWaitsLittleForSSH(t *testing.T) {
	withCluster(t, []string{"birch"}, func(m *monitored, _ *clusterModel) {
		m.spoil = func(context.Context, allowlist.Command, fixtures.Answer) fixtures.Answer {
			time.Sleep(55 * time.Second)
			return fixtures.Answer{Lost: noAnswer}
		}
		m.responses[notesSite] = "502"
		m.expectAfter(75*time.Second, `^\[notes.example.org is down\] `)
	})
}

func TestANodeThatStaysOffAfterAPowerCutIsNotBack(t *testing.T) {
	withCluster(t, clusterNodes[:2], func(m *monitored, _ *clusterModel) {
		m.deadNodes["birch"], m.deadNodes["cedar"] = true, true
		m.expectAfter(3*time.Minute, `^\[birch and cedar do not answer\] `)
		delete(m.deadNodes, "birch")
		m.expectAfter(4*time.Minute, `^\[cedar is offline \(\+1 more\)\] .*\nbirch is back`)
		clear(m.deadNodes)
		m.expectAfter(3*time.Minute, cedarIsBack)
	})
}

func TestLostNodesOutsideTheProfile(t *testing.T) {
	withCluster(t, []string{"birch"}, func(m *monitored, _ *clusterModel) {
		m.deadNodes["cedar"] = true
		m.expectAfter(3*time.Minute, cedarIsOffline)
		clear(m.deadNodes)
		m.expectAfter(2*time.Minute, cedarIsBack)
		m.deadNodes["elm"] = true
		m.expectAfter(3*time.Minute, `^\[elm is offline\] `)
		clear(m.deadNodes)
		m.expectAfter(2*time.Minute, `^\[elm is back\] elm is back.$`)
	})
}

func TestASecondLostNodeCostsQuorum(t *testing.T) {
	withCluster(t, clusterNodes, func(m *monitored, _ *clusterModel) {
		m.deadNodes["cedar"] = true
		m.expectAfter(3*time.Minute, cedarIsOffline)
		m.deadNodes["elm"] = true
		m.expectAfter(3*time.Minute, `^\[elm is offline, and quorum is lost\] .*Proxmox UI on elm.*\nNext: Bring the missing nodes back`)
		clear(m.deadNodes)
		m.expectAfter(4*time.Minute, `^\[cedar and elm are back, and quorum is restored\] `)
	})
}

func TestASiteThatMovesAwayIsBackBeforeItsNode(t *testing.T) {
	withCluster(t, []string{"birch"}, func(m *monitored, c *clusterModel) {
		m.deadNodes["cedar"] = true
		m.expectAfter(3*time.Minute, cedarIsOffline)
		c.hasMoved = true
		m.expectAfter(time.Minute, `^\[Resolved: notes.example.org\] [^\n]*$`)
		clear(m.deadNodes)
		m.expectAfter(3*time.Minute, `^\[cedar is back\] `)
		c.hasMoved = false // to where its standing finding cannot be read
		m.expectAfter(10 * time.Minute)
	})
}

func TestANodeIsBackWithoutASiteThatStaysDown(t *testing.T) {
	withCluster(t, clusterNodes[:2], func(m *monitored, _ *clusterModel) {
		m.deadNodes["cedar"] = true
		m.expectAfter(2*time.Minute, cedarIsOffline)
		clear(m.deadNodes)
		m.responses[notesSite] = "500"
		m.expectAfter(4*time.Minute, `cedar is back\.\n.*Not back yet: notes.example.org`)
		m.expectPast(notesSite, "up .*\ndown .* returns 500.*")
	})
}

func TestStatusCountsTheSitesOfALostNodeAsItsAlertDoes(t *testing.T) {
	withCluster(t, clusterNodes[:2], func(m *monitored, _ *clusterModel) {
		m.deadNodes["birch"] = true // which has the proxies
		m.expectAfter(3*time.Minute, `^\[birch is offline\] .*Guests on birch: CT 101`)
		result, err := status.StatusTool.Call(m.t.Context(), m.ownerEnv(), nil)
		if err != nil {
			m.t.Fatal(err)
		}
		status := result.(*judge.Status)
		want := judge.Remark{About: judge.AboutSites, Text: fmt.Sprintf("1 up, %d down", len(history.Folder(m.dir).Last().SiteAlerts().Open))}
		if !slices.Contains(status.Fine, want) {
			t.Errorf("got %v, want %v", status.Fine, want)
		}
		clear(m.deadNodes)
		m.expectAfter(3*time.Minute, `^\[birch is back\] `)
	})
}

func TestASingleWatchSendsALostNodeOnce(t *testing.T) {
	testbed.Slow(t)
	withCluster(t, clusterNodes[:2], func(m *monitored, _ *clusterModel) {
		m.stop()
		m.deadNodes["cedar"] = true
		m.watchOnce(strings.Replace(cedarIsOffline, "lose", "Proxmox UI on cedar.*lose", 1))
		m.await(5 * time.Minute)
		m.watchOnce()
		clear(m.deadNodes)
		m.watchOnce(cedarIsBack)
		m.deadNodes["birch"] = true
		m.watchOnce(`^\[birch is offline\] .*Guests on birch: CT 101.*need birch: buy.example.org`)
		m.watchOnce()
		clear(m.deadNodes)
		m.watchOnce(`^\[birch is back\] `)
	})
}

func TestALoneNodeThatDiesIsNamedWithItsGuestsAndSites(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.with(func() { m.hearsOfNodes = true })
		m.spoil, m.edit = withoutAnswers, answering("* * unreachable")
		m.expectAfter(4*time.Minute, `^\[birch does not answer\] .*Down since .*buy.example.org.*Guests on birch: CT 101 \(proxy\), VM 102`)
		m.spoil, m.edit = nil, nil
		m.expectAfter(3*time.Minute, `^\[birch is back\] .*are back after`)
		m.stop()
		m.spoil = withoutAnswers
		m.watchOnce(`^\[No SSH connection to birch\] .*Guests on birch: CT 101.*Sites that need birch: .*buy.example.org`)
	})
}
