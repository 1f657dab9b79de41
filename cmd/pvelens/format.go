package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// An outputFormat is a value of --format. config-audit also has those of [exporters].
type outputFormat string

const (
	formatText    outputFormat = "text"
	formatJSON    outputFormat = "json"
	formatCSV     outputFormat = "csv"
	formatAnsible outputFormat = "ansible"
)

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
			return errors.New("use `pvelens guests -o ansible`")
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
	_ = c.Flags().MarkHidden("format")
	_ = c.Flags().SetAnnotation("format", "names", names)
	a.completeFlag(c, "format", cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp))
}

// outputsOf lists the values of -o for a command.
func outputsOf(c *cobra.Command) []string {
	names := []string{"wide", string(formatJSON)}
	if f := c.Flags().Lookup("format"); f != nil && f.Annotations != nil {
		names = append(names, f.Annotations["names"][2:]...)
	}
	for _, flag := range []string{"html", "markdown", string(formatPct)} {
		if c.Flags().Lookup(flag) != nil {
			names = append(names, flag)
		}
	}
	return names
}

// setOutput takes a value of -o. Those that depend on the command are left to applyOutput.
func (a *app) setOutput(name string) error {
	switch name = strings.ToLower(name); name {
	case "wide":
		a.why = true
	case string(formatJSON):
		a.json = true
	case string(formatText), "table":
	default:
		a.output = name
	}
	return nil
}

func (a *app) applyOutput(c *cobra.Command) error {
	switch flag := c.Flags().Lookup(a.output); {
	case a.output == "", a.output == "yaml" && traitsOf(c).printsYAML:
		return nil
	case !slices.Contains(outputsOf(c), a.output):
		words := slices.Concat(strings.Fields(commandPath(c)), c.Flags().Args(), []string{"-o", string(formatJSON)})
		if a.output == string(formatAnsible) {
			words = []string{"guests", "-o", a.output}
		} else if slices.Contains(outputsOf(c), "html") {
			words = []string{c.Name(), "--html", "homelab.html"}
		}
		return usage("-o must be %s here", anyOf(outputsOf(c))).WithHint("try %s", a.commandLine(words...))
	case flag != nil:
		return c.Flags().Set(flag.Name, flag.NoOptDefVal)
	}
	return c.Flags().Set("format", a.output)
}
