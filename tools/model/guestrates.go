package model

import (
	"math"

	"pvelens/tools/parse"
)

// GuestRates are a guest's disk and network traffic, averaged over the last RatePeriodS seconds.
type GuestRates struct {
	DiskRead    *int64 `json:"disk_read_bytes_per_s,omitempty"`
	DiskWrite   *int64 `json:"disk_write_bytes_per_s,omitempty"`
	NetIn       *int64 `json:"net_in_bytes_per_s,omitempty"`
	NetOut      *int64 `json:"net_out_bytes_per_s,omitempty"`
	RatePeriodS *int64 `json:"rate_period_s,omitempty"`
}

// DiskRate is the sum of reads and writes, or nil if either is unknown.
func (r GuestRates) DiskRate() *int64 { return sumOfBoth(r.DiskRead, r.DiskWrite) }

// NetworkRate is the sum of both directions, or nil if either is unknown.
func (r GuestRates) NetworkRate() *int64 { return sumOfBoth(r.NetIn, r.NetOut) }

func sumOfBoth(a, b *int64) *int64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}

// RatesBetween compares the counters of two samples. Those of a guest that has started in between
// count from its start. It returns false unless later is the later one.
func RatesBetween(earlier, later parse.RRDGuest) (GuestRates, bool) {
	if earlier.Time == nil || later.Time == nil || *later.Time <= *earlier.Time {
		return GuestRates{}, false
	}
	seconds := *later.Time - *earlier.Time
	if uptime := ValueOr(later.Uptime, 0); uptime > 0 && uptime < seconds {
		zero := new(int64(0))
		earlier, seconds = parse.RRDGuest{DiskRead: zero, DiskWrite: zero, NetIn: zero, NetOut: zero}, uptime
	}
	rate := func(from, to *int64) *int64 {
		if from == nil || to == nil || *to < *from { // a device was removed, and its count with it
			return nil
		}
		return new(int64(math.Round(float64(*to-*from) / float64(seconds))))
	}
	return GuestRates{
		DiskRead: rate(earlier.DiskRead, later.DiskRead), DiskWrite: rate(earlier.DiskWrite, later.DiskWrite),
		NetIn: rate(earlier.NetIn, later.NetIn), NetOut: rate(earlier.NetOut, later.NetOut), RatePeriodS: &seconds,
	}, true
}

// RatesFromHistory compares a sample with the last one that rrdcached has written to the guest's file. If the
// file has no earlier sample, it returns the file's last minute.
func RatesFromHistory(history parse.RRDHistory, sample parse.RRDGuest) GuestRates {
	if len(history) == 0 || sample.Time == nil {
		return GuestRates{}
	}
	file := history[0]
	written := parse.RRDGuest{
		Time: &file.LastUpdate, DiskRead: file.LastCount("diskread"), DiskWrite: file.LastCount("diskwrite"),
		NetIn: file.LastCount("netin"), NetOut: file.LastCount("netout"),
	}
	if rates, ok := RatesBetween(written, sample); ok && (rates.DiskRate() != nil || rates.NetworkRate() != nil) {
		return rates
	}
	const minute = 60
	recent := Period{From: *sample.Time - 2*minute, To: max(*sample.Time, file.LastUpdate)}
	latest := func(source string) *int64 {
		series := SeriesOf(history[:1], source, recent)
		if len(series) == 0 {
			return nil
		}
		return new(int64(math.Round(series.Last().Value)))
	}
	rates := GuestRates{DiskRead: latest("diskread"), DiskWrite: latest("diskwrite"), NetIn: latest("netin"), NetOut: latest("netout")}
	if rates != (GuestRates{}) {
		rates.RatePeriodS = new(int64(minute))
	}
	return rates
}
