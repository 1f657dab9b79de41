package usagehistory

import (
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// shortestVacancy is longer than a round of pvestatd takes with a slow storage.
const shortestVacancy = 10 * 60

// OfPresentGuest narrows a period to the time since a VMID passed to its guest. RRD files outlive their guests.
func OfPresentGuest(s *session.Session, g *inventory.Place, history parse.RRDHistory, period model.Period) model.Period {
	tasks := readTasks(s, g.In)
	if at, ok := tasks.created[g.VMID]; ok {
		period.NotBefore = at.Unix()
	}
	if g.Config != nil {
		period.NotBefore = max(period.NotBefore, model.ValueOr(g.Config.Current.CreatedAt, 0))
	}
	// A stopped guest has a size too. So a gap means that the VMID was free, unless a node has stopped recording.
	runs := runsOf(model.SeriesOf(history, "maxmem", model.Period{From: period.From, To: s.Judged.Unix(), NotBefore: period.NotBefore}))
	for i := len(runs) - 1; i > 0; i-- {
		before, after := runs[i-1], runs[i]
		if before.to < tasks.completeSince && after.from-before.to >= shortestVacancy && nodesOutlast(s, g, before, period.From) {
			period.NotBefore = after.from
			break
		}
	}
	return period
}

// clusterTasks are what the task logs of a cluster say of its VMIDs.
type clusterTasks struct {
	created map[int]time.Time
	// completeSince is the time from which no log has lost a task.
	completeSince int64
}

func readTasks(s *session.Session, c *inventory.Cluster) clusterTasks {
	type key struct{ cluster *inventory.Cluster }
	found, _ := session.Once(s, key{c}, func() (found clusterTasks, _ error) {
		var tasks []parse.Task
		for _, log := range concurrent.Each(c.Nodes(), func(node string) (log session.Heard[parse.TaskLog]) {
			if e, err := c.At(node); err == nil {
				log = inventory.ReadTasks(s, e)
			}
			return log
		}) {
			tasks = append(tasks, log.Value.Tasks...)
			if !log.Ok || log.Lost {
				found.completeSince = s.Judged.Unix()
			} else if own := log.Value.Tasks; log.Value.Rotated && len(own) > 0 {
				found.completeSince = max(found.completeSince, own[len(own)-1].Start)
			}
		}
		// A restore does not bring back the history from before the VMID was freed.
		isRestore := func(t parse.Task) bool { return t.Type == "vzrestore" || t.Type == "qmrestore" }
		found.created, _ = model.Remade(slices.DeleteFunc(tasks, isRestore))
		return found, nil
	})
	return found
}

// A run is a time without a gap. step is the length of its last sample, and so how exact its end is.
type run struct{ from, to, step int64 }

func runsOf(series model.Series) (runs []run) {
	for _, sample := range series {
		if len(runs) == 0 || runs[len(runs)-1].to < sample.Start {
			runs = append(runs, run{from: sample.Start})
		}
		last := &runs[len(runs)-1]
		last.to, last.step = sample.End, sample.End-sample.Start
	}
	return runs
}

// nodesOutlast reports whether some node was recorded beyond the end of a guest's run, and none ended with it.
// The guest may have been on any of them.
func nodesOutlast(s *session.Session, g *inventory.Place, guest run, from int64) bool {
	type key struct {
		cluster *inventory.Cluster
		from    int64
	}
	nodes, err := session.Once(s, key{g.In, from}, func() (runs []run, _ error) {
		for _, node := range g.In.Nodes() {
			use := func(history parse.RRDHistory) {
				runs = append(runs, runsOf(model.SeriesOf(history, "memtotal", model.Period{From: from, To: s.Judged.Unix()}))...)
			}
			if err := readHistory(s, g.In.Server, "node-history", node, parse.ReadRRDHistory, use); err != nil {
				s.Tolerate(node, err)
				return nil, err
			}
		}
		return runs, nil
	})
	endsWithIt := func(node run) bool { return max(node.to-guest.to, guest.to-node.to) <= max(node.step, guest.step) }
	outlastsIt := func(node run) bool { return node.from < guest.to && guest.to < node.to }
	return err == nil && !slices.ContainsFunc(nodes, endsWithIt) && slices.ContainsFunc(nodes, outlastsIt)
}
