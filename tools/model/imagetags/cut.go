package imagetags

import (
	"slices"
	"strings"

	"pvelens/tools/show"
)

// fromCutList concludes nothing from the absence of a tag. It suggests only what a release channel
// or a rolling tag vouches for.
func (c *catalogue) fromCutList() Verdict {
	current, found := c.currentOfVariant()
	if !found {
		current, found = c.currentRelease()
	}
	if !found || c.running.isDate != current.isDate || c.running.exceeds(current) {
		return c.suggest(c.upToRollingTag(), ListCut)
	}
	// A variant may have ended within v3, so v3-cuda needs a channel of its own.
	isComparable := len(c.running.parts) > 1 || current.tag == c.running.tag
	if isComparable && !current.exceeds(c.running) && c.upTo(current).Current() {
		return Verdict{}
	}
	return c.suggest(c.releasedBy(current), ListCut)
}

// currentOfVariant asks for the tags that the list may lack: release-cuda or v3.1.0 for v3.1.0-cuda.
func (c *catalogue) currentOfVariant() (version, bool) {
	variant := c.running.suffix
	if variant == "" || c.running.inPreview || !strings.HasSuffix(c.running.tag, variant) {
		return version{}, false
	}
	channels := show.Each(releaseChannels, func(channel string) string { return channel + variant })
	for _, v := range append(likeliest(c.newer), c.running) {
		plain, _ := parseVersion(strings.TrimSuffix(v.tag, variant))
		if c.pointsTo(v, channels...) || len(plain.parts) > 1 && c.pointsTo(plain, releaseChannels...) {
			return v, true
		}
	}
	return version{}, false
}

// upToRollingTag returns the later releases of the running major, if a tag such as v2 names one of them.
func (c *catalogue) upToRollingTag() []version {
	later := show.Only(ofMajor(c.newer, c.running), func(v version) bool { return !v.isDate })
	for _, v := range likeliest(later) {
		isUnusable := func(tag string) bool { return tag == v.tag || !IsVersion(tag) }
		if c.pointsTo(v, slices.DeleteFunc(rollingTags(v), isUnusable)...) {
			return show.Only(later, func(w version) bool { return w.tag == v.tag || w.compare(v) < 0 })
		}
	}
	return nil
}
