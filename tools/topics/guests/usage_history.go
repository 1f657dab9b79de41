package guests

import (
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/usagehistory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/storage"
	"pvelens/tools/userinput"
)

// UsageHistory is the result of usage_history: one row for each subject and metric.
type UsageHistory struct {
	show.Answer
	FromAt string `json:"from_at"`
	ToAt   string `json:"to_at"`
	// Guest is set for a guest's history. Data from before CreatedAt is left out.
	Guest     string `json:"guest,omitempty"`
	CreatedAt string `json:"created_at,omitempty"`
	judge.Found
	show.Page
	Items []model.MetricUsage `json:"items"`
	// NoData lists the subjects for which nothing was recorded in the period.
	NoData     []string `json:"no_data,omitempty"`
	MoreNoData int      `json:"more_no_data,omitempty"`
	// Space says what uses a storage now, largest first.
	Space     []model.SpaceUser `json:"space,omitempty"`
	MoreSpace int               `json:"more_space,omitempty"`

	period  model.Period
	ranking *BusyGuests // the same rows as Items, if they rank guests
}

type usageHistoryIn struct {
	toolkit.Common
	toolkit.Paged
	Subject inventory.Text `json:"subject,omitempty" help:"a guest, node or storage; omit for an overview" pos:"true"`
	Since   string         `json:"since,omitempty" help:"start of the period, such as 24h or yesterday" default:"7d"`
	Until   string         `json:"until,omitempty" help:"end of the period; default now, so set it too for last night"`
	By      string         `json:"by,omitempty" help:"rank the guests, of all nodes or of subject, busiest first" enum:"cpu,memory,wait"`
}

// UsageHistoryTool is the tool usage_history.
var UsageHistoryTool = toolkit.Define("usage_history", "Show usage over time",
	"Returns the average, peak and trend of a guest's, node's or storage's usage over a period, or with by, the busiest guests. "+
		"For a storage it also says when it will be full and what uses the space. For current usage, use list_guests or list_storage.",
	toolkit.Policy[usageHistoryIn, *UsageHistory]{MaxBytes: toolkit.MaxList},
	func(s *session.Session, in usageHistoryIn) (*UsageHistory, error) {
		if in.By != "" {
			return rankedUsage(s, in)
		}
		period, err := usagePeriod(s, in.Since, in.Until)
		if err != nil {
			return nil, err
		}
		inv, err := collect.ReadInventory(s, inventory.NeedConfigs|inventory.NeedCluster)
		var subject usageSubject
		if err == nil {
			subject, err = resolveUsageSubject(inv, string(in.Subject))
		}
		if err != nil {
			return nil, explainBackupServerUsage(s, string(in.Subject), err)
		}
		out := &UsageHistory{FromAt: show.At(period.From), ToAt: show.At(period.To), period: period}
		var parts []usagePart
		switch {
		case subject.guest != nil:
			g := subject.guest
			out.Guest = show.Guest(g.Type, g.VMID, g.Name)
			err = usagehistory.ReadGuest(s, g, func(h parse.RRDHistory) {
				period := usagehistory.OfPresentGuest(s, g, h, period)
				if period.NotBefore > period.From {
					out.CreatedAt = show.At(period.NotBefore)
				}
				part := usagePartOf(g.Subject(), h, model.GuestMetrics, period)
				if model.HidesDiskTraffic(g.Config) {
					part.rows = slices.DeleteFunc(part.rows, func(m model.MetricUsage) bool {
						return m.Peak == 0 && (m.Metric == "disk_read" || m.Metric == "disk_write")
					})
				}
				parts = append(parts, part)
			})
		case subject.storage != "":
			parts = storageUsage(s, inv, subject, period)
		case subject.site.Node != "":
			parts, err = nodeUsage(s, inv, subject.site, model.NodeMetrics, period)
		default:
			parts = usageOverview(s, inv, period)
		}
		if err != nil {
			return nil, err
		}
		out.fill(parts)
		out.Items, out.Page = show.Cut(out.Items, in.Offset, in.Limit)
		return out, nil
	})

// usagePeriod parses the arguments since and until.
func usagePeriod(s *session.Session, since, until string) (model.Period, error) {
	now := s.Judged.Local()
	to, err := userinput.PeriodEnd(until, since, now)
	if err != nil {
		return model.Period{}, session.Errorf(show.InvalidArgument, "%s: %v", toolkit.ArgumentName(s.Env, "until"), err)
	}
	from, err := userinput.PeriodStart(since, to, now)
	if err != nil {
		return model.Period{}, session.Errorf(show.InvalidArgument, "%s: %v", toolkit.ArgumentName(s.Env, "since"), err)
	}
	period := model.Period{From: max(from.Unix(), 0), To: min(to.Unix(), now.Unix())}
	if period.From >= period.To {
		return period, session.Errorf(show.InvalidArgument, "%s (%s) must be before the end of the period (%s)", toolkit.ArgumentName(s.Env, "since"), show.At(period.From), show.At(period.To))
	}
	return period, nil
}

