package imagetags

import (
	"slices"

	"pvelens/tools/show"
)

// Choose finds the tags that succeed the running one. Names alone cannot tell a release from a preview or from
// an old, misnamed build, so the version to which latest points is the limit, unless there is further evidence.
func Choose(tag string, l Listing) Verdict {
	running, ok := parseVersion(tag)
	if !ok {
		return chooseWithoutVersion(tag, l)
	}
	c := newCatalogue(running, l)
	verdict := c.choose()
	verdict.LaterSuffix = c.laterSuffix()
	return verdict
}

func (c *catalogue) choose() Verdict {
	if c.Cut {
		return c.fromCutList()
	}
	running := c.running
	current, found := c.currentRelease()
	if !found {
		current, found = c.currentOfVariant()
	}
	switch {
	case !found:
		return c.byNames()
	case running.isDate && !current.isDate:
		return Verdict{Reason: FamilyEnded, Successor: current.tag}
	case !running.exceeds(current):
		return c.upTo(current)
	case running.major()-current.major() > 1 && !c.isEstablished(running):
		return Verdict{Reason: Ambiguous} // the running tag may itself be a misnamed build
	}
	return c.byNames()
}

// releasedBy returns the later tags that are no previews, given the current release.
func (c *catalogue) releasedBy(current version) []version {
	return show.Only(c.newer, func(v version) bool {
		if v.compare(current) == 0 && v.family == current.family {
			return v.tag == current.tag
		}
		return !v.exceeds(current) || v.major() > current.major() && v.major()-current.major() <= 2 && c.isEstablished(v)
	})
}

// upTo chooses with the knowledge of the current release.
func (c *catalogue) upTo(current version) Verdict {
	believed := c.releasedBy(current)
	best := c.best(believed)
	if c.staysBehind(best, current) && !best.hasWord("lts") && !c.pointsTo(best, "lts", "stable") {
		verdict := c.suggest(believed, FamilyEnded)
		verdict.NewMajor, verdict.Successor = "", current.tag
		if current.major() == c.running.major() {
			verdict.SameMajor, verdict.Patch = "", ""
		}
		return verdict
	}
	// A release or two may await promotion. More suggest that latest is no longer maintained.
	ahead := plausible(best, show.Only(c.newer, func(v version) bool { return v.exceeds(best) }))
	if len(ahead) > 0 && (len(ahead) > 2 || ahead[0].major() != best.major()) && !c.isPreview(ahead[0]) {
		if minors := len(newestOfEachMinor(ahead)); minors > 2 && ahead[0].major() == best.major() {
			return c.byNames()
		}
		return c.suggest(believed, Ambiguous)
	}
	return c.suggest(believed, "")
}

// byNames chooses without a current release as the limit.
func (c *catalogue) byNames() Verdict {
	believed := plausible(c.running, c.newer)
	believed = slices.DeleteFunc(believed, c.awaitsRollingTag(believed))
	best := c.best(believed)
	if len(believed) > 0 {
		onlyHashesDiffer := best.compare(c.best(believed[1:])) == 0
		mayBePreview := func(v version) bool {
			return v.tag != c.running.tag && !v.inPreview && c.isPreview(v) && !c.pointsTo(v, rollingTags(v)...)
		}
		if onlyHashesDiffer || mayBePreview(best) || mayBePreview(c.best(ofMajor(believed, c.running))) {
			return Verdict{Reason: Ambiguous}
		}
	}
	mayBeLater := func(v version) bool {
		return v.exceeds(best) && (len(believed) == 0 || len(v.parts) == len(best.parts))
	}
	if best.tag != c.best(c.newer).tag || slices.ContainsFunc(c.releases, mayBeLater) {
		return c.suggest(believed, Ambiguous)
	}
	return c.suggest(believed, "")
}

// awaitsRollingTag tells the last one or two of a major's tags, if a tag such as v2 still names the one before them.
// It looks at the running major and at the highest. More tags suggest that the rolling one is no longer maintained.
func (c *catalogue) awaitsRollingTag(newer []version) func(version) bool {
	const mostAhead = 2
	var ahead []version
	for _, of := range []version{c.running, c.best(newer)} {
		last := ofMajor(append(slices.Clone(newer), c.running), of)
		last = last[:min(mostAhead+1, len(last))]
		if i := slices.IndexFunc(last, func(v version) bool { return c.pointsTo(v, rollingTags(v)...) }); i > 0 {
			ahead = append(ahead, last[:i]...)
		}
	}
	return func(v version) bool {
		return slices.ContainsFunc(ahead, func(w version) bool { return w.tag == v.tag })
	}
}

func ofMajor(versions []version, of version) []version {
	return show.Only(versions, func(v version) bool { return v.major() == of.major() })
}

func (c *catalogue) best(newer []version) version {
	if len(newer) == 0 {
		return c.running
	}
	return newer[0]
}

func (c *catalogue) suggest(believed []version, reason Reason) Verdict {
	verdict := Verdict{Reason: reason}
	for _, v := range slices.Backward(believed) {
		if v.major() == c.running.major() {
			verdict.SameMajor = v.tag
		} else {
			verdict.NewMajor = v.tag
		}
	}
	isPatch := func(v version) bool { return slices.Equal(v.series(), c.running.series()) }
	if i := slices.IndexFunc(believed, isPatch); i >= 0 && believed[i].tag != verdict.SameMajor {
		verdict.Patch = believed[i].tag
	}
	isLater := func(v version) bool { return v.family == c.running.family && v.compare(c.running) > 0 }
	isOldPreview := c.running.prerelease != "" && (len(c.newer) > 0 || slices.ContainsFunc(c.previews, isLater))
	if verdict.Current() && (isOldPreview || c.wasReissued()) {
		verdict.Reason = Ambiguous
	}
	return verdict
}
