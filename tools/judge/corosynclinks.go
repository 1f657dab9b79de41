package judge

import (
	"fmt"

	"pvelens/allowlist"
	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "corosync-links",
		Title:    "Corosync links",
		Scope:    ScopeNode,
		Requires: []Input{journalSource},
	}, checkCorosyncLinks, Rule{
		Code:     "COROSYNC_LINK",
		Severity: Warning,
		Priority: priorityHA,
		Keyed:    true,
		Event:    true,
		Why:      "An unreliable cluster network costs quorum, and makes nodes with HA guests self-fence.",
		Detection: "Corosync logged three lost links or tokens, or 100 retransmits, within a day, or a link to an online node is still " +
			"down. A peer's clean shutdown does not count.",
		Notes: "For lost links and self-fencing, it names a port that went down, a stalled node, " +
			"a running backup, or unanswered packets of the full MTU. A link that has been " +
			"down for over seven days without a new message is no longer reported.",
		Remedy: &Remedy{
			Advice:   "Check the cables and switch, and keep backup and storage traffic off the corosync network.",
			Commands: []Command{onNode("corosync-cfgtool", "-n")},
		},
	})
}

const (
	corosyncLossesPerDay      = 3
	corosyncRetransmitsPerDay = 100
)

func checkCorosyncLinks(t *Target) []*Finding {
	if !inCluster(t) {
		t.NotApplicable("the node is not in a cluster")
		return nil
	}
	var findings []*Finding
	links := journalEvents(t, allowlist.EventKnetDown, allowlist.EventKnetUp)
	for key, history := range links.groupBy(func(e parse.JournalEvent) string { return e.Name + "/" + e.Info }) {
		if f := corosyncLink(t, history); f != nil {
			findings = append(findings, f.keyed(key).causedBy(corosyncCause(t)))
		}
	}
	if tokens := journalEvents(t, allowlist.EventTokenLost); findings == nil && tokens.busiestDay() >= corosyncLossesPerDay {
		f := tokens.report(t, "COROSYNC_LINK", "", t.Subject, "corosync lost its token")
		findings = append(findings, explainClusterLosses(t, f, tokens).keyed("token").causedBy(corosyncCause(t)))
	}
	if lost := journalEvents(t, allowlist.EventRetransmit); findings == nil && lost.busiestDay() >= corosyncRetransmitsPerDay {
		f := lost.report(t, "COROSYNC_LINK", "", t.Subject, "corosync had to retransmit messages")
		findings = append(findings, explainClusterLosses(t, f, lost).keyed("retransmits").causedBy(corosyncCause(t)))
	}
	return findings
}

func corosyncLink(t *Target, history eventSeries) *Finding {
	last := history.last()
	peer := estate.Find(t.View.State.Members.Nodes, func(m parse.Member) bool {
		return m.ID != nil && fmt.Sprint(*m.ID) == last.Name
	})
	if peer == nil {
		return nil
	}
	label := fmt.Sprintf("corosync link %s to %s", show.ID(last.Info), show.ID(peer.Name))
	shutdowns := journalEvents(t, allowlist.EventPeerShutdown).byName()[last.Name]
	drops := history.of(allowlist.EventKnetDown).where(func(e parse.JournalEvent) bool {
		return !shutdowns.between(e.Time-60, e.Time+5)
	})
	if drops.busiestDay() >= corosyncLossesPerDay {
		return explainClusterLosses(t, drops.report(t, "COROSYNC_LINK", "", t.Subject, label+" went down"), drops)
	}
	// The peer is online through another link.
	stillDown := last.Kind == allowlist.EventKnetDown && last.Time >= nodeBootTime(t) && estate.ValueOr(peer.Online, false)
	if stillDown && !history.ongoing(t) {
		return t.Judge.Find("COROSYNC_LINK", "", t.Subject, label+" has been down since "+nodeTime(t, last.Time))
	}
	return nil
}
