package usagehistory

import (
	"math"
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
		if before.to < tasks.completeSince && after.from-before.to >= shortestVacancy && wasVacant(readNodeRuns(s, g.In, period.From), before, after) {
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
type run struct {
	from, to, step      int64
	firstSize, lastSize float64
}

func runsOf(series model.Series) (runs []run) {
	for _, sample := range series {
		if len(runs) == 0 || runs[len(runs)-1].to < sample.Start {
			runs = append(runs, run{from: sample.Start, firstSize: sample.Value})
		}
		last := &runs[len(runs)-1]
		last.to, last.step, last.lastSize = sample.End, sample.End-sample.Start, sample.Value
	}
	return runs
}

// nodeRuns are those of all nodes of a cluster, since a guest may have been on any.
type nodeRuns struct {
	runs []run
	// allSince is when the last of their known histories begins.
	allSince int64
}

func readNodeRuns(s *session.Session, c *inventory.Cluster, from int64) nodeRuns {
	type key struct {
		cluster *inventory.Cluster
		from    int64
	}
	found, _ := session.Once(s, key{c, from}, func() (found nodeRuns, _ error) {
		nodes := c.Nodes()
		each := make([][]run, len(nodes))
		concurrent.Limited(historyReads, nodes, func(i int, node string) {
			_ = ReadNode(s, inventory.Site{Cluster: c, Node: node}, func(history parse.RRDHistory) { // a failure leaves it without runs
				each[i] = runsOf(model.SeriesOf(history, "memtotal", model.Period{From: from, To: s.Judged.Unix()}))
			})
		})
		for _, runs := range each {
			since := s.Judged.Unix()
			if len(runs) > 0 {
				since = runs[0].from
			}
			found.runs, found.allSince = append(found.runs, runs...), max(found.allSince, since)
		}
		return found, nil
	})
	return found
}

// wasVacant reports whether a gap is the guest's alone. One that was rescued from a node that is still off, or was
// reinstalled, has kept its size.
func wasVacant(nodes nodeRuns, before, after run) bool {
	const rounding = 0.01
	endsWithIt := func(node run) bool { return max(node.to-before.to, before.to-node.to) <= max(node.step, before.step) }
	outlastsIt := func(node run) bool { return node.from < before.to && before.to < node.to }
	isResized := math.Abs(after.firstSize-before.lastSize) > rounding*before.lastSize
	return slices.ContainsFunc(nodes.runs, outlastsIt) && !slices.ContainsFunc(nodes.runs, endsWithIt) && (nodes.allSince < before.to || isResized)
}
