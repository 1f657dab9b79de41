package find

import (
	"fmt"
	"slices"

	"pvelens/tools/collect/stackread"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/show"
)

// mostRemovals limits the notes of a search, which no page cuts.
const mostRemovals = 5

// searchRemoved matches the stacks that were taken down, and the volumes that they left.
func (f *finder) searchRemoved(runtimes []stackread.Runtime) {
	for _, r := range runtimes {
		if r.Unanswered != nil {
			f.out.NotSearched = append(f.out.NotSearched, "Compose files in "+r.Place.Text()+" ("+r.WhyUnanswered()+")")
		}
		for _, stack := range r.Removed() {
			if why, isMatch := f.matchRemoved(r.Place.Where, stack); isMatch {
				f.add(Find{What: "stack", Name: show.Clean(stack.Name), Where: r.Place.Text(), State: model.StackRemoved, Why: why})
				if len(f.out.Removed) < mostRemovals {
					f.out.Removed = append(f.out.Removed, show.ID(stack.Name)+show.Either(r.Guest == nil, " on ", " in ")+r.Place.Text()+" was removed; "+stack.Removal.String())
				}
			}
		}
	}
}

func (f *finder) matchRemoved(where model.Where, stack stackstate.Stack) (why string, isMatch bool) {
	q := f.query
	if q.text.in(stack.Name) {
		return "", true
	}
	hasPort := func(c stackstate.Claim) bool { return c.Port.Has(q.port.Number, q.port.Protocol) }
	switch {
	case q.port.Number != 0:
		isThere := !q.hasHost() || f.owners[where.Subject("")] || f.isDockerHostAddress(where.Host)
		return fmt.Sprintf("port %d when it runs", q.port.Number), isThere && slices.ContainsFunc(stack.Claims, hasPort)
	case q.address.IsValid():
		return q.address.String() + " when it runs", slices.ContainsFunc(stack.Addresses, q.isAddress)
	}
	if m := model.Find(stack.Former, func(m stackstate.Member) bool { return q.text.in(m.Name) }); m != nil {
		return "had container " + show.ID(m.Name), true
	}
	isVolume := func(name string) bool {
		return show.Either(wholeID.MatchString(name), q.startsID(name), q.text.in(name))
	}
	if i := slices.IndexFunc(stack.Removal.Volumes, isVolume); i >= 0 {
		return "left volume " + Find{What: containerVolume, Name: stack.Removal.Volumes[i]}.shortName(), true
	}
	if i := slices.IndexFunc(stack.Images, q.text.in); i >= 0 {
		return show.Clean(stack.Images[i]), true
	}
	return "", false
}
