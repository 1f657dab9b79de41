package why

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/answer/trace"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

func TestWhyMentionsNamesakes(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	report := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("jellyfin"))
	if report.Subject != "guest/103" || len(report.OtherMatches) != 1 || !strings.HasSuffix(report.OtherMatches[0], "110/jellyfin") {
		t.Fatalf("got %s and %q", report.Subject, report.OtherMatches)
	}
	other := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("110/jellyfin"))
	if b := other.FirstBreak; b == nil || b.Stage != impact.Service || b.Role != diagnosis.Symptom || !other.NeedsYou() {
		t.Errorf("the stopped container gives %+v", b)
	}
}

func TestWhyKnowsASiteByItsFirstLabel(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	if report := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("photos")); report.Subject != "guest/104" {
		t.Errorf("photos leads to %s", report.Subject)
	}
	for _, subject := range []string{"https://fotos.example.com", "phots"} {
		if _, err := harness.Call(t, env, "why", harness.SubjectArgs(subject)); err == nil || !strings.Contains(session.AsError(err).Hint, "photos.example.com?") {
			t.Errorf("%s: %v", subject, err)
		}
	}
}

func TestWhyKnowsTheAddressOfANodeThatIsOffline(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, subject := range []string{"192.168.1.13", "https://192.168.1.13:8006"} {
		if a := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(subject)).Conclusion; !strings.Contains(a.Sentence, "pve3 is offline") {
			t.Errorf("%s: %s", subject, a.Sentence)
		}
	}
}

func TestWhyNamesAGuestsSiteBehindAProxyInDocker(t *testing.T) {
	homelab := fixtures.HomelabOnline()
	homelab.Probes = "* * 502"
	env := collecttest.Replay(t, homelab, fixtures.Options{})
	if a := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("113")).Conclusion; !strings.HasPrefix(a.Sentence, "zigbee.example.com ") {
		t.Error(a.Sentence)
	}
}

func TestAmbiguousMatchesCanBePassedBack(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, subject := range []string{":8080", ":8006", "pveproxy"} {
		_, err := harness.Call(t, env, "why", harness.SubjectArgs(subject))
		if err == nil {
			t.Fatalf("%s is not ambiguous", subject)
		}
		matches := session.AsError(err).Choices.Items
		if len(matches) < 2 {
			t.Errorf("%s: %v", subject, err)
		}
		for i, m := range matches {
			if i < 8 && !strings.Contains(err.Error(), m.Argument) {
				t.Errorf("%s: %v lacks %s", subject, err, m.Argument)
			}
			if about := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(m.Argument)).About; about != m.Label {
				t.Errorf("%s leads to %q, not to %s", m.Argument, about, m.Label)
			}
		}
	}
}

func TestWhyFollowsThePathToANodeThatIsOffline(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	report := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("syncthing"))
	if report.Verdict == "ok" || report.FirstBreak == nil || report.FirstBreak.Stage != impact.Node {
		t.Fatalf("verdict %s, path %+v", report.Verdict, report.Path)
	}
	for _, step := range report.Path {
		if step.State == trace.OK {
			t.Errorf("nothing can be known to be fine: %+v", step)
		}
	}
}

func TestDiagnoseFitsItsBudget(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	env.Uncut = false
	for _, subject := range []string{"pve1", "pve2", "paperless", "proxy", "https://cloud.example.com"} {
		report := harness.MustCall[*why.DiagnosisReport](t, env, "diagnose", harness.SubjectArgs(subject))
		if size := harness.EncodedSize(t, report); size > 8<<10 || len(report.Path) < 4 {
			t.Errorf("%s: %d bytes, %d steps", subject, size, len(report.Path))
		}
	}
}

