package main

import (
	"io"
	"reflect"

	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// isList tells lists from the results whose advice is the answer: plans, verdicts and
// diagnoses of one subject.
func isList(r show.Tabler) bool {
	switch r.(type) {
	case *tools.BackupList, *tools.UsageHistory, *tools.ClusterHealthList, *tools.WorkloadList, *judge.Stack:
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
}

// listOf lays out a result. It may remove findings from it.
func (a *app) listOf(r show.Tabler) list {
	if fields := r.Head().Fields; fields != nil {
		table := show.Picked(tools.Items(r), fields).Noted(omittedRows(r)...)
		return list{tables: []show.Table{table}, wholeRows: true}
	}
	var l list
	if containers, ok := r.(*tools.ContainerList); ok && !a.why {
		// Nearly every container earns a hint about health checks or published ports.
		problems := show.Only(containers.Findings, func(f judge.Finding) bool { return f.Severity != judge.Info })
		l.hasAdvice = len(problems) < len(containers.Findings)
		containers.Findings = problems
	}
	l.tables = r.Tables()
	return l
}

// printList prints one line for each row, and no advice. --detail detailed prints whole rows,
// on several lines if necessary, and --why adds the advice to those.
func (a *app) printList(l list) error {
	screen := a.screen()
	if a.why {
		return screen.Print(a.out, l.tables...)
	}
	hasAdvice, wasShortened := l.hasAdvice, false
	compact := show.Each(l.tables, func(table show.Table) show.Table {
		table, advice := table.WithoutAdvice()
		hasAdvice = hasAdvice || advice
		if l.wholeRows || a.detail == "detailed" {
			return table
		}
		table, shortened := screen.Compact(table)
		wasShortened = wasShortened || shortened
		return table
	})
	if err := screen.Print(a.out, compact...); err != nil {
		return err
	}
	omitted := show.Join(" and ", show.If(hasAdvice, "advice"), show.If(wasShortened, "what did not fit"))
	if omitted == "" {
		return nil
	}
	_, err := io.WriteString(a.out, "\n"+screen.Paint(show.Dim, "Add --why to see "+omitted+".")+"\n")
	return err
}
