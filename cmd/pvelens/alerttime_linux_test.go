package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/notify"
	"pvelens/tools/show"
)

// timedFaults holds the site that each fault of the lab takes down.
var timedFaults = map[string]string{
	"bad-configuration":    "files.apps.home.arpa",
	"default-caddyfile":    "flows.apps.home.arpa",
	"image-changes-port":   "wiki.apps.home.arpa",
	"login-lacks-env":      "graphs.apps.home.arpa",
	"update-fails-halfway": "calendar.apps.home.arpa",
}

// A milestone is something that happens once in each outage.
type milestone string

const (
	siteFails     milestone = "the site fails"
	gatusAlerts   milestone = "Gatus alerts"
	pvelensAlerts milestone = "pvelens alerts"
	causeArrives  milestone = "the cause arrives"
)

// A stopwatch notes when each site first reaches each milestone.
type stopwatch struct {
	mu sync.Mutex
	at map[milestone]map[string]time.Time
}

func (s *stopwatch) note(m milestone, site string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.at[m] == nil {
		s.at[m] = map[string]time.Time{}
	}
	if s.at[m][site].IsZero() {
		s.at[m][site] = time.Now()
	}
}

// sinceFailure has no entry for a site that has not reached the milestone.
func (s *stopwatch) sinceFailure(m milestone) (times []time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for site, failedAt := range s.at[siteFails] {
		if at, ok := s.at[m][site]; ok {
			times = append(times, at.Sub(failedAt).Round(100*time.Millisecond))
		}
	}
	return times
}

// TestAlertsBesideGatus is a benchmark in the lab. Both monitors start together, ask every 30 seconds and
// alert after two failures. The faults are spread evenly over that interval.
//
// Each Perl start is made to take two seconds. Run it as root, with CI=true, -timeout 30m and Gatus's program
// in PVELENS_TEST_GATUS.
func TestAlertsBesideGatus(t *testing.T) {
	program, gatus := monitorsToCompare(t)
	if !testbed.Isolated(t, "PVELENS_TEST_MONITOR="+program, "SSL_CERT_FILE="+labDir+"/ca/ca.pem") {
		return
	}
	l := bootLab(t, "stacks", "stackfaults")
	learned, faults := l.learn(t), slices.Sorted(maps.Keys(timedFaults))
	l.perlTakes.Store(int64(2 * time.Second))
	for name, rounds := range map[string][][]string{"one fault": slices.Collect(slices.Chunk(faults, 1)), "five at once": {faults, faults, faults}} {
		times := map[milestone][]time.Duration{}
		for i, round := range rounds {
			phase := defaultProbeInterval * time.Duration(2*i+1) / time.Duration(2*len(rounds))
			t.Run(name, func(t *testing.T) {
				for m, own := range l.timeAlerts(t, program, gatus, copyHistory(t, learned), round, phase) {
					times[m] = append(times[m], own...)
				}
			})
			l.repair(t, round)
		}
		for m, all := range times {
			if slices.Sort(all); len(all) > 0 {
				t.Logf("%s, %s: median %s of %v", name, m, all[len(all)/2], all)
			}
		}
	}
}

func (l *realLab) timeAlerts(t *testing.T, program, gatus, state string, faults []string, phase time.Duration) map[milestone][]time.Duration {
	watch := &stopwatch{at: map[milestone]map[string]time.Time{}}
	phone := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m notify.Message
		if site, ok := strings.CutPrefix(r.URL.Path, "/gatus/"); ok {
			watch.note(gatusAlerts, site)
		} else if json.NewDecoder(r.Body).Decode(&m) == nil {
			t.Logf("%s %s\n%s", time.Now().Format(time.TimeOnly), m.Title, m.Body)
			watch.noteMessage(m)
		}
	}))
	defer phone.Close()
	config, usual := "alerting: {custom: {url: '"+phone.URL+"/gatus/[ENDPOINT_NAME]'}}\nendpoints:\n", map[string]int{}
	for _, site := range timedFaults {
		usual[site] = statusOfSite(site)
		config += fmt.Sprintf("- {name: %s, url: 'https://%[1]s', interval: 30s, client: {ignore-redirect: true}, conditions: ['[STATUS] == %d'],"+
			" alerts: [{type: custom, failure-threshold: 2}]}\n", site, usual[site])
	}
	putFile(t, state+"/gatus.yaml", config)
	l.updateCluster(t)
	startProgram(t, "env", "GATUS_CONFIG_PATH="+state+"/gatus.yaml", gatus)
	startProgram(t, "env", "PVELENS_HOME="+l.path("full"), "HOME="+state, "XDG_STATE_HOME="+state, "PVELENS_WEBHOOK="+phone.URL, program, "watch", "--follow")
	time.Sleep(2*defaultProbeInterval + phase) // the first scan is deep
	var visitors sync.WaitGroup
	end := time.Now().Add(3 * time.Minute)
	for _, fault := range faults {
		site := timedFaults[fault]
		visitors.Go(func() { l.run(t, "faults/"+fault+"/cause") })
		visitors.Go(func() {
			for statusOfSite(site) == usual[site] && time.Now().Before(end) {
				time.Sleep(250 * time.Millisecond)
			}
			watch.note(siteFails, site)
		})
	}
	visitors.Wait()
	times := map[milestone][]time.Duration{}
	for _, m := range []milestone{gatusAlerts, pvelensAlerts, causeArrives} {
		for len(watch.sinceFailure(m)) < len(faults) && time.Now().Before(end) {
			time.Sleep(time.Second)
		}
		if times[m] = watch.sinceFailure(m); len(times[m]) < len(faults) {
			t.Errorf("%s for only %d of %q", m, len(times[m]), faults)
		}
	}
	t.Log(faults, times)
	return times
}

func (s *stopwatch) noteMessage(m notify.Message) {
	for _, site := range timedFaults {
		for _, line := range show.Only(strings.Split(m.Body, "\n"), func(line string) bool { return strings.Contains(line, site) }) {
			if s.note(pvelensAlerts, site); strings.Contains(line, "because") {
				s.note(causeArrives, site)
			}
		}
	}
}

// statusOfSite is 0 without a response.
func statusOfSite(site string) int {
	client := http.Client{
		Timeout: 4 * time.Second, Transport: &http.Transport{DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Get("https://" + site)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}