func TestWhyFindsAFailedUnitOfAVMWithoutABaseline(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "why-database-failed"), fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.Baseline = ""
	report := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("postgresql"))
	if b := report.FirstBreak; b == nil || b.Subject != "guest/102" || b.Code != "GUEST_SERVICE_FAILED" {
		t.Errorf("the first break is %+v", b)
	}
	// Only the baseline knew of the connection.
	if b := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("wiki")).FirstBreak; b != nil {
		t.Errorf("the wiki breaks at %+v", b)
	}
}

func TestWhyListsTheClientsOfAHealthyNAS(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, subject := range []string{"nas-backup", "192.168.1.10", "192.168.1.9"} {
		report := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(subject))
		hasNode := slices.ContainsFunc(report.NeededBy, func(l trace.Link) bool { return l.Subject == "node/pve1" })
		examined := subject == "192.168.1.9" // the profile's backup server
		if !hasNode || (report.Verdict == "ok") != examined || !examined && len(report.CannotSee) == 0 {
			t.Errorf("%s: verdict %s, needed by %+v", subject, report.Verdict, report.NeededBy)
		}
		for _, cause := range report.Causes {
			if cause.Code == "CERT_EXPIRING" {
				t.Errorf("%s has a problem of its client: %s", subject, cause.Sentence())
			}
		}
	}
}

func TestWhyLabelsAgreeWithTheVerdict(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, tt := range []struct {
		subject  string
		breakAt  impact.Stage
		role     diagnosis.Role
		needsYou bool
	}{
		{"paperless-db", "", diagnosis.Problem, true},
		{"paperless-webserver", impact.Guest, diagnosis.Cause, true},
		{"106:8000", impact.Guest, diagnosis.Cause, true},
		{"192.168.1.25:8000", impact.Guest, diagnosis.Cause, true},
		{":8000", impact.Guest, diagnosis.Cause, true},
		{"106:8001", impact.Port, diagnosis.Problem, true},
		{"minecraft", "", "", false},
		{"pve3", "", "", false},
		{"117", impact.Node, "", true},
	} {
		report := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(tt.subject))
		var marked impact.Stage
		for _, step := range report.Path {
			if step.First {
				marked = step.Stage
			}
		}
		var role diagnosis.Role
		if len(report.Causes) > 0 {
			role = diagnosis.Role(report.Causes[0].Role)
		}
		if marked != tt.breakAt || (report.FirstBreak == nil) != (marked == "") || role != tt.role || report.NeedsYou() != tt.needsYou {
			t.Errorf("%s: break at %q, role %q: %s", tt.subject, marked, role, report.InShort)
		}
	}
}

func TestWhyMentionsMaintenanceFirst(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	if b := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("117")).FirstBreak; b == nil || !strings.Contains(b.Next, "maintenance") {
		t.Errorf("the first break is %+v", b)
	}
}

func TestWhyFallsBackToPartialNamesAndImages(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for subject, want := range map[string]string{"machine-learning": "immich-machine-learning", "104/postgres": "immich-postgres", "paperless-ngx": "paperless-webserver"} {
		if about := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(subject)).About; !strings.Contains(about, want) {
			t.Errorf("%s leads to %q", subject, about)
		}
	}
	for subject, want := range map[string]string{"postgres": "104/immich-postgres, 106/paperless-db", "ghcr": "NOT_FOUND"} {
		if _, err := harness.Call(t, env, "why", harness.SubjectArgs(subject)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", subject, err)
		}
	}
}

func TestWhyFollowsAConnectionToAPublishedPort(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	needs := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("108")).DependsOn
	if !slices.ContainsFunc(needs, func(l trace.Link) bool { return strings.HasPrefix(l.Who, "immich-server in") }) {
		t.Errorf("the proxy depends on %+v", needs)
	}
}

func TestWhyGivesTheArgumentOfAccept(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	cause := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("zigbee2mqtt")).Causes[0]
	if !strings.Contains(cause.Remedy.Advice, "`pvelens accept "+cause.Selector()+"`") {
		t.Errorf("the advice is %q", cause.Remedy.Advice)
	}
}
