package guests

import (
	"cmp"
	"slices"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/usagehistory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// UsageChartsOf returns a month of each storage and node of a scan, for the page. A subject
// without readable history gets no chart.
func UsageChartsOf(s *session.Session, result *scan.Result) (charts []model.UsageChart) {
	period := model.ChartPeriod(s.Judged)
	for _, c := range result.Clusters {
		storages := model.DistinctStorages(c.Storages)
		show.Sort(storages, func(a, b model.Storage) int {
			return cmp.Compare(model.ValueOr(b.UsedRatio, 0), model.ValueOr(a.UsedRatio, 0))
		})
		for _, r := range storages {
			trends, _ := usagehistory.ReadStorageTrends(s, inventory.Site{Cluster: c.Of, Node: r.Node}) // the scan has reported any error
			trend := trends[r.Config.ID]
			chart := model.UsageChart{Title: judge.Who(r.Subject(), nil), Period: period, Lines: []model.ChartLine{{Label: "Used", Points: trend.Chart}}}
			if forecast := trend.Forecast(r); forecast != nil {
				chart.Note = "full " + forecast.When()
			}
			charts = append(charts, chart)
		}
		charts = append(charts, concurrent.Each(c.Of.Nodes(), func(node string) model.UsageChart {
			chart := model.UsageChart{Title: "Node " + node, Period: period}
			if _, err := c.Of.At(node); err == nil {
				s.Note(node, usagehistory.ReadNode(s, inventory.Site{Cluster: c.Of, Node: node}, func(h parse.RRDHistory) { chart.Lines = model.NodeChartLines(h, s.Judged) }))
			}
			return chart
		})...)
	}
	return slices.DeleteFunc(charts, func(c model.UsageChart) bool { return len(c.Lines) == 0 || c.Lines[0].Points == nil })
}
