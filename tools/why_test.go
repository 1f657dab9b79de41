package tools

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/internal/trace"
)

func whyOf(subject string) string { return fmt.Sprintf(`{"subject":%q}`, subject) }

func TestWhyMentionsNamesakes(t *testing.T) {
	env := asktest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	report := answer[*DiagnosisReport](t, env, "why", whyOf("jellyfin"))
	if report.Subject != "guest/103" || len(report.OtherMatches) != 1 || !strings.HasSuffix(report.OtherMatches[0], "110/jellyfin") {
		t.Fatalf("got %s and %q", report.Subject, report.OtherMatches)
	}
	other := answer[*DiagnosisReport](t, env, "why", whyOf("110/jellyfin"))
	if b := other.FirstBreak; b == nil || b.Stage != trace.Service || b.Role != trace.Symptom || !other.NeedsYou() {
		t.Errorf("the stopped container gives %+v", b)
	}
}

func TestAmbiguousMatchesCanBePassedBack(t *testing.T) {
	env := asktest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, subject := range []string{":8080", ":8006", "pveproxy"} {
		_, err := call(t, env, "why", whyOf(subject))
		if err == nil {
			t.Fatalf("%s is not ambiguous", subject)
		}
		matches := regexp.MustCompile(`(\S+) \((\S+)\)`).FindAllStringSubmatch(err.Error(), -1)
		if len(matches) < 2 {
			t.Errorf("%s: %v", subject, err)
		}
		for _, m := range matches {
			if about := answer[*DiagnosisReport](t, env, "why", whyOf(m[1])).About; !strings.Contains(about, m[2]) {
				t.Errorf("%s leads to %q, not to something in %s", m[1], about, m[2])
			}
		}
	}
}

func TestWhyFollowsThePathToANodeThatIsOffline(t *testing.T) {
	env := asktest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	report := answer[*DiagnosisReport](t, env, "why", whyOf("syncthing"))
	if report.Verdict == "ok" || report.FirstBreak == nil || report.FirstBreak.Stage != trace.Node {
		t.Fatalf("verdict %s, path %+v", report.Verdict, report.Path)
	}
	for _, step := range report.Path {
		if step.State == trace.OK {
			t.Errorf("nothing can be known to be fine: %+v", step)
		}
	}
}

func TestDiagnoseFitsItsBudget(t *testing.T) {
	env := asktest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	env.Uncut = false
	for _, subject := range []string{"pve1", "pve2", "paperless", "proxy", "https://nextcloud.home.arpa"} {
		report := answer[*DiagnosisReport](t, env, "diagnose", whyOf(subject))
		if size := sizeOf(report); size > 8<<10 || len(report.Path) < 4 {
			t.Errorf("%s: %d bytes, %d steps", subject, size, len(report.Path))
		}
	}
}

func TestWhyFindsAFailedUnitOfAVMWithoutABaseline(t *testing.T) {
	env := asktest.Replay(t, scenarios.Cluster(t, "why-database-failed"), fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.Baseline = ""
	report := answer[*DiagnosisReport](t, env, "why", whyOf("postgresql"))
	if b := report.FirstBreak; b == nil || b.Subject != "guest/102" || b.Code != "GUEST_SERVICE_FAILED" {
		t.Errorf("the first break is %+v", b)
	}
	// Only the baseline knew of the connection.
	if b := answer[*DiagnosisReport](t, env, "why", whyOf("wiki")).FirstBreak; b != nil {
		t.Errorf("the wiki breaks at %+v", b)
	}
}
