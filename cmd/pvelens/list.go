package main

import (
	"io"
	"reflect"
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/nodes"
)

// isList tells lists from the results whose advice is the answer: plans, verdicts and
// diagnoses of one subject.
func isList(r show.Tabler) bool {
	switch r.(type) {
	case *backups.BackupList, *guests.UsageHistory, *nodes.ClusterHealthList, *containers.WorkloadList, *judge.Stack:
		return true
	}
	field := rowsField(reflect.TypeOf(r).Elem())
	return field == "Items" || field == "Servers" || r.Head().Fields != nil
}

// A list is what printList prints.
type list struct {
	tables    []show.Table
	wholeRows bool // the user chose the columns, so none is left out or shortened
	hasAdvice bool // advice was removed before the tables were made
	isReport  bool // its advice is the answer, and only tables with key columns are shortened
}

// listOf lays out a result.
func (a *app) listOf(r show.Tabler) list {
	if fields := r.Head().Fields; fields != nil {
		table := show.Picked(toolkit.Items(r), fields).Noted(omittedRows(r)...)
		return list{tables: []show.Table{table}, wholeRows: true}
	}
	l := list{isReport: !isList(r), wholeRows: a.selection.Columns != ""}
	if containers, ok := r.(*containers.ContainerList); ok && !a.why {
		// Nearly every container earns a hint about health checks or published ports.
		problems := show.Only(containers.Findings, func(f judge.Finding) bool { return f.Severity != judge.Info })
		l.hasAdvice = len(problems) < len(containers.Findings)
		plain := *containers
		plain.Findings, r = problems, &plain
	}
	l.tables = r.Tables()
	return l
}

// printList prints one line for each row, and no advice. --detail detailed prints every table and
// whole rows, on several lines if necessary, and -o wide adds the advice to those.
func (a *app) printList(l list) error {
	screen := a.screen()
	if a.why {
		return screen.Print(a.out, l.tables...)
	}
	isDetailed := a.detail == "detailed"
	left := omissions{advice: l.hasAdvice}
	var shown []show.Table
	for _, table := range l.tables {
		if table.WideOnly != "" && !isDetailed {
			left.tables = show.AppendOnce(left.tables, table.WideOnly)
			continue
		}
		if plain, hadAdvice := table.WithoutAdvice(); hadAdvice && !l.isReport {
			table, left.advice = plain, true
		}
		if !l.wholeRows && !isDetailed && screen.Width > 0 {
			table = left.fit(screen, table, !l.isReport || table.KeyColumns != nil)
		}
		shown = append(shown, table)
	}
	if err := screen.Print(a.out, shown...); err != nil || left.String() == "" {
		return err
	}
	footer := strings.Join(show.Wrap("Add -o wide to see "+left.String()+".", screen.Width), "\n")
	_, err := io.WriteString(a.out, "\n"+screen.Paint(show.Dim, footer)+"\n")
	return err
}

// omissions are what -o wide adds to a screen.
type omissions struct {
	advice, cutText bool
	tables, columns []string
}

// fit removes the finding codes from a table, may shorten each row to one line, and records the loss.
func (o *omissions) fit(screen show.Terminal, table show.Table, oneLine bool) show.Table {
	fitted := table
	if i := slices.Index(table.Columns, "code"); i > 0 {
		without := func(cells []string) []string { return slices.Concat(cells[:i], cells[i+1:]) }
		fitted.Columns, fitted.Rows = without(table.Columns), show.Each(table.Rows, without)
	}
	if oneLine {
		fitted, _ = screen.Compact(fitted)
	}
	for i, head := range table.Columns {
		kept := slices.Index(fitted.Columns, head)
		for n, row := range table.Rows {
			switch {
			case i >= len(row) || row[i] == "":
			case kept < 0 && slices.Contains(table.NotedColumns, head):
			case kept < 0:
				o.columns = show.AppendOnce(o.columns, strings.TrimPrefix(head, ">"))
			case screen.Local(fitted.Rows[n][kept]) != screen.Local(row[i]):
				o.cutText = true
			}
		}
	}
	return fitted
}

// vagueColumns have heads that say nothing away from their table.
var vagueColumns = []string{"code", "notes", "note", "why", "what", "frag", "meta", "limit", "use", "shared", "ms"}

// String names the first few, or is "" if nothing was left out.
func (o omissions) String() string {
	const most = 3
	names := slices.Concat(o.tables, show.Only(o.columns, func(head string) bool { return !slices.Contains(vagueColumns, head) }))
	if o.advice {
		names = slices.Insert(names, 0, "advice")
	}
	if len(names) == 0 {
		return show.If(o.cutText || len(o.columns) > 0, "the details")
	}
	if len(names) > most {
		names = append(names[:most], "more")
	}
	last := len(names) - 1
	return show.Join(" and ", strings.Join(names[:last], ", "), names[last])
}
