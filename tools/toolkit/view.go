package toolkit

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Columns lists those by which a command line can filter and sort the tool's rows. One of the type integer
// takes a comparison.
func (t Tool) Columns() []Param { return show.Each(t.columns.Columns, paramOfColumn) }

// Column finds one of them by any of its names, or returns nil.
func (t Tool) Column(name string) *Param {
	if i := t.columns.Index(name); i >= 0 {
		return new(paramOfColumn(t.columns.Columns[i]))
	}
	return nil
}

func paramOfColumn(d column.Description) Param {
	p := Param{Name: d.Name, Type: "string", Enum: d.Choices}
	if d.IsFlag {
		p.Type = "boolean"
	} else if d.IsAmount() {
		p.Type = "integer"
	}
	return p
}

// Select checks a selection, and returns the tool whose calls apply it.
func (t Tool) Select(selection column.Selection) (Tool, error) {
	if _, err := column.NewView(t.columns, selection); err != nil {
		refusal := session.Errorf(show.InvalidArgument, "%s", err)
		if unknown, ok := errors.AsType[column.UnknownError](err); ok {
			names := show.Each(t.Columns(), func(p Param) string { return p.Name })
			refusal = refusal.WithHint("%s", show.Join(" ", show.DidYouMean(unknown.Name, names), "The columns are "+strings.Join(names, ", ")))
		}
		return Tool{}, refusal
	}
	t.selection = &selection
	return t, nil
}

// newView begins a call's view, and tells it which filters and order the tool's own arguments stand for.
func (t Tool) newView(raw json.RawMessage) *column.View {
	if t.selection == nil {
		return nil
	}
	view, _ := column.NewView(t.columns, *t.selection) // Select has accepted it
	var args Arguments
	_ = json.Unmarshal(raw, &args) // the call reports what is not an object
	for _, name := range slices.Sorted(maps.Keys(args)) {
		if value, _ := args.Text(name); name == "by" {
			view.OrderedBy(value)
		} else {
			view.Applied(cmp.Or(map[string]string{"status": "state", "project": "stack"}[name], name), value)
		}
	}
	return view
}

// View is what an everyday command asks of its list. It is nil for any other caller.
func (c Common) View() *column.View { return c.view }

// A viewedInput is a pointer to an input.
type viewedInput interface{ setView(*column.View) }

func (c *Common) setView(view *column.View) { c.view = view }

// noteUnknownRows tells a script what the screen says below its table.
func noteUnknownRows(s *session.Session, view *column.View) {
	if view != nil && !view.IsScreen() {
		for _, doubt := range view.Doubts() {
			s.Note("", &session.Error{Code: show.Unsupported, Message: doubt, Cause: show.CauseNotInspectable})
		}
	}
}

// Colours holds the colour of the worst finding about each of some things.
type Colours map[string]show.Colour

// Add ignores a finding that is only information.
func (c Colours) Add(key string, f judge.Finding) {
	if colour := f.Severity.Colour(); colour != "" && c[key] != show.Red {
		c[key] = colour
	}
}

// ColourOfUsage judges a share by the rule with a code, and so by the profile's thresholds and exceptions.
func ColourOfUsage(j judge.Judge, code, subject string, used *float64) show.Colour {
	if used == nil {
		return ""
	}
	for _, f := range judge.Findings(j.Measure(code, subject, "is nearly full", "used", *used*100)) {
		return f.Severity.Colour()
	}
	return ""
}

// HasFields reports whether the tool's rows have all of some JSON fields, which have commas between them.
func (t Tool) HasFields(names string) bool {
	_, err := chosen(t.Out, names)
	return err == nil
}