// A usagePart is the history of one subject.
type usagePart struct {
	subject string
	rows    []model.MetricUsage
	space   []model.SpaceUser
	finding *judge.Finding
}

func usagePartOf(subject string, history parse.RRDHistory, metrics []model.Metric, period model.Period) usagePart {
	return usagePart{subject: subject, rows: model.UsageOf(subject, history, metrics, period)}
}

func (h *UsageHistory) fill(parts []usagePart) {
	var findings []*judge.Finding
	for _, part := range parts {
		if len(part.rows) == 0 {
			h.NoData = append(h.NoData, part.subject)
		}
		h.Items = append(h.Items, part.rows...)
		h.Space = append(h.Space, part.space...)
		findings = append(findings, part.finding)
	}
	h.Findings = judge.Findings(findings...)
	h.InShort = h.headline()
}

func usageOverview(s *session.Session, inv *inventory.Inventory, period model.Period) []usagePart {
	sites, _ := inventory.ChooseSites(s, inv, "") // only a node name can be wrong
	var storages []usagePart
	var nodes [][]usagePart
	concurrent.Together(
		func() { storages = storageUsage(s, inv, usageSubject{}, period) },
		func() {
			nodes = concurrent.Each(sites, func(at inventory.Site) []usagePart {
				parts, err := nodeUsage(s, inv, at, model.NodeOverviewMetrics, period)
				s.Miss(at.Node, err)
				return parts
			})
		},
	)
	return append(storages, slices.Concat(nodes...)...)
}

func nodeUsage(s *session.Session, inv *inventory.Inventory, at inventory.Site, metrics []model.Metric, period model.Period) (parts []usagePart, err error) {
	subject := model.Subject(inv.Label(at.Cluster), "node", at.Node)
	err = usagehistory.ReadNode(s, at, func(h parse.RRDHistory) { parts = append(parts, usagePartOf(subject, h, metrics, period)) })
	return parts, err
}

// storageUsage returns the history of all storages, or of one with the users of its space.
func storageUsage(s *session.Session, inv *inventory.Inventory, only usageSubject, period model.Period) (parts []usagePart) {
	for _, c := range inv.Clusters {
		if c.Cluster == nil || only.site.Cluster != nil && only.site.Cluster != c {
			continue
		}
		matches := func(st parse.StorageConfig) bool { return only.storage == "" || st.ID == only.storage }
		configs := show.Only(c.Cluster.Storages, matches)
		wanted := func(node string) bool {
			return only.site.Wants(node) && slices.ContainsFunc(configs, func(st parse.StorageConfig) bool { return model.OnNode(st, node) })
		}
		rows := judge.StorageRows(storage.ViewOf(s, inv, c, wanted, model.ComponentSpace), false, false)
		rows = model.DistinctStorages(show.Only(rows, func(r model.Storage) bool { return matches(*r.Config) && wanted(r.Node) }))
		byNode := concurrent.Each(c.Nodes(), func(node string) []usagePart {
			own := show.Only(rows, func(r model.Storage) bool { return r.Node == node })
			return storageUsageOn(s, inv, inventory.Site{Cluster: c, Node: node}, own, only.storage != "", period)
		})
		parts = append(parts, slices.Concat(byNode...)...)
	}
	return parts
}

func storageUsageOn(s *session.Session, inv *inventory.Inventory, at inventory.Site, rows []model.Storage, withSpace bool, period model.Period) (parts []usagePart) {
	if len(rows) == 0 {
		return nil
	}
	err := usagehistory.ReadStorages(s, at, func(histories map[string]parse.StorageHistory) {
		for _, r := range rows {
			history := histories[r.Config.ID]
			if history.Err != nil {
				s.Miss(r.Node, session.Wrapf(session.Unread("storage-history", history.Err), "storage %s", show.ID(r.Storage)))
				continue
			}
			part := usagePartOf(r.Subject(), history.Files, model.StorageMetrics, period)
			if forecast := model.StorageTrendOf(history, s.Judged).Forecast(r); forecast != nil && len(part.rows) > 0 {
				part.rows[0].FullInS = new(int64(forecast.Days * 86400))
				part.finding = toolkit.JudgeOf(s).StorageFilling(r, forecast)
			}
			if withSpace {
				users, err := usagehistory.ReadSpaceUsers(s, at.Cluster, r)
				if err != nil {
					s.Miss(r.Node, session.Wrapf(err, "storage %s", show.ID(r.Storage)))
				}
				part.space = model.SumSpace(part.subject, users, model.Guests(at.Cluster.View(inv), false))
			}
			parts = append(parts, part)
		}
	})
	s.Miss(at.Node, err)
	return parts
}
