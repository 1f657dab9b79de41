// Package trace follows the path from a node to a service and on to its dependencies, and observes
// what is broken. Package diagnosis decides which break matters.
package trace

import (
	"time"

	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
)

// A State is the result of a step.
type State string

// The states.
const (
	OK      State = "ok"
	Unknown State = "unknown"
	// Suspect marks what could explain trouble, but is also found on healthy systems.
	Suspect State = "suspect"
	Broken  State = "broken"
	// Off marks a machine that is switched off, to which no check objects.
	Off State = "off"
)

// A Step is one observation on the path. A stage can have several.
type Step struct {
	Stage impact.Stage `json:"step"`
	State State        `json:"state"`
	Text  string       `json:"text"`
	// Clause has the parts of Text, for a step about errors.
	Clause phrase.Clause `json:"-"`
	// ErrorsSince is the time that Clause gives for the start of the errors, or zero.
	ErrorsSince time.Time `json:"-"`
	// Part names what an unknown step leaves unchecked, if its stage would say too little.
	Part string `json:"-"`
	// First marks the step that holds or leads to the first break.
	First bool `json:"first_break,omitempty"`
}

// A Break is the place where the path first breaks.
type Break struct {
	// Subject is that of its machine, which is another one if a dependency is broken.
	Subject string         `json:"subject"`
	Who     string         `json:"who"`
	Stage   impact.Stage   `json:"step"`
	Role    diagnosis.Role `json:"role"`
	What    string         `json:"what"`
	// Via lists the dependencies that lead to it.
	Via []string `json:"via,omitempty"`
	// Code is set if a finding describes it. Otherwise Next says what to do.
	Code string `json:"code,omitempty"`
	Next string `json:"next_step,omitempty"`
}

// A Link is one end of a dependency.
type Link struct {
	Who string `json:"who"`
	// Subject is absent for a machine outside the profile.
	Subject string `json:"subject,omitempty"`
	Reason  string `json:"reason"`
}

// A Change was made recently inside a machine. It is a lead, and may be unrelated.
type Change struct {
	At   string `json:"at"`
	Who  string `json:"who"`
	What string `json:"what"`
}

// A Result is what following the path adds to a diagnosis.
type Result struct {
	FirstBreak         *Break   `json:"first_break,omitempty"`
	Path               []Step   `json:"path,omitempty"`
	PossibleCauses     []string `json:"possible_causes,omitempty"`
	MorePossibleCauses int      `json:"more_possible_causes,omitempty"`
	DependsOn          []Link   `json:"depends_on,omitempty"`
	MoreDependsOn      int      `json:"more_depends_on,omitempty"`
	NeededBy           []Link   `json:"needed_by,omitempty"`
	MoreNeededBy       int      `json:"more_needed_by,omitempty"`
	// SitesThatStop and SitesThatMayFail say what the loss of the subject would do, not what has happened.
	SitesThatStop        []string `json:"sites_that_stop_without_it,omitempty"`
	MoreSitesThatStop    int      `json:"more_sites_that_stop_without_it,omitempty"`
	SitesThatMayFail     []string `json:"sites_that_may_fail_without_it,omitempty"`
	MoreSitesThatMayFail int      `json:"more_sites_that_may_fail_without_it,omitempty"`
	// DependencyNote says why these lists may be incomplete.
	DependencyNote string `json:"dependency_note,omitempty"`
	// Leads has the changes that are most likely to matter first.
	Leads     []Change `json:"leads,omitempty"`
	MoreLeads int      `json:"more_leads,omitempty"`
	// CannotSee lists where a fault would have gone unnoticed.
	CannotSee []string `json:"cannot_see,omitempty"`
}

// MarkOff turns the first break into a step that is merely [Off].
func (r *Result) MarkOff() {
	for i, step := range r.Path {
		if step.First {
			r.Path[i] = Step{Stage: step.Stage, State: Off, Text: step.Text + ". " + r.FirstBreak.Next}
		}
	}
	r.FirstBreak = nil
}
