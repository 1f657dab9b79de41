package main

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// This file gives an everyday list a flag for each column of its tool, and --sort and --columns.

// columnFlag annotates the flags that the help lists as columns.
const columnFlag = "column"

// These hidden flags are what --COLUMN without a value, and --no-COLUMN, are rewritten to.
const (
	addedColumnFlag = "with-column"
	emptyColumnFlag = "empty-column"
)

func isColumnFlag(f *pflag.Flag) bool { return f.Annotations[columnFlag] != nil }

func hasColumns(c *cobra.Command) bool {
	return recordOf(c).group == everyday && len(recordOf(c).tool.Columns()) > 0
}

// selects reports whether the command line uses columns beyond the arguments of its tool.
func (a *app) selects() bool {
	s := a.selection
	return len(s.Filters)+len(s.Added)+len(s.Empty) > 0 || s.Sort+s.Columns != ""
}

func (a *app) takeColumns(c *cobra.Command) {
	if !hasColumns(c) {
		return
	}
	flags, columns := c.Flags(), recordOf(c).tool.Columns()
	for _, f := range flagsOf(c) {
		if w, isWord := f.Value.(*word); isWord && !f.Changed && recordOf(c).tool.Column(f.Name) != nil {
			f.Value = &repeatedWord{word: w}
		}
	}
	for _, p := range columns {
		if flags.Lookup(p.Name) != nil {
			continue
		}
		flags.Func(p.Name, "filter by this column, or show it", func(value string) error {
			a.selection.Filters = append(a.selection.Filters, p.Name+"="+value)
			return nil
		})
		flags.Lookup(p.Name).Annotations = map[string][]string{columnFlag: {p.Name}}
		a.completeFlag(c, p.Name, a.completeParam(p))
	}
	if flags.Lookup("sort") == nil {
		flags.StringVar(&a.selection.Sort, "sort", "", "")
	}
	flags.Lookup("sort").Usage = "sort by `COLUMNS`; -name descends, +memory ascends"
	flags.StringVar(&a.selection.Columns, "columns", "", "show only these `COLUMNS`, also in JSON and CSV")
	if flags.Lookup("fields") == nil {
		flags.String("fields", "", "")
	}
	flags.StringArrayVar(&a.selection.Added, addedColumnFlag, nil, "")
	flags.StringArrayVar(&a.selection.Empty, emptyColumnFlag, nil, "")
	for _, name := range []string{"fields", addedColumnFlag, emptyColumnFlag} {
		flags.Lookup(name).Hidden = true
	}
	complete := completeColumns(show.Each(columns, func(p toolkit.Param) string { return p.Name }))
	a.flagCompletions = slices.Insert(a.flagCompletions, 0, func() { // the first function for a flag stays
		for _, flag := range []string{"sort", "columns", "fields", "filter"} {
			_ = c.RegisterFlagCompletionFunc(flag, complete) // fails only for a flag that the command lacks
		}
	})
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if c.Flags().Changed("columns") && c.Flags().Changed("fields") {
			return usage("give either --columns or --fields, not both")
		}
		a.takeOverFlags(c)
		return a.applySelection(c)
	}
}

// completeColumns completes the last of several names.
func completeColumns(names []string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
		typed := word[:strings.LastIndex(word, ",")+1]
		if rest := word[len(typed):]; strings.HasPrefix(rest, "-") || strings.HasPrefix(rest, "+") {
			typed += rest[:1]
		}
		all := show.Each(names, func(name string) string { return typed + name })
		return show.Only(all, func(text string) bool { return strings.HasPrefix(text, word) }), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
}

