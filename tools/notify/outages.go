package notify

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/history"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// An item in which a site is down begins with that site instead of a label and a machine, and ends with
// the next step. Its recovery is one sentence.

const retireWithoutNames = "Its container, route or guest was removed or stopped. If that is intended, pvelens status shows how to retire the site."

func isOutagePiece(p history.Piece) bool { return uptime.IsOutage(p.Code, p.Key) }

func isOutage(n judge.Need) bool { return len(n.Sites) > 0 }

func isTunnel(n judge.Need) bool { return judge.Finding{Code: n.Code}.IsTunnelDown() }

func isRetirable(p history.Piece) bool {
	return slices.ContainsFunc(p.Evidence, func(e judge.Evidence) bool { return e.Name == uptime.RetirableEvidence })
}

// withoutCausesOfRecoveries leaves out what has ended together with the outage that it explained.
func withoutCausesOfRecoveries(news []history.Piece) []history.Piece {
	isBack := func(url string) bool {
		return slices.ContainsFunc(news, func(p history.Piece) bool { return p.What == history.Resolved && p.Key == url && isOutagePiece(p) })
	}
	wasDown := func(url string) bool {
		return slices.ContainsFunc(news, func(p history.Piece) bool {
			return p.What == history.Resolved && p.Key == url && p.Code == uptime.DownCode
		})
	}
	return show.Only(news, func(p history.Piece) bool {
		if p.What != history.Resolved || p.Outage == nil {
			return true
		}
		return !slices.ContainsFunc(p.Outage.Sites, isBack) && (p.Code != uptime.UnwatchedCode || !wasDown(p.Key))
	})
}

// headline names the sites or the tunnel of the section's first item, if it is an outage.
func (s section) headline() string {
	outages := show.Only(s.needs, isOutage)
	if len(outages) == 0 {
		return show.If(s.messageType == "failure" && isTunnel(s.needs[0]), "A Cloudflare tunnel is down")
	}
	sites := outages[0].Sites
	if s.resolved {
		sites = show.Each(s.recoveries()[0], func(p history.Piece) string { return p.Key })
	}
	name := uptime.LabelOf(sites[0]) + show.If(len(sites) > 1, " and "+show.Many(len(sites)-1, "other site"))
	switch isDown := slices.ContainsFunc(outages[0].Members, func(f judge.FindingRef) bool { return f.Code == uptime.DownCode }); {
	case s.resolved:
		return "Resolved: " + name
	case isDown:
		return name + show.Either(len(sites) == 1, " is down", " are down")
	}
	return name + " cannot be checked"
}

// recoveries groups the sites whose outages began together.
func (s section) recoveries() (groups [][]history.Piece) {
	for _, group := range show.Groups(show.Only(s.news, isOutagePiece), func(p history.Piece) string { return p.Code + p.Since }) {
		groups = append(groups, group)
	}
	return groups
}

func (s section) outageLines() []string {
	if s.resolved {
		return show.Each(s.recoveries(), func(group []history.Piece) string {
			text := uptime.Recovery(show.Each(group, func(p history.Piece) string { return p.Key }), group[0].Code, group[0].Outage.Lasted())
			if missed := group[0].Outage.Diagnosis().Sentence; missed != "" {
				text += " The alert of " + group[0].Since + " could not be delivered: " + missed
			}
			return text
		})
	}
	return show.Each(show.Only(s.needs, isOutage), func(n judge.Need) string {
		sites := show.Only(s.news, func(p history.Piece) bool { return slices.Contains(n.Sites, p.Key) })
		flaps := slices.ContainsFunc(sites, func(p history.Piece) bool { return p.Outage.Flaps() })
		text, report := show.Sentence(n.What), uptime.Report{}
		if i := slices.IndexFunc(sites, func(p history.Piece) bool { return p.Outage.Diagnosis().Sentence != "" }); i >= 0 {
			report = sites[i].Outage.Diagnosis()
			text = show.Join(" ", report.Sentence, alsoDown(n.Sites, sites[i].Key))
		} else if len(sites) > 0 {
			text = show.Join(" ", text, beginning(sites[0]))
		}
		return show.Join("\nNext: ", show.Join(" ", text, show.If(flaps, uptime.Flapping)), nextStep(report, n.Remedy, slices.ContainsFunc(sites, isRetirable)))
	})
}

func alsoDown(urls []string, except string) string {
	others := show.Only(urls, func(url string) bool { return url != except })
	return show.If(len(others) > 0, "Also down: "+show.Few(show.Each(others, uptime.LabelOf))+".")
}

// beginning is empty unless a probe before the scan has seen the outage.
func beginning(p history.Piece) string {
	began := p.Outage.Diagnosis().Began
	return show.If(!began.IsZero(), "It began at "+show.At(began.Unix())+".")
}

// outageWithoutNames is the entry of one outage: its sites, and then the code of its cause.
func (s section) outageWithoutNames(n judge.Need) string {
	var code string
	var subjects []string
	for _, p := range s.news {
		if slices.Contains(n.Sites, p.Key) && isOutagePiece(p) && cmp.Or(code, p.Code) == p.Code {
			code, subjects = p.Code, append(subjects, p.Subject)
		}
	}
	own := s
	own.news = show.Only(s.news, func(p history.Piece) bool {
		return slices.Contains(n.Sites, p.Key) || p.Code == n.Code && p.Key == n.Key
	})
	text := own.withoutNames(code, subjects) + show.If(len(subjects) > 1, show.Either(s.resolved, ".", "")+" This concerns "+show.Many(len(subjects), "site")+".")
	if !uptime.IsOutage(n.Code, n.Key) {
		text += " Cause: " + own.withoutNames(n.Code, []string{n.Subject})
	}
	return s.label + ": " + text
}

// nextStep prefers the advice of why, if that was asked. It has no command but the one that retires a site,
// since an alert must be of use without a terminal.
func nextStep(why uptime.Report, r *judge.Remedy, isRetirable bool) string {
	switch {
	case r == nil:
		return why.Next
	case !isRetirable || len(r.Commands) != 1:
		return cmp.Or(why.Next, r.Advice)
	case why.Next == "", why.OffersRetirement:
		return strings.TrimSuffix(cmp.Or(why.Next, r.Advice), ".") + ": " + r.Commands[0].Line
	}
	return why.Next + " If this is intended, retire it: " + r.Commands[0].Line
}
