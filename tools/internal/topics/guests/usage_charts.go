package guests

import (
	"cmp"
	"slices"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// UsageChartsOf returns a month of each storage and node of a scan, for the page. A subject
// without readable history gets no chart.
func UsageChartsOf(s *ask.Session, result *scan.Result) (charts []estate.UsageChart) {
	period := estate.ChartPeriod(s.Judged)
	for _, c := range result.Clusters {
		storages := estate.DistinctStorages(c.Storages)
		show.Sort(storages, func(a, b estate.Storage) int {
			return cmp.Compare(estate.ValueOr(b.UsedRatio, 0), estate.ValueOr(a.UsedRatio, 0))
		})
		for _, r := range storages {
			trends, _ := s.StorageTrends(ask.Site{Cluster: c.Of, Node: r.Node}) // the scan has reported any error
			trend := trends[r.Config.ID]
			chart := estate.UsageChart{Title: judge.Who(r.Subject(), nil), Period: period, Lines: []estate.ChartLine{{Label: "Used", Points: trend.Chart}}}
			if forecast := trend.Forecast(r); forecast != nil {
				chart.Note = "full " + forecast.When()
			}
			charts = append(charts, chart)
		}
		charts = append(charts, ask.Each(c.Of.Nodes(), func(node string) estate.UsageChart {
			chart := estate.UsageChart{Title: "Node " + node, Period: period}
			if _, err := c.Of.At(node); err == nil {
				s.Note(node, s.NodeHistory(ask.Site{Cluster: c.Of, Node: node}, func(h parse.RRDHistory) { chart.Lines = estate.NodeChartLines(h, s.Judged) }))
			}
			return chart
		})...)
	}
	return slices.DeleteFunc(charts, func(c estate.UsageChart) bool { return len(c.Lines) == 0 || c.Lines[0].Points == nil })
}
