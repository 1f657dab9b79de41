package monitor

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/why"
)

// An application is the wiki of a [harness.VMHomelab], with the image of some program.
type application struct {
	*monitored
	lab *harness.VMHomelab
}

// wikiResponses is a probe script for the wiki's front page, and for Gitea's health path.
func wikiResponses(root, health string) string {
	return "* wiki.example.org/api/healthz " + health + "\n* wiki.example.org " + root + "\n* * 200\n"
}

func withApplication(t *testing.T, image, script string, story func(application)) {
	lab := harness.NewVMHomelab(1)
	lab.Wiki().Image, lab.Entries["probes"], lab.Entries["baseline"] = image, script, ""
	lab.Containers[2].Image = "postgres:17"
	withMonitorOf(t, func(m *monitored) fixtures.Scenario { return lab.Scenario(m.t) }, func(m *monitored) { story(application{m, lab}) })
}

func withGitea(t *testing.T, story func(application)) {
	withApplication(t, "gitea/gitea:1", wikiResponses("200", "200"), story)
}

func (a application) responds(root, health string) {
	a.lab.Entries["probes"] = wikiResponses(root, health)
}

func (a application) session() *session.Env {
	return &session.Env{Open: func(string) (*session.Backend, error) { return a.backend, nil }}
}

func (a application) expectRow(shown uptime.State, by uptime.Method) timeline.Site {
	a.t.Helper()
	board, err := sitelog.Read(a.dir)
	if err != nil {
		a.t.Fatal(err)
	}
	row := model.Find(board.Sites, func(s timeline.Site) bool { return s.URL == harness.WikiURL })
	if row.Shown() != shown || row.WatchedBy != by {
		a.t.Errorf("the wiki is %s and watched by %s, want %s and %s", row.Shown(), row.WatchedBy, shown, by)
	}
	return *row
}

// expectPaths compares those that the wiki was asked for since the model was last applied.
func (a application) expectPaths(want ...string) {
	a.t.Helper()
	asked := map[string]bool{}
	for _, line := range collecttest.AuditLines(a.t, a.env) {
		if line.Form == "probe-get" && line.Values["name"] == "wiki.example.org" {
			asked["/"+strings.TrimPrefix(line.Values["path"], "/")] = true
		}
	}
	if got := slices.Sorted(maps.Keys(asked)); !slices.Equal(got, want) {
		a.t.Errorf("asked for %q, want %q", got, want)
	}
}

func TestAFailingHealthPathIsOneOutage(t *testing.T) {
	for response, predicate := range map[string]string{"424": "returns 424", "timed_out": "times out"} {
		withGitea(t, func(a application) {
			a.expectRow(uptime.Up, uptime.ByHealthPath)
			a.responds("200", response)
			a.lab.Containers[2].Crashed, a.lab.Containers[2].Inspected = true, map[string]any{"finished": show.At(a.backend.Now().Unix())}
			a.expectAfter(time.Minute, "^wiki.example.org "+predicate+" at /api/healthz.*because.*wiki-db")
			a.expectAfter(19 * time.Minute)
			a.expectRow(uptime.Down, uptime.ByHealthPath)
			a.responds("200", "200")
			a.lab.Containers[2].Crashed = false
			a.expectAfter(time.Minute, `^wiki.example.org is back after 20 min\.$`)
		})
	}
}

func TestAFrontPageThatFailsBesideItsHealthPathIsAnOutage(t *testing.T) {
	withGitea(t, func(a application) {
		a.responds("500", "200")
		a.expectAfter(6*time.Minute, "^wiki.example.org returns 500")
		a.responds("200", "424")
		a.expectAfter(10 * time.Minute)
		a.responds("200", "200")
		a.expectAfter(time.Minute, "^wiki.example.org is back")
	})
}

