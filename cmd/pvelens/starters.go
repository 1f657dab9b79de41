package main

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/tools/mcp"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/setup"
)

func (a *app) skillCommand(c *cobra.Command) {
	c.RunE = func(*cobra.Command, []string) error {
		_, err := fmt.Fprint(a.out, mcp.Skill)
		return err
	}
}

// printJSON prints a result for programs: as JSON, or as CSV with --format csv.
func (a *app) printJSON(v any) error {
	if a.format == formatCSV {
		return writeCSV(a.out, v)
	}
	out, err := toolkit.Encode(v)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.out, "%s\n", out)
	return err
}

//go:embed allowlist.tmpl
var allowlistText string

// printAllowlist prints the table for people, as text or as Markdown.
func (a *app) printAllowlist(allow allowlist.Reach, markdown bool) error {
	t := template.Must(template.New("").Funcs(template.FuncMap{
		"forms": allowlist.FormsWithin, "hash": allowlist.Hash, "slots": allowlist.SlotsWithin,
		"kib":  func(n int) int { return n >> 10 },
		"bars": func(s string) string { return strings.ReplaceAll(s, "|", `\|`) },
	}).Parse(allowlistText))
	return t.ExecuteTemplate(a.out, show.Either(markdown, "markdown", "text"), allow)
}

func (a *app) allowlistCommand(c *cobra.Command) {
	markdown, allow := false, allowlist.Guests
	c.RunE = func(*cobra.Command, []string) error {
		if a.json {
			return a.printJSON(map[string]any{"sha256": allowlist.Hash(), "forms": setup.AllowlistRows(allow)})
		}
		return a.printAllowlist(allow, markdown)
	}
	c.Flags().BoolVar(&markdown, "markdown", false, "print Markdown")
	addLevelFlag(c, "only the commands of the access `LEVEL`", func(level allowlist.Reach) { allow = level })
	a.addListFormats(c)
}

// addLevelFlag adds --allow, which takes an access level.
func addLevelFlag(c *cobra.Command, help string, set func(allowlist.Reach)) {
	levels := show.Each(allowlist.Reaches(), func(level allowlist.Reach) string { return string(level) })
	list := strings.Join(levels, ", ")
	c.Flags().Func("allow", help+" ("+list+")", func(text string) error {
		if !slices.Contains(levels, text) {
			return errors.New("the levels are " + list)
		}
		set(allowlist.Reach(text))
		return nil
	})
	_ = c.RegisterFlagCompletionFunc("allow", cobra.FixedCompletions(levels, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
}

func (a *app) explainCommand(c *cobra.Command) {
	line, role := "", ""
	c.Args = cobra.ArbitraryArgs
	c.Flags().StringVar(&line, "line", "", "the command line, exactly as a gate would receive it")
	c.Flags().StringVar(&role, "role", "", "pve, docker or pbs (default: whichever permits it)")
	c.RunE = func(c *cobra.Command, words []string) error {
		asLine := c.Flags().Changed("line")
		if asLine && len(words) > 0 {
			return usage("give either a command or --line, not both")
		}
		if role != "" && role != string(allowlist.PVE) && role != string(allowlist.Docker) && role != string(allowlist.PBS) {
			return usage("--role must be pve, docker or pbs")
		}
		to := cmp.Or(allowlist.Role(role), allowlist.Both)
		cmd, err := allowlist.Check(to, words...)
		if asLine {
			cmd, err = allowlist.CheckLine(to, line)
		}
		if err != nil {
			return err
		}
		f := cmd.Form()
		if a.json {
			return a.printJSON(map[string]any{"permitted": true, "form": f.ID, "role": f.Role, "rights": f.Rights, "effect": f.Effect, "line": cmd.Line(), "sent": cmd.Wire(allowlist.AsIs)})
		}
		fmt.Fprintf(a.out, "permitted by entry %s (role %s, rights %s, effect %s)\nreveals: %s\npurpose: %s\n", f.ID, f.Role, f.Rights, f.Effect, f.Reveals, f.Why)
		for _, p := range f.Evidence() {
			fmt.Fprintf(a.out, "side effect: %s (%s)\n", p.Does, p.Source)
		}
		_, err = fmt.Fprintf(a.out, "sent as: %s\n", cmd.Wire(allowlist.AsIs))
		return err
	}
}
