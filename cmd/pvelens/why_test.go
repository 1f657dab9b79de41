package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/topics/why"
)

func TestWhySaysWhatAnOfflineNodeLeavesUnchecked(t *testing.T) {
	report := &why.DiagnosisReport{Diagnosis: judge.Diagnosis{Who: "pve3", State: judge.StateOffline}}
	report.Problems = []show.Problem{{Node: "pve3", Cause: show.CauseNodeOffline, Message: "node pve3 is offline"}}
	s := page{Terminal: show.Terminal{Width: 80}}
	s.diagnosis(report)
	if !strings.Contains(s.String(), "Could not check\n  - its services") {
		t.Errorf("got:\n%s", s.String())
	}
}

func TestWhyLeadsWithWorkOnlyIfItExplainsSomething(t *testing.T) {
	const work = "pbs1 is starting up"
	for _, during := range []string{"", work} {
		d := judge.Diagnose(judge.DiagnosisFacts{Subject: "host/pbs1", Node: "pbs1", InProgress: work, Findings: []judge.Finding{
			{Code: "PBS_DATASTORE_FULL", Subject: "host/pbs1", Severity: judge.Critical},
			{Code: "NODE_SERVICE_DOWN", Subject: "host/pbs1", Severity: judge.Info, During: during},
		}})
		if strings.HasPrefix(d.Headline(), work) != (during != "") {
			t.Errorf("during %q: %s", during, d.Headline())
		}
	}
}

func TestWhyKeepsTheCodeOfASymptom(t *testing.T) {
	if got := evidenceText(judge.Evidence{Name: "first TASK_FAILED", Value: "noon"}); got != "TASK_FAILED since noon" {
		t.Errorf("got %q", got)
	}
}

func TestWhyLabelsAProblemByItsRole(t *testing.T) {
	for role, label := range map[string]string{"symptom": "Symptom", "cause": "Cause", "problem": "Problem"} {
		s := page{Terminal: show.Terminal{Width: 80}}
		s.rootCause(judge.RootCause{Need: judge.Need{Who: "CT 101", What: "nginx has failed"}, Role: role})
		if !strings.HasPrefix(s.String(), label+" ") {
			t.Errorf("a %s reads:\n%s", role, s.String())
		}
	}
}

func TestWhySaysThatUpgradesAreThoseOfTheNode(t *testing.T) {
	for subject, want := range map[string]string{"guest/110": "packages upgraded on its node pve2: openssl", "node/pve2": "packages upgraded: openssl"} {
		report := &why.DiagnosisReport{
			Diagnosis: judge.Diagnosis{Subject: subject, Node: "pve2"},
			Recent:    []model.Event{{What: "packages upgraded", Details: []string{"openssl"}, Source: model.FromPackages}},
		}
		s := page{Terminal: show.Terminal{Width: 80}}
		s.diagnosis(report)
		if !strings.Contains(s.String(), want) {
			t.Errorf("%s reads:\n%s", subject, s.String())
		}
	}
}

func TestWhyHeadlineHasLocalTimes(t *testing.T) {
	_, out, _ := onDemo(t, "why zigbee2mqtt")
	if headline, _, _ := strings.Cut(out, "\n\n"); !strings.Contains(headline, "since 17:19") || strings.Contains(headline, "T16:19") {
		t.Error(headline)
	}
}

func TestWhyKeepsAStartOnItsShortestScreen(t *testing.T) {
	stopped := model.Container{Where: model.Where{Host: "nas"}, Name: "mailer", State: "exited"}
	report := &why.DiagnosisReport{Conclusion: conclusion.Answer{
		Kind: conclusion.Suspect, Sentence: "A part of the stack is stopped.", Fine: "nas", Unchecked: "logs",
		Evidence: slices.Repeat([]conclusion.Row{{Label: "changed", Text: "a file was written"}}, healthyRows),
		Next:     judge.Judge{}.WithStart(nil, []model.Container{stopped}),
	}}
	s := page{Terminal: show.Terminal{Width: 80, Zone: time.UTC}}
	s.answer(report)
	if !strings.Contains(s.String(), "docker start mailer") || screenRows(s.String()) > healthyRows {
		t.Errorf("got:\n%s", s.String())
	}
}