// takeOverFlags moves to the selection the values that a tool's own arguments would refuse, but its columns take.
func (a *app) takeOverFlags(c *cobra.Command) {
	tool := recordOf(c).tool
	for _, f := range flagsOf(c) {
		p, value := paramOf(c, f.Name), f.Value.String()
		if p == nil && slices.Contains(slices.Concat(nameFlags, tool.Aliases(), []string{"fields"}), f.Name) {
			p = &toolkit.Param{Name: f.Name}
		}
		if p == nil || !f.Changed || value == "" || recordOf(c).preset[f.Name] == value {
			continue
		}
		if w, isRepeatable := f.Value.(*repeatedWord); isRepeatable {
			for _, earlier := range w.given[:len(w.given)-1] { // the tool takes one value, and all must hold
				a.selection.Filters = append(a.selection.Filters, f.Name+"="+earlier)
			}
		}
		isOwnValue := takesValue(*p, value)
		switch {
		case f.Name == "by" && !isOwnValue:
			a.selection.Sort = value
		case f.Name == "fields" && (paramOf(c, f.Name) == nil || !hasFields(tool, value) || a.selection.Added != nil):
			a.selection.Columns, a.selection.NamesFields = value, true
		case tool.Column(f.Name) != nil && !isOwnValue:
			a.selection.Filters = append(a.selection.Filters, f.Name+"="+value)
		default:
			continue
		}
		f.Changed = false
	}
}

// takesValue is false for a word that an argument lacks, and for the syntax of a column's filter.
func takesValue(p toolkit.Param, value string) bool {
	if _, isType := userinput.Type(value); p.Enum != nil {
		return slices.Contains(p.Enum, strings.ToLower(value)) || p.Name == "type" && isType
	}
	isSearch := p.Name == "name" || p.Name == "image"
	return !strings.ContainsAny(value, "=!,*<>") && (isSearch || value != "none" && value != "unknown")
}

// hasFields is false for names of which the tool's rows lack one, and that are all columns.
func hasFields(tool toolkit.Tool, names string) bool {
	isNoColumn := func(name string) bool { return tool.Column(name) == nil }
	return tool.HasFields(names) || slices.ContainsFunc(strings.Split(names, ","), isNoColumn)
}

// applySelection refuses a wrong column or value. Nothing has been read by then.
func (a *app) applySelection(c *cobra.Command) error {
	a.selection.ForScreen, a.selection.Wide = a.printsScreen(), a.why
	a.selection.TakeRecords = func(fields []string, rows []json.RawMessage) { a.records = &records{fields, rows} }
	list, err := recordOf(c).tool.Select(a.selection)
	if err != nil {
		hint := session.AsError(err).Hint
		if order := rankingFor(a.selection.Sort); order != "" && traitsOf(c).ranked != "" {
			return propose(err, hint, a.titled(c, "top", traitsOf(c).ranked, "--sort", order))
		}
		return session.AsError(err).WithHint("%s", show.Join("; ", hint, "see "+a.commandLine("help", c.Name()).String()))
	}
	a.selectedList = list
	return nil
}

// withSelection returns a tool that applies the selection if it is the command's list, and any other as it is.
func (a *app) withSelection(t toolkit.Tool) toolkit.Tool {
	return show.Either(t.Name == a.selectedList.Name, a.selectedList, t)
}

// rankingFor returns the order of top that a word means, or "".
func rankingFor(word string) string {
	orders := toolkit.Param{Enum: []string{"cpu", "memory"}}
	order := choiceFor(orders, strings.TrimLeft(word, "+-"))
	return show.If(slices.Contains(orders.Enum, order), order)
}

// withColumnFlags rewrites the spellings of a list's columns that cobra does not know.
func withColumnFlags(root *cobra.Command, args []string) []string {
	isCompletion := len(args) > 1 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd)
	first, end := 0, len(args)
	if isCompletion {
		first, end = 1, len(args)-1
	}
	c, _, err := root.Find(args[first:end])
	if err != nil || !hasColumns(c) {
		return args
	}
	rewritten := slices.Clone(args)
	for i := first; i < end && args[i] != "--"; i++ {
		if name, isFlag := strings.CutPrefix(args[i], "--"); isFlag {
			rewritten[i] = columnSpelling(c, name, args[i+1:], isCompletion && i == end-1)
		}
	}
	for i := 1; i < len(rewritten); i++ {
		if operator := map[string]string{"--older-than": ">", "--newer-than": "<"}[args[i-1]]; operator != "" && rewritten[i-1] != args[i-1] {
			rewritten[i] = operator + args[i]
		}
	}
	return rewritten
}

