package notify

import (
	"cmp"
	"strings"

	"pvelens/tools/history"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

const quorumLost = "The cluster has lost quorum"

// Count says how many problems of each kind the news has, as in "2 warnings, 1 resolved".
func Count(news []history.Piece) string {
	return strings.Join(show.Each(sections(withoutCausesOfRecoveries(news)), func(s section) string { return s.count }), ", ")
}

// title names what the section's first item has lost, or its only item if that is critical or alone in the
// message. It is "" if a count says as much.
func (s section) title(share string, isAlone bool) (title string) {
	n, isCritical := s.needs[0], s.messageType == "failure"
	if n.Code == uptime.NoQuorumCode && isCritical && !isOutage(n) {
		return quorumLost
	}
	if share == Names {
		title = s.headline()
	}
	if title != "" || len(s.needs) > 1 || !isAlone && !isCritical || s.reminds || n.Code == judge.RestartingCode {
		return title
	}
	switch {
	case share != Names && isOutage(n):
		return s.label + ": " + show.Only(s.news, isOutagePiece)[0].Code
	case share != Names:
		return s.label + ": " + n.Code
	}
	n.Who += show.If(len(n.Also) > 0, " and "+show.Many(len(n.Also), "other"))
	label, summary := show.If(s.messageType == "success", s.label+": "), strings.TrimSuffix(n.Brief().Sentence(), ".")
	if s.resolved {
		summary = n.Who + ", was: " + n.Brief().What
	} else if isTunnel(n) { // whose summary names its machine
		label, summary = s.label+": ", n.Summary
	}
	return cmp.Or(plainTitle(label+summary), plainTitle(s.label+": "+n.Code+" on "+n.Who), s.label+": "+n.Code)
}

// plainTitle returns "" for a text that is long, or that quotes a node.
func plainTitle(text string) string {
	const longest = 80
	return show.If(len(text) <= longest && !strings.ContainsAny(text, "\"`\n"), text)
}
