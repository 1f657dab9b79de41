package why

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// withoutSSHTo returns a cluster whose two nodes are online. birch has the proxy, and cedar the application.
func withoutSSHTo(t *testing.T, silent, response string) *session.Env {
	sc := scenarios.Variant(t, "probes-node-offline", map[string]string{"probes": "* notes.example.org " + response + "\n* * 200\n"})
	cedar := sc.Machines[0]
	cedar.Name = "cedar"
	sc.Machines = append(sc.Machines, cedar)
	return collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, node string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if node == silent {
			return fixtures.Answer{Lost: "HOST_UNREACHABLE\nconnection refused"}
		}
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(`"online": 0`), []byte(`"online": 1`))
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(`"nodename": "birch"`), []byte(`"nodename": "`+node+`"`))
		return a
	}})
}

func TestLosingSSHDoesNotMakeASiteFail(t *testing.T) {
	claimsFailure := regexp.MustCompile(`because|(is|be|been) (down|unreachable|failing)`)
	for silent, guest := range map[string]string{"birch": "101", "cedar": "104"} {
		for _, subject := range []string{harness.NotesURL, guest} {
			r := harness.MustCall[*why.DiagnosisReport](t, withoutSSHTo(t, silent, "200"), "why", harness.SubjectArgs(subject))
			if !hasRow(r.Conclusion, "not read", silent+" cannot be queried over SSH") || !strings.Contains(fmt.Sprint(r.Conclusion.Next), silent) {
				t.Errorf("%s: the answer must name %s, and say what to do: %+v", subject, silent, r.Conclusion)
			}
			if claimsFailure.MatchString(r.Conclusion.Sentence) || r.FirstBreak != nil || r.Complete {
				t.Errorf("%s without SSH to %s: %s\nfirst break: %+v, complete: %t", subject, silent, r.Conclusion.Sentence, r.FirstBreak, r.Complete)
			}
		}
		r := harness.MustCall[*why.DiagnosisReport](t, withoutSSHTo(t, silent, "200"), "why", harness.SubjectArgs(silent))
		if !strings.Contains(r.Conclusion.Sentence, "SSH") {
			t.Errorf("the node itself has that fault: %s", r.Conclusion.Sentence)
		}
	}
}

func TestLosingSSHExplainsNoOutage(t *testing.T) {
	r := harness.MustCall[*why.DiagnosisReport](t, withoutSSHTo(t, "cedar", "502"), "why", harness.SubjectArgs(harness.NotesURL))
	if said := r.Conclusion.Sentence + r.Sites[0].Note; !strings.Contains(said, "502") || strings.Contains(said, "because") {
		t.Errorf("want the response without a cause: %s", said)
	}
}
