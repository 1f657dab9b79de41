package harness

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/itchyny/gojq"

	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/setup"
)

// severity is for the conditions: a finding, or its severity, wherever it stands in
// the answer, or null.
const severity = `
def finding($code; $subject): [.. | objects | select(.code? == $code and .subject? == $subject)][0];
def severity($code): [if type == "object" then del(.rule) else . end | .. | objects | select(.code? == $code) | .severity][0];
def severity($code; $subject): [.. | objects | select(.subject? == $subject)] | severity($code);
`

// Expectation is a question to a scenario, and the jq conditions that its result must meet.
type Expectation struct {
	Question   string
	Conditions []string
}

// Unmet returns the first condition that an answer does not fulfil, or "".
func (q Expectation) Unmet(t *testing.T, answer string) string {
	var v any
	if err := json.Unmarshal([]byte(answer), &v); err != nil {
		t.Fatal(err)
	}
	for _, condition := range q.Conditions {
		code, err := gojq.Parse(severity + condition)
		if err != nil {
			t.Fatalf("%s: %v", condition, err)
		}
		values, all := 0, true
		for i := code.Run(v); ; values++ {
			v, ok := i.Next()
			if !ok {
				break
			}
			all = all && v == true
		}
		if values == 0 || !all {
			return condition
		}
	}
	return ""
}

// Ask returns the answer to "tool {arguments}" as JSON; an error is {"error": text}.
func Ask(t *testing.T, env *session.Env, question string) string {
	answer, _ := AskWithResult(t, env, question)
	return answer
}

// AskWithResult is [Ask], and also returns the result itself, which is nil after an error.
func AskWithResult(t *testing.T, env *session.Env, question string) (string, Exchange) {
	tool, args, _ := strings.Cut(question, " ")
	var v any
	var err error
	if tool == "doctor" {
		v, err = setup.Diagnose(t.Context(), env, "", false)
	} else {
		v, err = Call(t, env, tool, args)
	}
	if err != nil {
		v = map[string]string{"error": err.Error()}
	}
	answer, _ := v.(show.Tabler)
	e := Exchange{tool, args, answer}
	e.CheckRemedies(t)
	if audit, ok := v.(*judge.Audit); ok && audit != nil {
		factsMatchEvidence(t, audit)
	}
	b, err := toolkit.Encode(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(b), e
}

// An Exchange is a question to a tool, and its answer.
type Exchange struct {
	Tool, Args string
	Answer     show.Tabler
}

// Findings are all that an answer rests on; a page of the audit shows a part of them.
func (e Exchange) Findings() (all []judge.Finding) {
	audit, ok := e.Answer.(*judge.Audit)
	if !ok {
		return ValuesIn[judge.Finding](reflect.ValueOf(e.Answer))
	}
	for _, g := range audit.Everything {
		all = append(all, g.Findings...)
	}
	return all
}

// CheckRemedies fails the test if a remedy in the result is unsafe to follow.
func (e Exchange) CheckRemedies(t *testing.T) {
	t.Helper()
	for _, r := range ValuesIn[judge.Remedy](reflect.ValueOf(e.Answer)) {
		if fault := RemedyFault(r); fault != "" {
			t.Errorf("%s: %s: %s", e.Tool, fault, &r)
		}
		if tab := eitherTab.FindString(r.Advice); tab != "" {
			t.Errorf("%s: %q does not depend on the type of guest: %s", e.Tool, tab, r.Advice)
		}
		for _, c := range r.Commands {
			if open := placeholder.FindString(c.Line); open != "" {
				t.Errorf("%s: %s is not filled in: %s", e.Tool, open, c.Line)
			}
		}
	}
}