// columnSpelling rewrites one flag, of which rest are the following arguments. It leaves an unknown one as it is.
func columnSpelling(c *cobra.Command, typed string, rest []string, awaitsValue bool) string {
	tool := recordOf(c).tool
	name, value, hasValue := strings.Cut(typed, "=")
	value = show.If(hasValue, "="+value)
	hasNext := len(rest) > 0 && !strings.HasPrefix(rest[0], "-")
	own, column := c.Flag(name), tool.Column(name)
	switch {
	case own != nil && (column == nil || hasValue || own.NoOptDefVal != ""):
		return "--" + typed
	case column != nil:
		if own == nil {
			name = column.Name
		}
		if hasValue || awaitsValue || hasNext && canFollow(*column, rest[0]) {
			return "--" + name + value
		}
		if column.Type == "boolean" {
			return "--" + name + "=yes"
		}
		if slices.Contains([]string{"node", "guest", "host", "state", "status"}, typed) { // the value was more likely forgotten
			return "--" + name
		}
		return "--" + addedColumnFlag + "=" + column.Name
	case name == "sort-by":
		name = "sort"
	case (name == "older-than" || name == "newer-than") && tool.Column("age") != nil && (hasValue || hasNext):
		if name = tool.Column("age").Name; hasValue {
			value = "=" + show.Either(strings.HasPrefix(typed, "older"), ">", "<") + value[1:]
		}
	case !hasValue:
		return shorthandFilter(tool, name)
	}
	return "--" + name + value
}

// canFollow reports whether a word after a column's flag is its value. After a flag for yes or no, it may be a name.
func canFollow(column toolkit.Param, word string) bool {
	answers := strings.Fields("yes no true false on off 0 1 none unknown")
	return column.Type != "boolean" || slices.Contains(answers, strings.ToLower(strings.TrimPrefix(word, "!")))
}

// shorthandFilter rewrites flags such as --no-autostart, --unprivileged and --stopped.
func shorthandFilter(tool toolkit.Tool, name string) string {
	for _, p := range tool.Columns() {
		if p.Type != "boolean" && (slices.Contains(p.Enum, name) || slices.Contains(p.Enum, strings.TrimSuffix(name, "s"))) {
			return "--filter=" + p.Name + "=" + choiceFor(p, name)
		}
	}
	for _, prefix := range []string{"no-", "not-", "without-", "un"} {
		if rest, found := strings.CutPrefix(name, prefix); found && tool.Column(rest) != nil {
			if tool.Column(rest).Type == "boolean" {
				return "--filter=" + tool.Column(rest).Name + "=no"
			}
			return "--" + emptyColumnFlag + "=" + tool.Column(rest).Name
		}
	}
	return "--" + name
}

// columnsHelp lists the columns by the values that they take.
func columnsHelp(c *cobra.Command) string {
	if !hasColumns(c) {
		return ""
	}
	var b strings.Builder
	screen := show.Terminal{Width: helpWidth}
	screen.Hang(&b, "", "", 2, "--COLUMN shows a column, and --COLUMN VALUE filters by it. A value may also be a,b or '!a' or 'a*', none or unknown.")
	labels := map[string]string{"string": "text", "boolean": "yes or no", "integer": "'>N' or '<N'"}
	for label, same := range show.Groups(recordOf(c).tool.Columns(), func(p toolkit.Param) string {
		return show.Either(p.Type == "string" && p.Enum != nil, p.Name, labels[p.Type])
	}) {
		words := show.Each(same, func(p toolkit.Param) string { return p.Name })
		if label == same[0].Name {
			label, words = label+" is", same[0].Enum
		}
		screen.Hang(&b, "", "  "+label, 18, strings.Join(words, ", "))
	}
	return b.String()
}
