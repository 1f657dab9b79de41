package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
)

// An outputFormat is a value of --format. config-audit also has those of [exporters].
type outputFormat string

const (
	formatText    outputFormat = "text"
	formatJSON    outputFormat = "json"
	formatCSV     outputFormat = "csv"
	formatAnsible outputFormat = "ansible"
)

// addToolFormats adds --format to the command of a tool whose result is a list.
func (a *app) addToolFormats(c *cobra.Command, t tools.Tool) {
	switch {
	case t.Name == "config_audit":
		a.addListFormats(c, formatNames...)
	case t.Name == "list_guests":
		a.addListFormats(c, string(formatAnsible))
	case rowsField(t.Out) != "":
		a.addListFormats(c)
	}
}

// addListFormats adds --format with text, json, csv and any extra formats. For csv, the
// command must pass its list to printJSON.
func (a *app) addListFormats(c *cobra.Command, extra ...string) {
	names := []string{string(formatText), string(formatJSON), string(formatCSV)}
	for _, name := range extra {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	c.Flags().Func("format", "output `FORMAT`: "+strings.Join(names, ", "), func(name string) error {
		name = strings.ToLower(name)
		if name == string(formatAnsible) && !slices.Contains(names, name) {
			return errors.New("only `pvelens list-guests` has this format")
		}
		if !slices.Contains(names, name) {
			return errors.New("must be one of " + strings.Join(names, ", "))
		}
		a.format = outputFormat(name)
		if a.format == formatJSON || a.format == formatCSV {
			a.json = true
		}
		return nil
	})
	a.completeFlag(c, "format", cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp))
}
