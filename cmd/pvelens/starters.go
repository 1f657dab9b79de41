package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/tools"
	"pvelens/tools/mcp"
	"pvelens/tools/show"
)

// starters are the commands that are no tools.
func (a *app) starters() []*cobra.Command {
	return []*cobra.Command{
		a.demoCommand(), a.initCommand(), a.doctorCommand(), a.serveCommand(), a.tokenCommand(), a.skillCommand(),
		a.allowlistCommand(), a.auditCommand(), a.gateCommand(), a.recordCommand(), a.versionCommand(),
	}
}

func (a *app) skillCommand() *cobra.Command {
	return &cobra.Command{Use: "skill", Short: "Print SKILL.md, the guide for AI agents", GroupID: "start", RunE: func(*cobra.Command, []string) error {
		_, err := fmt.Fprint(a.out, mcp.Skill)
		return err
	}}
}

// printJSON prints a result for programs: as JSON, or as CSV with --format csv.
func (a *app) printJSON(v any) error {
	if a.format == formatCSV {
		return writeCSV(a.out, v)
	}
	out, err := tools.Encode(v)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.out, "%s\n", out)
	return err
}

//go:embed allowlist.tmpl
var allowlistText string

// printAllowlist prints the table for people, as text or as Markdown.
func (a *app) printAllowlist(markdown bool) error {
	t := template.Must(template.New("").Funcs(template.FuncMap{
		"forms": allowlist.Forms, "hash": allowlist.Hash, "slots": allowlist.Slots,
		"kib":  func(n int) int { return n >> 10 },
		"bars": func(s string) string { return strings.ReplaceAll(s, "|", `\|`) },
	}).Parse(allowlistText))
	return t.ExecuteTemplate(a.out, show.Either(markdown, "markdown", "text"), nil)
}

func (a *app) allowlistCommand() *cobra.Command {
	markdown := false
	c := &cobra.Command{Use: "allowlist", Short: "Print every command that pvelens can run", GroupID: "trust", RunE: func(*cobra.Command, []string) error {
		if a.json {
			return a.printJSON(map[string]any{"sha256": allowlist.Hash(), "forms": tools.AllowlistRows()})
		}
		return a.printAllowlist(markdown)
	}}
	c.Flags().BoolVar(&markdown, "markdown", false, "print Markdown")
	a.addListFormats(c)
	c.AddCommand(a.explainCommand(), a.allowlistDiffCommand())
	return c
}

func (a *app) explainCommand() *cobra.Command {
	line, role := "", ""
	c := &cobra.Command{Use: "explain -- ARGV… | explain --line STRING", Short: "Check a command against the allowlist", Args: cobra.ArbitraryArgs,
		Long: "Shows which allowlist entry permits a command, or why it is refused (exit status 3). Give the command after --, or as one string with --line. Nothing is run."}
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
	return c
}
