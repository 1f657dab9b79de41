package imagetags

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/show"
)

// releaseChannels are the tags by which a publisher names the current release, in the order of preference.
var releaseChannels = []string{"latest", "stable", "release"}

// A Listing is what a registry says about one repository.
type Listing struct {
	Tags []string
	// Cut is set if there are further tags.
	Cut bool
	// Digest returns "" for a tag that does not exist. Each new tag costs a request.
	Digest func(tag string) string
}

// A catalogue is a Listing as seen from the running tag. Its lists begin with the highest version.
type catalogue struct {
	Listing
	listed   map[string]bool
	running  version
	all      []version
	newer    []version // the later releases of its family
	releases []version // of all families: the shortest tag of each full version
	previews []version
}

func newCatalogue(running version, l Listing) *catalogue {
	c := &catalogue{Listing: l, running: running, listed: map[string]bool{}}
	for _, tag := range l.Tags {
		if v, ok := parseVersion(tag); ok && !c.listed[tag] {
			c.all = append(c.all, v)
		}
		c.listed[tag] = true
	}
	show.Sort(c.all, func(a, b version) int {
		return cmp.Or(slices.Compare(b.parts, a.parts), len(a.tag)-len(b.tag), cmp.Compare(b.tag, a.tag))
	})
	for _, v := range c.all {
		if v.family == running.family && v.prerelease == "" && v.tag != running.tag && v.compare(running) >= 0 {
			c.newer = append(c.newer, v)
		}
		if v.prerelease != "" || v.inPreview {
			c.previews = append(c.previews, v)
		} else if len(c.releases) == 0 || c.releases[len(c.releases)-1].exceeds(v) {
			c.releases = append(c.releases, v)
		}
	}
	show.Sort(c.newer, func(a, b version) int { return b.compare(a) })
	return c
}

// pointsTo reports whether one of the tags names the same image as v.
func (c *catalogue) pointsTo(v version, tags ...string) bool {
	return slices.ContainsFunc(tags, func(tag string) bool {
		return (c.listed[tag] || c.Cut) && c.Digest(tag) != "" && c.Digest(tag) == c.Digest(v.tag)
	})
}

// currentRelease searches the likeliest versions for the one to which a release channel points.
func (c *catalogue) currentRelease() (version, bool) {
	if c.running.inPreview {
		return version{}, false
	}
	candidates := []version{c.running}
	// An image can also be tagged with a date or the version of its runtime, so tags like the running one go first.
	isAlike := func(v version) bool {
		return v.isDate == c.running.isDate && slices.Contains([]string{"", "v", c.running.prefix}, v.prefix)
	}
	own, others := likeliest(c.newer), likeliest(show.Only(c.releases, isAlike))
	for i := range max(len(own), len(others)) {
		if i < len(own) {
			candidates = append(candidates, own[i])
		}
		if i < len(others) {
			candidates = append(candidates, others[i])
		}
	}
	candidates = append(candidates, likeliest(c.releases)...)
	for _, channel := range releaseChannels {
		for _, v := range candidates {
			if c.pointsTo(v, channel) {
				return v, true
			}
		}
	}
	return version{}, false
}

// likeliest returns the highest tags of the highest majors, then of the highest minors, then of all.
func likeliest(versions []version) []version {
	const each = 4
	majors := slices.CompactFunc(slices.Clone(versions), func(a, b version) bool { return a.major() == b.major() })
	minors := newestOfEachMinor(versions)
	return slices.Concat(majors[:min(each, len(majors))], minors[:min(each, len(minors))], versions[:min(2*each, len(versions))])
}

func newestOfEachMinor(versions []version) []version {
	return slices.CompactFunc(slices.Clone(versions), func(a, b version) bool {
		return slices.Equal(a.series(), b.series())
	})
}

// wasReissued reports whether the current release is the running version with another suffix, such as that of a
// hotfix. A running tag with a variant differs from the current release anyway.
func (c *catalogue) wasReissued() bool {
	const most = 6
	siblings := show.Only(c.all, func(v version) bool {
		return v.prefix == c.running.prefix && slices.Equal(v.parts, c.running.parts) && v.prerelease == "" && !v.inPreview
	})
	hasVariant := len(c.running.suffix) > 1
	return !hasVariant && !c.pointsTo(c.running, releaseChannels...) &&
		slices.ContainsFunc(siblings[:min(most, len(siblings))], func(v version) bool { return c.pointsTo(v, releaseChannels...) })
}

// staysBehind reports whether v is older than the current release. A tag such as 1.2 can be older than 1.2.1, if it
// is a release of its own or its variant is no longer built.
func (c *catalogue) staysBehind(v, current version) bool {
	if current.exceeds(v) || v.exceeds(current) || len(v.parts) >= len(current.parts) {
		return current.exceeds(v)
	}
	isOfVariant := func(w version) bool { return w.prefix == v.prefix && w.suffix == v.suffix && w.prerelease == "" }
	if isOfVariant(current) {
		return !c.pointsTo(v, current.tag)
	}
	last := slices.IndexFunc(c.all, func(w version) bool { return isOfVariant(w) && !w.exceeds(v) })
	return last >= 0 && current.exceeds(c.all[last]) && c.pointsTo(v, c.all[last].tag)
}

// rollingTags would follow the releases of v's major.
func rollingTags(v version) []string {
	major := strconv.Itoa(v.major())
	return []string{major, "v" + major, v.prefix + major + v.suffix}
}

// isEstablished reports whether v's major has a rolling tag and several releases.
func (c *catalogue) isEstablished(v version) bool {
	if !slices.ContainsFunc(rollingTags(v), func(tag string) bool { return c.listed[tag] }) {
		return false
	}
	first, _ := slices.BinarySearchFunc(c.releases, v, func(r, v version) int { return cmp.Compare(v.parts[0], r.parts[0]) })
	return first+1 < len(c.releases) && c.releases[first+1].major() == v.major()
}

// isPreview reports whether a tag that looks like a release names the image of a preview.
func (c *catalogue) isPreview(v version) bool {
	twin := slices.IndexFunc(c.previews, func(p version) bool { return slices.Equal(p.parts, v.parts) })
	if twin >= 0 && c.pointsTo(v, c.previews[twin].tag) || c.pointsTo(v, previewChannels...) {
		return true
	}
	plain, isVariant := parseVersion(strings.TrimSuffix(v.tag, v.suffix))
	if !isVariant || plain.tag == v.tag {
		return false
	}
	channels := show.Each(previewChannels, func(channel string) string { return channel + v.suffix })
	return c.pointsTo(v, show.Only(channels, func(tag string) bool { return c.listed[tag] })...) ||
		c.listed[plain.tag] && c.isPreview(plain) && !c.pointsTo(plain, releaseChannels...) && !c.pointsTo(plain, rollingTags(plain)...)
}

// plausible returns the versions that can be reached from start without a leap in their numbers.
func plausible(start version, versions []version) (reached []version) {
	highest := slices.Clone(start.parts)
	for _, v := range slices.Backward(versions) {
		leaps := v.parts[0]-highest[0] > max(3, highest[0]/2)
		for i, part := range v.parts {
			leaps = leaps || part >= 99 && part/10 > highest[i]
		}
		if leaps {
			continue
		}
		for i, part := range v.parts {
			highest[i] = max(highest[i], part)
		}
		reached = append(reached, v)
	}
	slices.Reverse(reached)
	return reached
}