func TestAnUpdateThatRemovesAHealthPathIsNoOutage(t *testing.T) {
	for _, response := range []string{"404", "401", "302 within", "200 page"} {
		withGitea(t, func(a application) {
			a.responds("200", response)
			a.expectAfter(7 * time.Minute)
			if row := a.expectRow(uptime.Up, uptime.ByFrontPage); !strings.Contains(row.Advice, "/api/healthz returns") {
				t.Errorf("%s: the advice is %q", response, row.Advice)
			}
			a.expectPast(harness.WikiURL, "up [^\n]*")
		})
	}
}

func TestAHealthPathOutlastsTheLossOfItsRoute(t *testing.T) {
	withGitea(t, func(a application) {
		a.responds("404", "404")
		a.expectAfter(30 * time.Second)
		a.responds("200", "424")
		a.expectAfter(time.Minute, "^wiki.example.org returns 424")
	})
}

func TestAHealthPathCountsOnlyAfterItHasSucceeded(t *testing.T) {
	withApplication(t, "gitea/gitea:1", wikiResponses("200", "500"), func(a application) {
		a.expectRow(uptime.Up, uptime.ByFrontPage)
		a.responds("200", "200")
		a.expectAfter(12 * time.Minute)
		a.expectRow(uptime.Up, uptime.ByHealthPath)
	})
}

func TestAHealthySiteGetsOneRequestInEachRound(t *testing.T) {
	withGitea(t, func(a application) {
		for _, path := range append(slices.Repeat([]string{"/api/healthz"}, 9), "/", "/api/healthz") {
			a.expectAfter(30 * time.Second)
			a.expectPaths(path)
		}
	})
}

func TestAFrontPageThatStoresSessionsIsLeftAlone(t *testing.T) {
	withApplication(t, "miniflux/miniflux:2", "* wiki.example.org/healthcheck 200\n* * 200\n", func(a application) {
		a.expectAfter(time.Hour)
		a.expectPaths("/healthcheck")
	})
}

func TestTheOwnerSetsAHealthPathOrTurnsItOff(t *testing.T) {
	script := "* wiki.example.org/ready 200 page\n* wiki.example.org/raedy 404\n" + wikiResponses("404", "200")
	withApplication(t, "gitea/gitea:1", script, func(a application) {
		for _, step := range []struct{ entry, asked, warning string }{
			{"wiki.example.org -> /ready", "/ready", ""},
			{"wiki.example.org -> off", "/", ""},
			{"wiki.example.org -> /raedy", "/", "wiki.example.org: its health path /raedy returns 404"},
			{"wki.example.org -> /ready", "/api/healthz", "wki.example.org matches no site"},
		} {
			a.with(func() {
				a.reloaded = func(p *profiles.Profile) error { p.ProbePaths = []string{step.entry}; return nil }
			})
			a.expectAfter(time.Minute)
			a.expectAfter(time.Minute)
			a.expectPaths(step.asked)
			doctor, err := setup.Diagnose(a.t.Context(), a.session(), "", false)
			if err != nil {
				a.t.Fatal(err)
			}
			warning := model.ValueOr(model.Find(doctor.Settings, func(s model.Step) bool { return s.Name == "probe_paths" }), model.Step{}).Message
			if !strings.HasPrefix(warning, step.warning) || (warning == "") != (step.warning == "") {
				t.Errorf("%s: doctor says %q", step.entry, warning)
			}
			if text := fmt.Sprint(doctor.Tables()); strings.Count(text, "/raedy returns") > 1 {
				t.Errorf("doctor repeats itself: %s", text)
			}
		}
	})
}

var failingHealthCheck = map[string]any{"health": map[string]any{"status": "unhealthy", "streak": 9}}

