package web

import (
	"slices"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A tone is the colour of a thing in every section: that of its most urgent problem in status, or "" without one.
type tone string

const (
	red   tone = "red"
	amber tone = "amber"
)

func toneOf(n judge.Need) tone {
	return map[string]tone{judge.Today: red, judge.ThisWeek: amber}[n.When]
}

// A standing is what every section says of an item.
type standing struct {
	// Word is its state, as the command line has it. IsUnusual is set unless it works, or was not measured.
	Word      string
	IsUnusual bool
	// Concerns are the problems of the item and its contents, except for a node's guests, in the order of status.
	Concerns []*need
}

// Need is the most urgent problem, or nil.
func (s standing) Need() *need {
	if len(s.Concerns) == 0 {
		return nil
	}
	return s.Concerns[0]
}

func (s standing) Tone() tone { return s.Need().Tone() }

func standingOf(c model.Condition) standing {
	return standing{Word: c.Phrase(), IsUnusual: c.Warning() != ""}
}

// standingsOf has an entry for each item of the map.
func standingsOf(v *view) map[topology.ID]standing {
	graph, numbers := v.Topology.Graph(), map[topology.ID][]int{}
	for id, own := range v.Topology.ProblemsOf {
		for item := graph.Item(id); item != nil; item = graph.Item(item.Parent) {
			if numbers[item.ID] = append(numbers[item.ID], own...); item.Kind.IsGuest() {
				break
			}
		}
	}
	all := map[topology.ID]standing{}
	for _, item := range v.Topology.Items {
		s := standingOf(item.Shown())
		s.Concerns = v.needsNumbered(numbers[item.ID])
		all[item.ID] = s
	}
	return all
}

func (v *view) needsNumbered(numbers []int) []*need {
	return show.Each(slices.Compact(slices.Sorted(slices.Values(numbers))), func(number int) *need { return &v.Urgent[number] })
}

// Standing is that of a node or guest.
func (v *view) Standing(cluster, kind string, id any) standing {
	return v.Map.standings[topology.ID(subjectOf(cluster, kind, id))]
}

// NeedOfSpace is the most urgent problem of its storages, or nil.
func (v *view) NeedOfSpace(space judge.Space) (first *need) {
	for _, name := range space.Storages {
		first = moreUrgent(first, v.Map.standings[topology.ID(model.StorageSubject(space.Cluster, space.Node, name, space.Node == ""))].Need())
	}
	return first
}

func moreUrgent(a, b *need) *need {
	if a == nil || b != nil && b.number < a.number {
		return b
	}
	return a
}

// siteTones holds the tones of sites and of their certificates, by URL.
type siteTones struct{ sites, certificates map[string]tone }

// siteTonesOf takes a nil report for one without problems.
func siteTonesOf(r *judge.Report) siteTones {
	t, ofServer := siteTones{map[string]tone{}, map[string]tone{}}, map[string]tone{}
	if r == nil {
		return t
	}
	for _, n := range slices.Backward(r.Needs) {
		for _, f := range n.Findings {
			switch f.Code {
			case uptime.CertificateCode:
				t.certificates[f.Key] = toneOf(n)
			case "CERT_EXPIRING", "PBS_CERT_EXPIRING": // which stand for the finding about their web interface
				ofServer[f.Subject] = toneOf(n)
			case uptime.DownCode, uptime.UnwatchedCode, uptime.SlowCode, uptime.IntermittentCode:
				t.sites[f.Key] = toneOf(n)
			}
		}
	}
	for _, row := range r.Sites {
		if t.certificates[row.URL] == "" && row.Certificate != uptime.Valid {
			t.certificates[row.URL] = ofServer[row.Subject]
		}
	}
	return t
}

// Of allows for a monitor that knows more than the scan: an outage may have begun, or ended.
func (t siteTones) Of(site uptime.Row) tone {
	switch known := t.sites[site.URL]; {
	case site.Shown() == uptime.Up, site.Shown() == uptime.Reachable, site.Shown() == uptime.Off:
		return ""
	case known == "" && site.IsOutage():
		return red
	default:
		return known
	}
}

func (t siteTones) OfCertificate(site uptime.Row) tone { return t.certificates[site.URL] }
