package locate

import (
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Choice offers the target as a match of a name.
func (t Target) Choice() show.Choice {
	label := t.String() + show.If(t.Machine.Cluster != "", " in "+show.ID(t.Machine.Cluster))
	return show.Choice{Kind: matchOf(t).Kind, Argument: t.Selector(), Label: label}
}

func ambiguous(text string, found []Target) error {
	return inventory.Ambiguous(text, show.Each(found, Target.Choice)...)
}

// Inexact is the error for a text that has led to a target without naming it.
func Inexact(text string, closest Target) error {
	if len(closest.Services) == 0 { // nothing listens on the port
		closest = Target{Machine: closest.Machine}
	}
	choice := closest.Choice()
	e := session.Errorf(show.NotFound, "nothing matches %s exactly; the closest is %s", show.Quote(text), choice.Label)
	e.Choices = &show.Choices{Name: text, Items: []show.Choice{choice}}
	e.Sought = SoughtBy(text)
	if strings.Contains(strings.TrimPrefix(text, string(e.Sought.Kind)+"/"), "/") {
		e.Sought.Machine = closest.Machine.Subject
	}
	return e.WithHint("for that, use %s", choice.Argument)
}

// choicesOf returns the matches that the error for an ambiguous name lists, and nil for any other.
func choicesOf(err error) []show.Choice {
	if err == nil || session.AsError(err).Choices == nil {
		return nil
	}
	return session.AsError(err).Choices.Items
}
