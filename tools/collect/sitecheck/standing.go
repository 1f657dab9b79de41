package sitecheck

import (
	"slices"

	"pvelens/tools/judge"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// StandingFindings are those of the last scan that saw a site work, as far as they could break a site.
type StandingFindings []standingFinding

// A standingFinding counts as new once its severity or the number of its failed parts changes.
type standingFinding struct {
	Code     string         `json:"code"`
	Subject  string         `json:"subject"`
	Key      string         `json:"key,omitempty"`
	Severity judge.Severity `json:"severity"`
	Parts    int            `json:"parts,omitempty"`
	// StopsWrites tells a filesystem that is full from one that nearly is.
	StopsWrites bool `json:"stops_writes,omitempty"`
}

func asStanding(f judge.Finding) standingFinding {
	return standingFinding{f.Code, f.Subject, f.Key, f.Severity, f.FailedParts(), f.StopsWrites()}
}

// HasAll reports whether there are findings, and none of them is new.
func (s StandingFindings) HasAll(findings []judge.Finding) bool {
	isNew := func(f judge.Finding) bool { return !slices.Contains(s, asStanding(f)) }
	return len(findings) > 0 && !slices.ContainsFunc(findings, isNew)
}

// A workingScan is the last scan that saw some sites work. Usually all sites share the latest.
type workingScan struct {
	URLs     []string         `json:"urls"`
	Findings StandingFindings `json:"findings"`
}

func (w workingScan) equal(other workingScan) bool {
	return slices.Equal(w.URLs, other.URLs) && slices.Equal(w.Findings, other.Findings)
}

// StandingFor returns the findings with which a site has worked.
func StandingFor(s *session.Session, site *uptime.Site) StandingFindings {
	type key struct{}
	scans, _ := session.Once(s, key{}, func() ([]workingScan, error) { return knownMemory(s).WorkedWith, nil })
	for _, scan := range scans {
		if slices.Contains(scan.URLs, site.URL()) {
			return scan.Findings
		}
	}
	return nil
}

// NoteStanding remembers the findings of a whole scan for those of its sites whose application works.
func (p *Plan) NoteStanding(sites []*uptime.Site, findings []judge.Finding) error {
	if p.s.Source != "" || p.wasUnsaved {
		return nil
	}
	var latest workingScan
	for _, site := range sites {
		if (site.State() == uptime.Up || site.PassesHealthCheck()) && site.Degraded == "" && site.Intermittence() == "" {
			latest.URLs = append(latest.URLs, site.URL())
		}
	}
	for _, f := range findings {
		if judge.RuleOf(f.Code).Path.Effect != 0 && !f.IsLatent() {
			latest.Findings = append(latest.Findings, asStanding(f))
		}
	}
	if slices.EqualFunc(p.known.workedWith(latest), p.known.WorkedWith, workingScan.equal) {
		return nil
	}
	return changeMemory(p.s.History, func(m *memory) error {
		m.WorkedWith = m.workedWith(latest)
		return nil
	})
}

// workedWith returns the scans to keep after a new one.
func (m *memory) workedWith(latest workingScan) []workingScan {
	scans := []workingScan{latest}
	for _, earlier := range m.WorkedWith {
		earlier.URLs = show.Only(earlier.URLs, func(url string) bool { return m.Watchlist[url].Watched && !slices.Contains(latest.URLs, url) })
		scans = append(scans, earlier)
	}
	return slices.DeleteFunc(scans, func(scan workingScan) bool { return len(scan.URLs) == 0 || len(scan.Findings) == 0 })
}
