package guests

import (
	"cmp"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/usagehistory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// BusyGuests ranks the guests that ran during a period, busiest first.
type BusyGuests struct {
	FromAt string      `json:"from_at"`
	ToAt   string      `json:"to_at"`
	Guests []BusyGuest `json:"guests"`
}

// A BusyGuest is a guest with its usage of the metric that the ranking is by.
type BusyGuest struct {
	VMID int    `json:"vmid"`
	Type string `json:"type"`
	Name string `json:"name"`
	model.MetricUsage

	subject  string
	averages GuestInUse
	consumed float64
}

// topSince answers top --since. The Items of the result hold averages over the period. It
// includes guests that have stopped since.
func topSince(s *session.Session, in guestsIn, since, until string) (*Guests, *BusyGuests, error) {
	if since == "" {
		return nil, nil, session.Errorf(show.InvalidArgument, "%s needs %s", toolkit.ArgumentName(s.Env, "until"), toolkit.ArgumentName(s.Env, "since"))
	}
	period, err := usagePeriod(s, since, until)
	if err != nil {
		return nil, nil, err
	}
	inv, err := collect.ReadInventory(s, inventory.NeedConfigs)
	if err != nil {
		return nil, nil, err
	}
	places, err := matchingGuests(s, inv, in)
	if err != nil {
		return nil, nil, err
	}
	busy := &BusyGuests{FromAt: show.At(period.From), ToAt: show.At(period.To), Guests: []BusyGuest{}}
	loads := usagehistory.ReadGuestLoads(s, places, period)
	compared := in.comparison(s)
	for i, load := range loads {
		if g, ok := busyGuest(places[i], load, in.By); ok {
			busy.Guests = append(busy.Guests, g)
		} else if load != nil && load.CPU != nil { // it ran, but its node does not record this metric
			compared.isPartial = true
		}
	}
	show.Sort(busy.Guests, func(a, b BusyGuest) int { return cmp.Compare(b.consumed, a.consumed) })
	out := &Guests{Items: show.Each(busy.Guests, func(g BusyGuest) GuestInUse { return g.averages })}
	switch {
	case slices.Contains(loads, nil):
		out.Sentence = "The busiest guest is unknown, because some histories could not be read."
	case len(out.Items) == 0:
		out.Sentence = "No " + in.By + " figures were recorded in this period."
	default:
		most := map[string]string{
			"cpu": "used the most CPU", "memory": "used the most memory", "wait": "waited longest for CPU, I/O or memory",
			byDiskRate: "had the most disk traffic", byNetworkRate: "had the most network traffic",
		}
		out.Sentence = compared.sentence(out.Items[0], most[in.By])
	}
	return out, busy, nil
}

// rankedUsage answers usage_history with the ranking of top --since.
func rankedUsage(s *session.Session, in usageHistoryIn) (*UsageHistory, error) {
	top, busy, err := topSince(s, guestsIn{Text: string(in.Subject), By: in.By}, in.Since, in.Until)
	if err != nil {
		return nil, err
	}
	out := &UsageHistory{FromAt: busy.FromAt, ToAt: busy.ToAt, ranking: busy}
	measured := show.Each(busy.Guests, func(g BusyGuest) model.MetricUsage { return g.MetricUsage })
	out.InShort = show.Join(" ", top.Sentence, coverageCaveat(measured))
	out.Findings = []judge.Finding{}
	busy.Guests, out.Page = show.Cut(busy.Guests, in.Offset, in.Limit)
	out.Items = show.Each(busy.Guests, func(g BusyGuest) model.MetricUsage {
		row := g.MetricUsage
		row.Subject = g.subject
		row.Guest = g.averages.label() + " on " + g.averages.Node
		if in.By == "cpu" {
			row.CPUCount = g.averages.CPUCount
		}
		return row
	})
	return out, nil
}

// busyGuest returns false if the guest has no data for the metric.
func busyGuest(g *inventory.Place, load *model.GuestLoad, by string) (BusyGuest, bool) {
	if load == nil {
		return BusyGuest{}, false
	}
	ranked := map[string]*model.MetricUsage{"cpu": load.CPU, "memory": load.Memory, "wait": load.Wait, byDiskRate: load.Disk, byNetworkRate: load.Network}[by]
	if ranked == nil || by == byDiskRate && ranked.Peak == 0 && model.HidesDiskTraffic(g.Config) {
		return BusyGuest{}, false
	}
	averages := GuestInUse{Name: g.Name, VMID: g.VMID, Type: g.Type, Node: g.Node, State: g.Status, Addresses: []string{}}
	if load.CPU != nil {
		averages.CPURatio = &load.CPU.Average
	}
	if load.CPUCount > 0 {
		averages.CPUCount = &load.CPUCount
	}
	if load.Memory != nil {
		averages.Used = new(int64(load.Memory.Average))
	}
	if load.Wait != nil {
		averages.Waits = &load.Wait.Average
	}
	// A guest that ran for one busy minute consumed less than one that worked all night.
	consumed := ranked.Average * ranked.CoverageRatio
	if by == "cpu" {
		consumed = averages.amount(by) * ranked.CoverageRatio
	}
	return BusyGuest{VMID: g.VMID, Type: g.Type, Name: g.Name, MetricUsage: *ranked, subject: g.Subject(), averages: averages, consumed: consumed}, true
}

func (b *BusyGuests) table(title string) show.Table {
	t := show.Table{Title: title, Columns: []string{"guest", "history", ">cores", ">average", ">peak", "peak at"}}
	for _, g := range b.Guests {
		cores := ""
		if g.Metric == "cpu" {
			cores = show.Count(g.averages.CPUCount, "")
		}
		t.Rows = append(t.Rows, []string{g.averages.label(), g.Sparkline, cores, g.Unit.Format(g.Average), g.Unit.Format(g.Peak), g.PeakAt})
	}
	return t.Noted("From " + b.FromAt + " to " + b.ToAt + ", ordered by total use.")
}