func TestASiteThatAnswersWithoutItsBackendIsDegraded(t *testing.T) {
	for cause, fail := range map[string]func(*harness.VMHomelab, bool){
		"its database, wiki-db in VM 102": func(lab *harness.VMHomelab, fails bool) { lab.Containers[2].Crashed = fails },
		"container wiki in VM 102": func(lab *harness.VMHomelab, fails bool) {
			if lab.Wiki().Inspected = nil; fails {
				lab.Wiki().Inspected = failingHealthCheck
			}
		},
	} {
		withApplication(t, "wiki:1", "* * 200\n", func(a application) {
			fail(a.lab, true)
			a.expectAfter(time.Hour, "^[^\n]*wiki.example.org is degraded: container [^\n]*(\nNext: [^\n]*)?$")
			if row := a.expectRow(uptime.ShownDegraded, uptime.ByFrontPage); row.State != uptime.Up {
				t.Errorf("its state is %s", row.State)
			}
			fail(a.lab, false)
			a.expectAfter(11*time.Minute, "^Resolved: [^\n]*wiki.example.org[^\n]*$")
			a.expectPast(harness.WikiURL, "up .*\ndown .* wiki.example.org answers, but "+cause+".*\nup .*")
		})
	}
}

func TestAHealthCheckThatNeverPassedDegradesNothing(t *testing.T) {
	lab := harness.NewVMHomelab(1)
	lab.Wiki().Inspected = failingHealthCheck
	withMonitorOf(t, func(m *monitored) fixtures.Scenario { return lab.Scenario(m.t) }, func(m *monitored) {
		application{m, lab}.expectRow(uptime.Up, uptime.ByFrontPage)
	})
}

func TestARejectedCertificateIsNoUptime(t *testing.T) {
	withGitea(t, func(a application) {
		a.responds("200 misnamed", "200 misnamed")
		a.expectAfter(10*time.Minute, "serves a certificate that no longer fits")
		a.expectRow(uptime.ShownDegraded, uptime.ByHealthPath)
		a.responds("200", "200")
		a.expectAfter(time.Minute, "(?i)resolved")
		a.expectPast(harness.WikiURL, "up .*\ndown 10m0s .*its certificate no longer fits the name.\nup .*")
	})
}

func TestASiteThatStaysSlowIsAWarning(t *testing.T) {
	withGitea(t, func(a application) {
		for _, harmless := range []struct {
			response string
			lasts    time.Duration
		}{{"200", 30 * time.Minute}, {"200 ms=2500", 9 * time.Minute}, {"200 ms=400", 12 * time.Minute}} {
			a.responds("200", harmless.response)
			a.expectAfter(harmless.lasts)
		}
		a.responds("200", "200 ms=2500")
		a.expectAfter(12*time.Minute, `wiki.example.org is slow: it takes 2.5 s to respond instead of \d+ ms`)
		a.expectAfter(time.Hour)
		a.expectRow(uptime.ShownSlow, uptime.ByHealthPath)
		if got := harness.MustCall[*why.DiagnosisReport](a.t, a.session(), "why", harness.SubjectArgs(harness.WikiURL)).Conclusion; !strings.Contains(fmt.Sprint(got.Sentence, got.Evidence), "is slow") {
			t.Errorf("why says %q", got.Sentence)
		}
		a.responds("200", "200")
		a.expectAfter(3*time.Minute, "^Resolved: .*wiki.example.org is slow")
		a.expectPast(harness.WikiURL, "up [^\n]*")
	})
}

func TestASiteMayBeSlowDuringABackup(t *testing.T) {
	const tasks = "birch/root/var/log/pve/tasks/active"
	withGitea(t, func(a application) {
		a.expectAfter(5 * time.Minute)
		a.lab.Entries[tasks] = fmt.Sprintf("UPID:birch:00001234:00ABCDEF:%08X:vzdump:104:root@pam: 0\n", a.backend.Now().Unix())
		a.responds("200", "200 ms=2500")
		a.expectAfter(25 * time.Minute)
		delete(a.lab.Entries, tasks)
		a.expectAfter(12*time.Minute, "wiki.example.org is slow")
	})
}

func TestAHealthPathThatComesBackFailingIsAnOutage(t *testing.T) {
	withGitea(t, func(a application) {
		a.responds("200", "404")
		a.expectAfter(time.Minute)
		a.responds("200", "503")
		a.expectAfter(2*time.Minute, "^wiki.example.org returns 503 at /api/healthz")
		a.responds("200", "200")
		a.expectAfter(time.Minute, "^wiki.example.org is back")
	})
}
