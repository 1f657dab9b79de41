package model

import (
	"math"
	"slices"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A UsageUnit is ratio, bytes or bytes_per_s.
type UsageUnit string

const (
	unitRatio UsageUnit = "ratio"
	unitBytes UsageUnit = "bytes"
	unitRate  UsageUnit = "bytes_per_s"
)

// Format renders a value for people.
func (u UsageUnit) Format(value float64) string {
	switch u {
	case unitRatio:
		return show.Percent(&value)
	case unitRate:
		return show.Size(new(int64(value))) + "/s"
	}
	return show.Size(new(int64(value)))
}

func (u UsageUnit) round(value float64) float64 {
	if u == unitRatio {
		return math.Round(value*1e4) / 1e4
	}
	return math.Round(value)
}

// A Metric is one figure of the RRD files.
type Metric struct {
	name, label string
	unit        UsageUnit
	source      string
	plus        string // a data source that is added to it
	limit       string // the data source that holds its maximum
	percent     bool   // the source is in percent
}

// The metrics of each kind of subject. Pressure and the ARC are recorded since PVE 9.
var (
	StorageMetrics      = []Metric{{name: "used", label: "used", unit: unitBytes, source: "used", limit: "total"}}
	NodeOverviewMetrics = []Metric{
		cpuMetric,
		{name: "memory", label: "memory", unit: unitBytes, source: "memused", limit: "memtotal"},
	}
	NodeMetrics = slices.Concat(NodeOverviewMetrics, []Metric{
		{name: "zfs_arc", label: "ZFS ARC", unit: unitBytes, source: "arcsize"},
		{name: "swap", label: "swap", unit: unitBytes, source: "swapused", limit: "swaptotal"},
		{name: "root_disk", label: "root disk", unit: unitBytes, source: "rootused", limit: "roottotal"},
		{name: "io_wait", label: "I/O wait", unit: unitRatio, source: "iowait"},
	}, networkMetrics, pressureMetrics)
	GuestMetrics = slices.Concat([]Metric{
		cpuMetric,
		guestMemoryMetric,
		{name: "root_disk", label: "root disk", unit: unitBytes, source: "disk", limit: "maxdisk"},
		{name: "disk_read", label: "disk read", unit: unitRate, source: "diskread"},
		{name: "disk_write", label: "disk write", unit: unitRate, source: "diskwrite"},
	}, networkMetrics, pressureMetrics)

	cpuMetric         = Metric{name: "cpu", label: "CPU", unit: unitRatio, source: "cpu"}
	guestMemoryMetric = Metric{name: "memory", label: "memory", unit: unitBytes, source: "mem", limit: "maxmem"}
	diskRateMetric    = Metric{name: "disk_traffic", label: "disk traffic", unit: unitRate, source: "diskread", plus: "diskwrite"}
	networkRateMetric = Metric{name: "net_traffic", label: "net traffic", unit: unitRate, source: "netin", plus: "netout"}
	networkMetrics    = []Metric{
		{name: "net_in", label: "net in", unit: unitRate, source: "netin"},
		{name: "net_out", label: "net out", unit: unitRate, source: "netout"},
	}
	pressureMetrics = []Metric{
		{name: "pressure_cpu", label: "CPU stall", unit: unitRatio, source: "pressurecpusome", percent: true},
		{name: "pressure_io", label: "I/O stall", unit: unitRatio, source: "pressureiosome", percent: true},
		{name: "pressure_memory", label: "mem stall", unit: unitRatio, source: "pressurememorysome", percent: true},
	}
)

// A MetricUsage summarises one metric over a period. All values are in Unit.
type MetricUsage struct {
	Subject string    `json:"subject,omitempty"`
	Metric  string    `json:"metric"`
	Unit    UsageUnit `json:"unit"`
	// Average is over the time that has data, which is CoverageRatio of the period.
	Average float64 `json:"average"`
	// Peak occurred within PeakWithinS after PeakAt.
	Peak          float64   `json:"peak"`
	PeakAt        string    `json:"peak_at"`
	PeakWithinS   int64     `json:"peak_within_s"`
	Latest        float64   `json:"latest"`
	LatestAt      string    `json:"latest_at"`
	Limit         *float64  `json:"limit,omitempty"`
	Trend         Direction `json:"trend,omitempty"`
	ChangePerDay  *float64  `json:"change_per_day,omitempty"` // absent if steady, or with too little data
	CoverageRatio float64   `json:"coverage_ratio"`
	// FullInS is the forecast for a storage with sustained growth.
	FullInS *int64 `json:"full_in_s,omitempty"`
	// Guest and CPUCount are set in a ranking of guests.
	Guest    string   `json:"guest,omitempty"`
	CPUCount *float64 `json:"cpu_count,omitempty"`

	Label     string `json:"-"`
	Sparkline string `json:"-"`
}

// UsageOf summarises the metrics that have data in the period.
func UsageOf(subject string, history parse.RRDHistory, metrics []Metric, period Period) (rows []MetricUsage) {
	for _, m := range metrics {
		if row := m.usage(history, period); row != nil {
			row.Subject = subject
			rows = append(rows, *row)
		}
	}
	return rows
}

func (m Metric) usage(history parse.RRDHistory, period Period) *MetricUsage {
	series := SeriesOf(history, m.source, period)
	if m.plus != "" {
		series = series.combine(SeriesOf(history, m.plus, period), func(a, b float64) float64 { return a + b })
	}
	if m.source == "disk" || m.source == "arcsize" {
		// Proxmox records 0 for a VM's disk, a stopped container's, and a node without ZFS.
		series = slices.DeleteFunc(series, func(s Sample) bool { return s.Peak == 0 })
	}
	if len(series) == 0 {
		return nil
	}
	if m.percent {
		for i := range series {
			series[i].Value /= 100
			series[i].Peak /= 100
		}
	}
	peak := series.Highest()
	last := series.Last()
	row := &MetricUsage{
		Metric:        m.name,
		Label:         m.label,
		Unit:          m.unit,
		Average:       m.unit.round(series.Average()),
		Peak:          m.unit.round(peak.Peak),
		PeakAt:        show.At(peak.Start),
		PeakWithinS:   peak.End - peak.Start,
		Latest:        m.unit.round(last.Value),
		LatestAt:      show.At(last.End),
		CoverageRatio: unitRatio.round(float64(series.Seconds()) / float64(period.To-period.From)),
		Sparkline:     sparkline(series.Buckets(period, sparklineWidth), m.unit),
	}
	if limit := SeriesOf(history, m.limit, Period{From: last.Start, To: last.End}).Last().Value; limit > 0 {
		row.Limit = new(math.Round(limit))
	}
	if series.Seconds() < leastForTrend {
		return row
	}
	trend, perDay := series.Trend()
	row.Trend = trend
	if (trend == trendRising || trend == trendFalling) && series.Seconds() >= leastForDailyRate {
		row.ChangePerDay = new(m.unit.round(perDay))
	}
	return row
}

// The seconds of data that a claim needs. They leave room for the minutes by which the files lag.
const (
	leastForTrend     = 50 * 60
	leastForDailyRate = 23 * 60 * 60
)

const sparklineWidth = 14

// sparkline draws a bar for each bucket and a dot for each gap. Sizes are scaled from their
// lowest value so that growth shows, and other figures from zero.
func sparkline(buckets []*Sample, unit UsageUnit) string {
	bars := []rune("▁▂▃▄▅▆▇█")
	low := math.Inf(1)
	high := 0.0
	for _, b := range buckets {
		if b != nil {
			low = min(low, b.Value)
			high = max(high, b.Value)
		}
	}
	if unit != unitBytes {
		low = 0
	}
	span := max(high-low, high/20, 0.05) // small fluctuations stay flat
	line := make([]rune, len(buckets))
	for i, b := range buckets {
		line[i] = '·'
		if b != nil {
			line[i] = bars[int(math.Round((b.Value-low)/span*float64(len(bars)-1)))]
		}
	}
	return string(line)
}

// A GuestLoad is what a guest used during a period. Wait is the highest of its pressures.
type GuestLoad struct {
	CPU      *MetricUsage `json:"cpu,omitempty"`
	CPUCount float64      `json:"cpu_count,omitempty"`
	Memory   *MetricUsage `json:"memory,omitempty"`
	Wait     *MetricUsage `json:"wait,omitempty"`
	// Disk and Network add up both directions.
	Disk    *MetricUsage `json:"disk,omitempty"`
	Network *MetricUsage `json:"network,omitempty"`
}

// LoadOf summarises a guest's history for comparison with other guests.
func LoadOf(history parse.RRDHistory, period Period) GuestLoad {
	load := GuestLoad{
		CPU:      cpuMetric.usage(history, period),
		CPUCount: Round(SeriesOf(history, "maxcpu", period).Average()),
		Memory:   guestMemoryMetric.usage(history, period),
		Disk:     diskRateMetric.usage(history, period),
		Network:  networkRateMetric.usage(history, period),
	}
	highest := pressureMetrics[0]
	highestAverage := 0.0
	for _, m := range pressureMetrics {
		if average := SeriesOf(history, m.source, period).Average(); average > highestAverage {
			highest = m
			highestAverage = average
		}
	}
	load.Wait = highest.usage(history, period)
	return load
}

// A UsageChart is a month of a storage or node, for the page.
type UsageChart struct {
	Title  string
	Note   string
	Period Period
	Lines  []ChartLine
}

// A ChartLine has ratios at equal intervals across its chart's period. A gap is nil.
type ChartLine struct {
	Label  string
	Points []*Sample
}

// ChartPeriod is the month that charts show.
func ChartPeriod(now time.Time) Period { return LastDays(now, 30) }

func chartOf(ratios Series, now time.Time) []*Sample {
	if len(ratios) == 0 {
		return nil
	}
	return ratios.Buckets(ChartPeriod(now), 120)
}

func shareOf(part, whole float64) float64 { return min(part/max(whole, 1), 1) }

// NodeChartLines returns a month of a node's memory and CPU usage.
func NodeChartLines(history parse.RRDHistory, now time.Time) []ChartLine {
	period := ChartPeriod(now)
	memory := SeriesOf(history, "memused", period).combine(SeriesOf(history, "memtotal", period), shareOf)
	return []ChartLine{
		{Label: "Memory", Points: chartOf(memory, now)},
		{Label: "CPU", Points: chartOf(SeriesOf(history, "cpu", period), now)},
	}
}
