package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

func TestWhatStopsAmongRealServices(t *testing.T) {
	testStops(t, "guests", "faults", "services", "stops", "stopsguests")
}

func TestWhatStopsAmongRealStacks(t *testing.T) {
	testStops(t, "stacks", "stackfaults", "stops", "stopsstacks")
}

// testStops turns off each guest and stack, and compares the sites that a visitor then cannot load with those
// that overview has named. None may be missing. With -v, it prints those that were named needlessly.
func testStops(t *testing.T, homelab ...string) {
	testbed.Exhaustive(t)
	t.Parallel()
	if !testbed.Isolated(t, "SSL_CERT_FILE="+labDir+"/ca/ca.pem") {
		return
	}
	l := bootLab(t, homelab...)
	state, sites := l.learn(t), l.visit(t)
	if want := strings.Fields(l.read(t, "visited")); len(sites) != len(want) {
		t.Fatalf("only %q load, of %q", sites, want)
	}
	subjects := strings.Fields(l.outputOf(t, "subjects.sh"))
	predictions := show.Each(subjects, func(subject string) stopPrediction { return l.predict(t, state, subject) })
	everLost := map[string]bool{}
	for i, subject := range subjects {
		l.run(t, "turn.sh", "off", subject)
		working := l.visit(t)
		l.run(t, "turn.sh", "on", subject)
		l.run(t, "working.sh")

		p, works := predictions[i], func(site string) bool { return slices.Contains(working, site) }
		lost := slices.DeleteFunc(slices.Clone(sites), works)
		for _, site := range lost {
			if everLost[site] = true; !slices.Contains(slices.Concat(p.Stop, p.MayFail), site) {
				t.Errorf("%s: %s was lost, but not named in %q", subject, site, p)
			}
		}
		doubted := show.Only(lost, func(site string) bool { return slices.Contains(p.MayFail, site) })
		t.Logf("%s: %d lost, %d of them named as may fail; needless: stop %q, may fail %q",
			subject, len(lost), len(doubted), show.Only(p.Stop, works), show.Only(p.MayFail, works))
	}
	if len(everLost) != len(sites) {
		t.Errorf("only %v were ever lost, of %q", everLost, sites)
	}
}

type stopPrediction struct {
	Stop    []string `json:"sites_that_stop"`
	MayFail []string `json:"sites_that_may_fail"`
}

func (l *realLab) predict(t *testing.T, state, subject string) (p stopPrediction) {
	l.updateCluster(t)
	output, exit := l.pvelens(t, copyHistory(t, state), "full", []string{"overview", subject, "--json"})
	if err := json.Unmarshal([]byte(output), &p); err != nil || exit != 0 {
		t.Fatalf("overview %s: exit status %d: %s", subject, exit, output)
	}
	return p
}

// visit returns the URLs of the sites that load.
func (l *realLab) visit(t *testing.T) []string { return strings.Fields(l.outputOf(t, "visit.sh")) }
