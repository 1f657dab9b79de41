package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Condition is a state as every screen words it, in the words of Proxmox VE and Docker. The key state in JSON has
// the values of its own tool instead. The zero value was not read.
type Condition struct {
	word string
	// remark follows the word directly, as an exit code does.
	remark string
}

// ConditionOf is for a state that is already in those words.
func ConditionOf[State ~string](state State) Condition {
	return Condition{word: strings.ReplaceAll(string(state), "_", " ")}
}

// Word is the state alone, as in "exited".
func (c Condition) Word() string { return c.word }

// Text is the cell below the header "state", as in "exited (137)".
func (c Condition) Text() string { return c.word + c.remark }

// Phrase is [Condition.Text] for a place without that header.
func (c Condition) Phrase() string { return show.If(c.word == Unknown, "state ") + c.Text() }

// Predicate follows a name in a sentence, as in "has exited (137)".
func (c Condition) Predicate() string {
	switch c.word {
	case parse.StateExited, StackFinished, "failed":
		return "has " + c.Text()
	case parse.StateCreated:
		return "was created, but not started"
	}
	return "is " + c.Text()
}

// Kind is the word under which it is counted. A container that runs counts as running, unless it is unhealthy.
func (c Condition) Kind() string {
	return show.Either(c.word == parse.HealthHealthy || c.word == parse.HealthStarting, Running, c.word)
}

// IsHealth reports whether the word is a health check's result, which may be more recent than the start.
func (c Condition) IsHealth() bool {
	return slices.Contains([]string{parse.HealthHealthy, parse.HealthUnhealthy, parse.HealthStarting}, c.word)
}

// Warning marks a thing on a screen that does not mention those that work. It is "" for them.
func (c Condition) Warning() string {
	works := slices.Contains([]string{Running, "online", "up", StorageActive}, c.Kind()) && c.remark == ""
	return show.If(!works, c.Phrase())
}

// NodeCondition takes nil if it is not known whether the node is online.
func NodeCondition(isOnline *bool, isInMaintenance bool) Condition {
	c := Condition{Unknown, show.If(isInMaintenance, ", in maintenance mode")}
	if isOnline != nil {
		c.word = show.Either(*isOnline, "online", "offline")
	}
	return c
}

// Condition is the guest's status, unless it is a template.
func (g Guest) Condition() Condition {
	return ConditionOf(show.Either(g.Template, "template", g.Status))
}

// Condition is the container's health while it runs with a check, and otherwise its state.
func (c Container) Condition() Condition {
	switch {
	case c.IsFinishedJob:
		return ConditionOf(StackFinished)
	case c.State == parse.StateRunning:
		return ConditionOf(cmp.Or(c.Health, c.State))
	case c.ExitCode != nil:
		return Condition{c.State, fmt.Sprintf(" (%d)", *c.ExitCode)}
	}
	return ConditionOf(c.State)
}

// Condition sums up the service's containers.
func (s StackService) Condition() Condition { return conditionOfGroup(s.State, s.Containers) }

// Condition sums up the stack's containers.
func (r ComposeStack) Condition() Condition {
	return conditionOfGroup(r.State, slices.Concat(show.Each(r.Services, func(s StackService) []Container { return s.Containers })...))
}

// conditionOfGroup avoids the word down, by which Compose means that the containers were removed.
func conditionOfGroup(state string, members []Container) Condition {
	isUnhealthy := func(c Container) bool { return c.Condition().word == parse.HealthUnhealthy }
	hasRun := func(c Container) bool { return c.State != parse.StateCreated && !c.IsFinishedJob }
	switch {
	case state == StackRunning && slices.ContainsFunc(members, isUnhealthy):
		state = parse.HealthUnhealthy
	case state == StackDown:
		state = show.Either(slices.ContainsFunc(members, hasRun), parse.StateExited, parse.StateCreated)
	}
	return ConditionOf(state)
}
