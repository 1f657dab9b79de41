package homelab

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/column"
	"pvelens/tools/model/protection"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

var appColumns = column.List[apps.App]{
	{Name: "name", Header: "app", Placement: column.Always, Partial: true},
	{
		Name: "guest", Header: "where", Also: "host", Value: apps.App.Machine,
		Words: func(a apps.App) []string { return []string{strconv.Itoa(a.Guest), a.GuestName, a.Host} },
	},
	{Name: "kind", Also: "type", Placement: column.OnRequest, Choices: strings.Fields("stack container service guest")},
	{
		Name: "state", Also: "status", Placement: column.Always, Value: apps.App.StateText,
		Words: func(a apps.App) []string { return []string{a.State, a.Condition.Word()} },
		Known: func(a apps.App) bool { return a.State != model.Unknown },
	},
	{Name: "version", Placement: column.Key, Partial: true, Whole: true},
	{Name: "url", Placement: column.Always, Partial: true},
	{
		Name: "access", Also: "reach", Value: func(a apps.App) string { return a.Access.Text() },
		Words: func(a apps.App) []string { return []string{string(a.Access)} }, Choices: strings.Fields("proxy proxy_and_lan lan restricted closed unknown"),
	},
	{
		Name: "in_backup", Header: "backup", Also: "data", Placement: column.Always, Value: apps.App.BackupText, Colour: apps.App.Colour, IsMarked: true,
		Words: func(a apps.App) []string {
			return []string{string(a.InBackup), string(a.Risk()), string(a.Weakness), show.If(a.InBackup == protection.NotBackedUp, "none"), show.If(a.Risk() != "", "at risk")}
		},
		Choices: strings.Fields("yes partly no none unknown no_volumes in_container in_anonymous_volume stale same_disk"),
	},
	{
		Name: "paths", Placement: column.OnRequest, Partial: true,
		Words: func(a apps.App) []string { return show.Each(a.Data, func(d protection.Data) string { return d.Path }) },
	},
}

func (l *appList) Tables() []show.Table {
	t := column.ShowInOrder(appColumns, l.view, l.InShort, l.Items)
	if !l.view.Filters() {
		t.Title = l.InShort
	}
	for _, a := range l.Items {
		others := show.Each(a.Others, func(p apps.Part) string { return show.ID(p.Name) })
		t = t.Noted(show.Join(" ",
			show.If(a.Main != "", "The version and URL of "+show.ID(a.Name)+" are those of "+show.ID(a.Main)+"."),
			show.If(len(others) > 0 && !l.isByName, "The stack"+show.If(a.Main == "", " "+show.ID(a.Name))+" also has "+show.Few(others)+".")))
	}
	t = t.Noted(toolkit.PageNote(l.Page, "applications"))
	t = t.Noted(show.Beside("Not inspected", show.Each(l.NotInspected, servicelist.Gap.String)...)...)
	tables := []show.Table{t}
	if l.isByName {
		others := slices.Concat(show.Each(l.Items, func(a apps.App) []apps.Part { return a.Others })...)
		if len(others) > 0 {
			tables = append(tables, column.Table("Also in the stack", others, column.List[apps.Part]{
				{Name: "name"}, {Name: "state", Value: func(p apps.Part) string { return p.Condition.Text() }}, {Name: "version"}, {Name: "url"},
			}))
		}
		if data := l.dataTable(); len(data.Rows) > 0 {
			tables = append(tables, data)
		}
	}
	return l.Below(tables...)
}

func (l *appList) dataTable() show.Table {
	type row struct {
		app string
		protection.Data
	}
	var rows []row
	for _, a := range l.Items {
		hasNamesake := len(show.Only(l.Items, func(other apps.App) bool { return other.Name == a.Name })) > 1
		label := a.Name + show.If(hasNamesake, " in "+a.Machine())
		for _, d := range a.Data {
			rows = append(rows, row{show.If(len(l.Items) > 1, label), d})
		}
	}
	t := column.Table("Data", rows, column.List[row]{{Name: "app", Value: func(r row) string { return r.app }}, {Name: "path"}, {Name: "in_backup"}})
	for reason, same := range show.Groups(rows, func(r row) string { return r.Reason }) {
		var paths []string
		for _, r := range same {
			paths = show.AppendOnce(paths, show.ID(r.Path))
		}
		t = t.Noted(show.If(reason != "", show.Few(paths)+": "+reason+"."))
	}
	return t
}
