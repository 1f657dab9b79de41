package inventory

import (
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/userinput"
)

// GuestsSelected returns the guests that a selector names or that have its tag.
func (inv *Inventory) GuestsSelected(selector userinput.FindingSelector) []*Place {
	if selector.Subject != "" {
		if p, err := inv.Find(Text(selector.Subject)); err == nil {
			return []*Place{p}
		}
	}
	var selected []*Place
	for _, c := range inv.Clusters {
		for _, p := range inv.Places(c) {
			named := selector.Subject != "" && strings.EqualFold(p.Name, selector.Subject) // names need not be unique
			tagged := selector.Tag != "" && slices.ContainsFunc(p.Tags, func(tag string) bool { return strings.EqualFold(tag, selector.Tag) })
			if named || tagged {
				selected = append(selected, p)
			}
		}
	}
	return selected
}

// IgnoresForGuest reports whether the profile ignores a code for the guest that a subject belongs
// to, by the guest's name, VMID or tag. That includes the guest's Compose stacks.
func IgnoresForGuest(s *session.Session, code, subject string) bool {
	inv := Last(s)
	if inv == nil || len(s.Profile.Ignore) == 0 {
		return false
	}
	type cacheKey struct{ inv *Inventory }
	type entry struct{ code, guest string }
	ignored, _ := session.Once(s, cacheKey{inv}, func() (map[entry]bool, error) {
		entries := map[entry]bool{}
		for _, text := range s.Profile.Ignore {
			selector, _ := userinput.Selector(text) // validated when the profile was loaded
			for _, p := range inv.GuestsSelected(selector) {
				entries[entry{selector.Code, p.Subject()}] = true
			}
		}
		return entries, nil
	})
	return ignored[entry{code, model.ThingOf(subject).Guest()}]
}
