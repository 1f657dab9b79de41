package web

import (
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/show"
)

// An appCard is one entry of the start page.
type appCard struct{ Name, URL, Detail, Warning string }

// appCards gives each application a card, and one more for each further link of a stack. Those with a link come first.
func appCards(all []apps.App) (cards []appCard) {
	for _, a := range all {
		where := a.Host
		if a.Guest != 0 {
			where = show.Join(" in ", show.Guest(a.GuestType, a.Guest, ""), a.Cluster)
		}
		state := func(state string) string { return show.If(state != model.Running && state != model.Unknown, state) }
		cards = append(cards, appCard{
			Name: a.Title(), URL: a.URL,
			Detail: show.Join(" · ", a.Version, where), Warning: show.Join(", ", state(a.State), a.DataWarning()),
		})
		for _, p := range a.Others {
			cards = append(cards, appCard{Name: p.Name, URL: p.URL, Detail: show.Join(" · ", p.Version, where), Warning: state(p.State)})
		}
	}
	return show.ProblemsFirst(cards, func(c appCard) bool { return c.URL != "" })
}
