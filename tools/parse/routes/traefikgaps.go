package routes

import "slices"

// addScope adds the rule for a scope, and leaves the paths that it excludes to rules of lower priority.
func (t *traefik) addScope(s scope, site Site, to target, priority int) {
	root := site.Root()
	if !t.spend((1 + len(s.excluded)) * (1 + len(t.gaps[root]))) {
		return
	}
	if s.restricted && !s.conditional && s.excluded == nil {
		if !t.hidden(site) {
			t.restrict(site, to)
		}
		return
	}
	s.conditional = s.conditional || s.restricted
	var opened []Site
	for _, excluded := range s.excluded {
		gap := root
		gap.Path, gap.Exact = excluded.path, excluded.exact
		if gap.contains(site) {
			return
		}
		if site.contains(gap) && !s.conditional && (!t.hidden(gap) || slices.Contains(t.gaps[root], gap)) {
			opened = append(opened, gap)
		}
	}
	if !s.conditional {
		t.fillGaps(site, to, opened)
	}
	t.addRule(site, to, s.conditional, priority)
	t.gaps[root] = append(t.gaps[root], opened...)
}

// fillGaps gives a rule the requests that earlier ones exclude, unless it excludes them too.
func (t *traefik) fillGaps(site Site, to target, excluded []Site) {
	root := site.Root()
	t.gaps[root] = slices.DeleteFunc(t.gaps[root], func(gap Site) bool {
		if slices.Contains(excluded, gap) {
			return false
		}
		if site.contains(gap) {
			t.addOnce(gap, to)
			return true
		}
		if gap.contains(site) {
			t.addOnce(site, to)
		}
		return false
	})
}

// closeGaps leaves what no rule has taken to Traefik's own response.
func (t *traefik) closeGaps() {
	for _, gaps := range t.gaps {
		for _, gap := range gaps {
			t.addOnce(gap, target{action: respond})
		}
	}
}

func (t *traefik) addOnce(site Site, to target) {
	if _, taken := t.rules[site]; !taken {
		t.add(site, to, false)
	}
}

// contains reports whether a site's path takes all requests for that of another.
func (s Site) contains(other Site) bool { return s.covers(other.Path) && (other.Exact || !s.Exact) }
