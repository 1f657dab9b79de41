package guestupdates

import (
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Why the package lists cannot tell whether a guest is up to date.
const (
	neverDownloaded = "it has no package lists"
	notCovering     = "its package lists lack most installed packages"
	noSecurityList  = "it has no list of security updates"
)

func setMissing(row *model.NodeUpdates, reason string) {
	row.List, row.Reason = model.ListMissing, reason
}

// setUpdates counts the pending updates if the lists can be trusted. Otherwise, those that they
// show are only a lower bound.
func setUpdates(row *model.NodeUpdates, state parse.AptState, packages []parse.AptPackage, now time.Time, isStale func(age time.Duration) bool) {
	row.Packages = show.Cleaned(pending(packages, state.Held))
	row.Held = len(show.Only(row.Packages, func(u parse.Update) bool { return u.Held }))
	published := securityListDate(state, packages)
	if mirror := mirrorDate(state, packages); !mirror.IsZero() && mirror.Before(published) && isStale(now.Sub(mirror)) {
		published = mirror
	}
	if !published.IsZero() {
		row.ListedAt, row.ListAgeS = show.At(published.Unix()), show.AgeS(now, published.Unix())
	}
	switch {
	case 2*len(show.Only(packages, isListed)) < len(packages):
		setMissing(row, notCovering)
	case published.IsZero():
		setMissing(row, noSecurityList)
	case isStale(now.Sub(published)):
		row.List, row.Reason = model.ListStale, "its package lists are "+show.Long(*row.ListAgeS)+" old"
	default:
		row.List = model.ListValid
		row.Updates = new(len(row.Packages))
		row.Security = new(len(show.Only(row.Packages, func(u parse.Update) bool { return u.Security != "" })))
		return
	}
	row.AtLeast = len(row.Packages)
}

func isListed(p parse.AptPackage) bool {
	return slices.ContainsFunc(p.Versions, func(v parse.AptVersion) bool { return len(v.Suites) > 0 })
}

// securityListDate returns when the newest security list in use was published, or the zero time.
//
// No file records the last successful refresh: APT gives lists the server's time, a restore or a
// clone renews their change time, and stamps are also written after partial failures. Security
// lists are republished every few days, whereas a stable release's own can be months old. APT
// ignores the lists of sources that were removed, so only suites that it names count.
func securityListDate(state parse.AptState, packages []parse.AptPackage) (newest time.Time) {
	for _, p := range packages {
		for _, v := range p.Versions {
			for _, suite := range v.Suites {
				if date := state.Published[suite]; parse.IsSecuritySuite(suite) && date.After(newest) {
					newest = date
				}
			}
		}
	}
	return newest
}

// mirrorDate returns when the distribution's main archive was last fetched, or the zero time. It can be on another
// server than the security list, and its suite of updates is republished as often.
func mirrorDate(state parse.AptState, packages []parse.AptPackage) (newest time.Time) {
	for _, p := range packages {
		for _, v := range p.Versions {
			for _, suite := range v.Suites {
				if date := state.Published[suite+"-updates"]; date.After(newest) {
					newest = date
				}
			}
		}
	}
	return newest
}

// pending returns the upgrades that APT's policy selects. One is a security update if it is or
// supersedes a version of a security suite.
func pending(packages []parse.AptPackage, held []string) (updates []parse.Update) {
	native := nativeArchitecture(packages)
	for _, p := range packages {
		to := slices.IndexFunc(p.Versions, func(v parse.AptVersion) bool { return v.Upgrade })
		from := slices.IndexFunc(p.Versions, func(v parse.AptVersion) bool { return v.Installed })
		if to < 0 || from < to {
			continue
		}
		u := parse.Update{
			Package:  p.Name,
			From:     p.Versions[from].Version,
			To:       p.Versions[to].Version,
			Origin:   show.Join(",", p.Versions[to].Suites...),
			Security: show.If(slices.ContainsFunc(p.Versions[to:from], parse.AptVersion.IsSecurity), "yes"),
			Held:     slices.Contains(held, p.Name),
		}
		if native != "" && p.Architecture != native && p.Architecture != "all" {
			u.Package += ":" + p.Architecture
		}
		updates = append(updates, u)
	}
	return updates
}

func nativeArchitecture(packages []parse.AptPackage) string {
	if dpkg := model.Find(packages, func(p parse.AptPackage) bool { return p.Name == "dpkg" }); dpkg != nil {
		return dpkg.Architecture
	}
	return ""
}
