package routes

// restrict notes a rule that applies only to some client addresses.
func (b *builder) restrict(site Site, t target) {
	if t.action == respond {
		return
	}
	if earlier, known := b.restricted[site]; known && !earlier.equal(t) {
		t = target{action: Unknown}
	}
	if b.restricted == nil {
		b.restricted = map[Site]target{}
	}
	b.restricted[site] = t
}

// addRestricted treats a condition on the client as an access list, if all others are turned away.
func (b *builder) addRestricted() {
	for site, t := range b.restricted {
		if b.rules[site].action == respond {
			delete(b.rules, site)
		}
		if forAll, known := b.rules[site]; !known || !forAll.equal(t) { // otherwise that rule keeps its login
			b.add(site, t, false)
		}
	}
	b.restricted = nil
}
