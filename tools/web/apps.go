package web

import (
	"cmp"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/protection"
	"pvelens/tools/show"
)

// An appCard is one entry of the start page.
type appCard struct{ Name, URL, Detail, Warning string }

// appCards gives each application a card, and one more for each further link of a stack. Those with a link come
// first, each by name.
func appCards(all []apps.App) (cards []appCard) {
	warning := func(c model.Condition, p protection.Protection) string {
		return show.Join(", ", c.Warning(), p.DataWarning())
	}
	for _, a := range all {
		where := a.Host
		if a.Guest != 0 {
			where = show.Join(" in ", show.Guest(a.GuestType, a.Guest, a.GuestName), a.Cluster)
		}
		cards = append(cards, appCard{Name: a.Title(), URL: a.URL, Detail: show.Join(" · ", a.Version, where), Warning: warning(a.Condition, a.Protection)})
		for _, p := range a.Others {
			cards = append(cards, appCard{Name: p.Name, URL: p.URL, Detail: show.Join(" · ", p.Version, where), Warning: warning(p.Condition, p.Protection)})
		}
	}
	show.Sort(cards, func(a, b appCard) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return show.ProblemsFirst(cards, func(c appCard) bool { return c.URL != "" })
}
