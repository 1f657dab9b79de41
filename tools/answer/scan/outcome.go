package scan

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// prepare fetches the sources of a check and reports whether it can run. If not, the target has
// recorded why.
func (t *Target) prepare(check judge.Check) bool {
	needsNode := check.Scope == judge.ScopeNode || check.Scope == judge.ScopeGuest
	if needsNode && t.Entry == nil && !check.Offline {
		t.Miss(t.unreachable)
		return false
	}
	if t.Cluster != nil && !check.HostOnly {
		t.Session.Miss(t.Cluster.Of.Server.Name(), t.Cluster.Of.Unread(clusterFiles))
		inventory.MissOldFiles(t.Session, t.Cluster.Of)
	}
	if check.Scope == judge.ScopeGuest && !t.prepareGuest(check) {
		return false
	}
	if check.Deep && !t.Deep {
		t.LeftToDeepScan()
		return false
	}
	errs := concurrent.Each(slices.Concat(check.Requires, check.Uses), func(source judge.Input) error {
		_, err := t.Fetch(source)
		return err
	})
	ready := true
	for _, err := range errs[:len(check.Requires)] {
		if err != nil {
			t.Miss(err)
			ready = false
		}
	}
	return ready
}

func (t *Target) prepareGuest(check judge.Check) bool {
	if t.Guest == nil { // the inventory has reported the missing configuration
		t.Session.Incomplete()
		return false
	}
	inventory.MissBadLines(t.Session, t.Guest.Config)
	switch status := t.Guest.Row.Status; {
	case status == model.Unknown && t.Entry != nil:
		t.Session.Incomplete()
		return !check.Running
	case status == model.Unknown && check.Running:
		t.Miss(t.unreachable)
		return false
	case check.Running && status != model.Running:
		t.NotApplicable("the guest is not running")
		return false
	}
	return true
}

func (t *Target) outcome(ran bool, findings []judge.Finding) judge.CheckOutcome {
	outcome := judge.CheckOutcome{Subject: t.Subject, State: judge.CheckPassed, Ran: ran && !t.decidesNothing, Gaps: t.gaps(), Settled: t.settled}
	reads := t.Session.Reads()
	if len(reads) > 0 || len(t.listed) > 0 || t.Undecided != nil {
		outcome.Trace = &judge.CheckTrace{Reads: reads, Listed: t.listed, Undecided: t.Undecided}
	}
	switch failure := slices.IndexFunc(outcome.Gaps, isFailure); {
	case failure >= 0:
		outcome.State = judge.CheckCouldNotRun
		outcome.Reason = outcome.Gaps[failure].Message
	case len(outcome.Gaps) > 0:
		outcome.State = judge.CheckSkipped
		outcome.Reason = outcome.Gaps[0].Message
	case t.notApplicable != "":
		outcome.State = judge.CheckNotApplicable
		outcome.Reason = t.notApplicable
	case t.notJudged != "":
		outcome.State = judge.CheckSkipped
		outcome.Reason = t.notJudged
	}
	for _, f := range findings {
		if f.Severity != judge.Info {
			outcome.State = judge.CheckFailed
			outcome.Failed = append(outcome.Failed, judge.FindingRef{Code: f.Code, Subject: f.Subject})
		} else if f.Accepted != "" && outcome.Reason == "" {
			outcome.Reason = f.Code + " is accepted"
		}
	}
	return outcome
}

func isFailure(gap show.Problem) bool { return !gap.Cause.IsLimit() }

// gaps returns what the check missed, with nodes under their Proxmox names.
func (t *Target) gaps() []show.Problem {
	gaps := t.Session.Gaps()
	if !t.Session.IsComplete() && !slices.ContainsFunc(gaps, isFailure) {
		gaps = append(gaps, show.Problem{Code: show.Internal, Message: "its state or configuration could not be read"})
	}
	if t.Cluster == nil {
		return gaps
	}
	filesUnread := t.Cluster.Of.Unread(clusterFiles) != nil || !model.Quorate(t.Cluster.Of.State)
	for i, gap := range gaps {
		gaps[i].Node = t.Cluster.Of.NodeName(gap.Node)
		if filesUnread && isFailure(gap) { // cluster files concern every node
			gaps[i].Node = ""
		}
	}
	return gaps
}
