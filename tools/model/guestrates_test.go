package model

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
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

// The file's last update and counters are as rrdtool's info gives them.
func TestRatesSinceAHistoryWasWritten(t *testing.T) {
	const writtenAt, written, received = 1798159860, 13824000000, 3456000000
	for _, name := range []string{"pve8-vm", "pve9-vm"} {
		packed, err := os.ReadFile("../parse/testdata/rrd/" + name + ".rrd.gz")
		if err != nil {
			t.Fatal(err)
		}
		unpacked, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatal(err)
		}
		data, _ := io.ReadAll(unpacked) // the parser refuses a part
		file, err := parse.ReadRRDFile(data)
		if err != nil {
			t.Fatal(err)
		}
		sample := parse.RRDGuest{
			Time: new(int64(writtenAt + 100)), DiskRead: new(int64(6912000000)), DiskWrite: new(int64(written + 500)), NetIn: new(int64(received + 900)),
		}
		want := GuestRates{DiskRead: new(int64(0)), DiskWrite: new(int64(5)), NetIn: new(int64(9)), RatePeriodS: new(int64(100))}
		if diff := cmp.Diff(want, RatesFromHistory(parse.RRDHistory{file}, sample)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}
