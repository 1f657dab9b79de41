package model

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/parse"
)

func TestRatesBetweenTwoSamples(t *testing.T) {
	sample := func(at, uptime, read, in int64) parse.RRDGuest {
		return parse.RRDGuest{Time: &at, Uptime: &uptime, DiskRead: &read, NetIn: &in}
	}
	earlier := sample(1000, 500, 7000, 300)
	for name, c := range map[string]struct {
		later parse.RRDGuest
		want  GuestRates
	}{
		"steady":          {sample(1010, 510, 9000, 300), GuestRates{DiskRead: new(int64(200)), NetIn: new(int64(0)), RatePeriodS: new(int64(10))}},
		"restarted":       {sample(1100, 20, 8000, 100), GuestRates{DiskRead: new(int64(400)), NetIn: new(int64(5)), RatePeriodS: new(int64(20))}},
		"card removed":    {sample(1010, 510, 7000, 100), GuestRates{DiskRead: new(int64(0)), RatePeriodS: new(int64(10))}},
		"the same sample": {earlier, GuestRates{}},
	} {
		got, ok := RatesBetween(earlier, c.later)
		if diff := cmp.Diff(c.want, got); diff != "" || ok != (c.want.RatePeriodS != nil) {
			t.Errorf("%s: %t, %s", name, ok, diff)
		}
		if got.DiskRate() != nil {
			t.Errorf("%s: the sum is known without the writes", name)
		}
	}
}
