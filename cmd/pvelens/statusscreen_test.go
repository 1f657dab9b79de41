package main

import (
	"strings"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/show"
)

func TestFirstScreenPrefersDifferentProblems(t *testing.T) {
	// Each letter is the code of one item; upper case is due today.
	for all, want := range map[string]string{"AAb": "AAb", "AAAAAAB": "AAAAB", "AAAAAb": "AAAAA", "Abbbbbc": "Abbbc", "ABCDEF": "ABCDE"} {
		needs := show.Each(strings.Split(all, ""), func(code string) judge.Need {
			if code == strings.ToUpper(code) {
				return judge.Need{Code: code, When: judge.Today}
			}
			return judge.Need{Code: code, When: judge.ThisWeek}
		})
		if got := strings.Join(show.Each(firstScreen(needs, fewNeeds), func(n judge.Need) string { return n.Code }), ""); got != want {
			t.Errorf("%s: got %s, want %s", all, got, want)
		}
	}
}

func TestCommandIsShownWithItsPreconditionAndPlace(t *testing.T) {
	s := page{Terminal: show.Terminal{Width: 30}}
	s.need(judge.Need{Who: "pve1", What: "locked", Remedy: &judge.Remedy{
		Precondition: "Only if no task runs.",
		Commands:     []judge.Command{{Line: "pct set 101 --description 'never wrapped'", Host: "pve1", OnHost: true}},
	}})
	want := "  pve1: locked.\n    Only if no task runs.\n    Run as root on pve1:\n    pct set 101 --description 'never wrapped'\n"
	if s.String() != want {
		t.Errorf("got:\n%s", s.String())
	}
}

func TestAllIsWellSaysHowManyChecksCouldNotRun(t *testing.T) {
	s := page{Terminal: show.Terminal{Width: 80}}
	s.status(&judge.Status{Sentence: "All is well.", Skipped: []judge.SkippedChecks{
		{Cause: show.CauseNotRecorded, Why: "Not recorded", Checks: []string{"mail", "usb"}},
	}})
	if second := strings.Split(s.String(), "\n")[1]; second != "2 checks could not run in full: not recorded." {
		t.Errorf("got:\n%s", s.String())
	}
}
