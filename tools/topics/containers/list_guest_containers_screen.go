package containers

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// screenRows joins the items, which may have been shortened, with what else their columns need.
func (l *ContainerList) screenRows() []containerRow {
	rows := make([]containerRow, len(l.Items))
	copy(rows, l.rows)
	for i, c := range l.Items {
		rows[i].Container = c
	}
	return rows
}

func (l *ContainerList) Tables() []show.Table {
	rows := l.screenRows()
	containers := column.Show(containerColumns, l.view, l.counts, rows)
	if !l.view.Names("ended") && !l.view.IsWide() && !l.view.HasColumns() {
		containers = containers.Noted(stoppedNote(rows))
	}
	anyListed := slices.ContainsFunc(l.Places, func(p model.ContainerPlace) bool { return p.Status == model.PlaceOK })
	if !anyListed {
		containers.Title = "No container runtime was read."
	}
	out := []show.Table{containers.Noted(l.nearMisses, toolkit.PageNote(l.Page, "containers"), show.If(anyListed, l.Note))}
	status := func(p model.ContainerPlace) string { return strings.ReplaceAll(p.Status, "_", " ") }
	noteworthy := show.Only(l.Places, func(p model.ContainerPlace) bool {
		searched := p.Status == model.PlaceOK || p.Status == model.PlaceNoDocker
		return !anyListed || !searched || p.Note != "" || p.Version != "" || p.Unread != nil
	})
	if len(noteworthy) > 0 || !anyListed {
		reason := func(p model.ContainerPlace) string {
			text := show.Join("; ", p.Reason, p.Note)
			for _, runtime := range p.UnreadRuntimes() {
				text = show.Join("; ", text, runtime.String()+": "+runtime.Reason, runtime.Hint)
			}
			return text
		}
		out = append(out, column.Table("Runtimes", noteworthy, column.List[model.ContainerPlace]{
			{Name: "where", Value: RuntimePlace}, {Name: "status", Value: status}, {Name: "version"}, {Name: "reason", Value: reason},
		}).Noted(show.More(l.MorePlaces, "")))
	}
	out[len(out)-1] = out[len(out)-1].Noted(show.Beside("Not searched", UnsearchedMachines(l.unsearched)...)...)
	if len(l.CannotTell) > 0 {
		out = append(out, show.TableOf("Possible matches", l.CannotTell, "where() name image reason", func(c MaybeContainer) string { return c.Text() }))
	}
	return l.Below(out...)
}

// stoppedNote says since when each container has been stopped, for which 80 columns have no room in its row.
func stoppedNote(rows []containerRow) string {
	stopped := show.Only(rows, func(c containerRow) bool { return c.endedS != nil })
	show.Sort(stopped, func(a, b containerRow) int { return cmp.Compare(*b.endedS, *a.endedS) })
	texts := show.Each(stopped, func(c containerRow) string {
		isShared := slices.ContainsFunc(stopped, func(other containerRow) bool { return other.Name == c.Name && other.Where != c.Where })
		return show.ID(c.Name) + show.If(isShared, " in "+c.Text()) + " " + c.endedText()
	})
	return show.If(len(texts) > 0, "Stopped\t"+strings.Join(texts, ", "))
}
