package web

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// A describer makes each description as its panel is written, so that they are never all in memory.
type describer struct {
	description.Index
	at time.Time
}

// A stackRow is a row of the table of stacks.
type stackRow struct {
	*judge.ReportStack
	// Tile is nil for a stack that is not on the map, such as a removed one.
	Tile *tile
}

type stackName struct {
	machine       topology.ID
	name, runtime string
}

// describe gives the tiles their descriptions.
func (m *labMap) describe(v *view) {
	if len(v.Details) != len(v.Topology.Items) {
		return
	}
	model := description.Model{Model: v.Topology, Details: map[topology.ID]*description.Details{}}
	for i, item := range model.Items {
		model.Details[item.ID] = v.Details[i]
	}
	shared := &describer{model.Index(), v.At}
	m.details = model.Details
	for _, t := range m.tiles {
		if t.Kind != topology.Network && t.Kind != topology.Device && (t.Kind != topology.Storage || model.Details[t.ID].Storage != nil) {
			t.describer = shared
		}
	}
}

// addStacks joins the stacks of `pvelens stacks` with their tiles.
func (m *labMap) addStacks(stacks []judge.ReportStack) {
	tiles := map[stackName]*tile{}
	for _, t := range show.Only(m.tiles, func(t *tile) bool { return t.Kind == topology.Stack }) {
		tiles[stackName{t.machine().ID, t.Name, t.Runtime}] = t
	}
	for i, stack := range stacks {
		machine := topology.ID(stack.Subject(""))
		t := cmp.Or(tiles[stackName{machine, stack.Name, stack.Runtime}], tiles[stackName{machine, stack.Name, ""}])
		if t == nil || stack.IsRemoved() {
			m.Stacks = append(m.Stacks, stackRow{ReportStack: &stacks[i]})
			continue
		}
		t.Stack, t.Data, m.Stacks = &stacks[i], stack.Protection, append(m.Stacks, stackRow{&stacks[i], t})
		for _, row := range stack.Services {
			if member := slices.IndexFunc(t.Workloads, func(w *tile) bool { return w.Name == row.Container }); member >= 0 {
				t.Workloads[member].member = row
			}
		}
	}
	putFirst(m.Stacks, func(row stackRow) bool { return !row.IsRemoved() })
	putFirst(m.Stacks, stackRow.IsAmiss)
}

// addContainerData is for the containers outside stacks, each of which is an application.
func (m *labMap) addContainerData(all []apps.App) {
	for _, a := range show.Only(all, func(a apps.App) bool { return a.Kind == apps.Container }) {
		if item := m.serviceOf(topology.ID(a.Subject("")), a.Name, ""); item != nil && m.tileOf[item.ID].ID == item.ID {
			m.tileOf[item.ID].Data = a.Protection
		}
	}
}

type panelText struct {
	Headline string
	Fields   []description.Field
}

// Description is what `pvelens show` says of the item, or else nil. The containers of a stack, and their ports,
// are those of `pvelens stacks NAME`.
func (t *tile) Description() *panelText {
	if t.describer == nil {
		return nil
	}
	d := t.describer.Of(t.ID)
	if t.member.Ports != "" {
		d.Ports = []string{t.member.Ports}
	}
	fields := show.Only(d.Fields(), func(f description.Field) bool { return t.Stack == nil || f.Label != description.ContainersLabel })
	if t.member.Name != "" {
		fields = append(fields, description.Field{Label: "Service", Lines: []string{t.member.Name + " of stack " + t.parent.Name}})
	}
	for i, field := range fields {
		fields[i].Lines = show.Each(field.Lines, t.describer.inLocalTime)
	}
	return &panelText{d.Headline(), fields}
}

// FileNotes say how a stack agrees with its files.
func (t *tile) FileNotes() []model.FileNote {
	if t.Stack == nil || t.describer == nil {
		return nil
	}
	return show.Each(t.Stack.FileNotes(), func(note model.FileNote) model.FileNote {
		note.Lines = show.Each(note.Lines, t.describer.inLocalTime)
		return note
	})
}

func (d *describer) inLocalTime(text string) string {
	return show.Terminal{Zone: d.at.Location()}.LocalOn(d.at, text)
}

// stacksHeading is the first line of `pvelens stacks`.
func stacksHeading(rows []stackRow) string {
	states := description.TallyStacks(show.Each(rows, func(row stackRow) description.Stack { return row.Stack }))
	files := model.TallyAgreement(show.Each(rows, func(row stackRow) model.FileVerdict { return row.FileVerdict }))
	return show.Join(". ", strings.TrimSuffix(states, "."), strings.TrimSuffix(files, "."))
}
