package sitecheck

import (
	"net/http"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/tools/internal/probe"
	"pvelens/tools/internal/uptime"
)

// paced asks 200 sites of one proxy on a simulated clock.
func paced(t *testing.T, past uptime.Record, answer func(site int) probe.Result) (sites []*uptime.Endpoint, took time.Duration) {
	synctest.Test(t, func(*testing.T) {
		for i := range 200 {
			sites = append(sites, &uptime.Endpoint{Request: probe.Request{Name: strconv.Itoa(i)}, Past: past})
		}
		p := pacer{timeout: probeTimeout, pause: confirmAfter, send: func(r probe.Request) probe.Result {
			if r.HandshakeOnly {
				return probe.Result{Outcome: probe.Connected}
			}
			site, _ := strconv.Atoi(r.Name)
			result := answer(site)
			time.Sleep(result.Elapsed)
			return result
		}}
		begun := time.Now()
		p.run(sites)
		took = time.Since(begun)
	})
	return sites, took
}

var pasts = map[string]uptime.Record{
	"new":     {},
	"working": uptime.Record{}.With(probe.Request{}, probe.Result{Outcome: probe.Answered, Status: http.StatusOK}, time.Unix(1, 0)),
}

func TestHangingSitesCostAtMostTwoTimeouts(t *testing.T) {
	for name, past := range pasts {
		var hung atomic.Int32
		sites, took := paced(t, past, func(site int) probe.Result {
			if site%10 == 9 {
				hung.Add(1)
				return probe.Result{Outcome: probe.TimedOut, Elapsed: probeTimeout}
			}
			return probe.Result{Outcome: probe.Answered, Status: http.StatusOK, Elapsed: 5 * time.Millisecond}
		})
		outcomes := map[probe.Outcome]int{}
		for _, e := range sites {
			outcomes[e.Result.Outcome]++
		}
		t.Log(name, took)
		hanging := 20
		if !past.Worked() {
			hanging = mostRefusals // the others wait for the next scan
		}
		if took > 2*probeTimeout || outcomes[probe.TimedOut] != hanging || outcomes[probe.Answered] != 9*hanging || past.Worked() && hung.Load() != 40 {
			t.Errorf("%s: took %s for %v, with %d hanging requests", name, took, outcomes, hung.Load())
		}
	}
}

func TestARefusalThatCannotBeRepeatedCountsInTheNextRun(t *testing.T) {
	past := pasts["working"]
	for _, want := range []bool{false, true} {
		sites, _ := paced(t, past, func(int) probe.Result { return probe.Result{Outcome: probe.Answered, Status: http.StatusForbidden} })
		if past = sites[0].Past; sites[0].Fails() != want {
			t.Errorf("got %+v, want a failure: %v", sites[0].Result, want)
		}
	}
}

func TestConcurrentRequestsShareTheRefusalBudget(t *testing.T) {
	delays := map[string]time.Duration{"new": 600 * time.Millisecond, "working": 150 * time.Millisecond}
	for name, past := range pasts {
		var refused atomic.Int32
		paced(t, past, func(int) probe.Result {
			refused.Add(1)
			return probe.Result{Outcome: probe.Answered, Status: http.StatusForbidden, Elapsed: delays[name]}
		})
		if refused.Load() != 3 {
			t.Errorf("%s: %d refusals", name, refused.Load())
		}
	}
}
