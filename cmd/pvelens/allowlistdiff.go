package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"pvelens/allowlist"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

const (
	maxAllowlistFile = 8 << 20
	allowlistSources = "give the output of `pvelens allowlist --json` or of `pvelens-gate --version`"
)

func (a *app) allowlistDiffCommand(c *cobra.Command) {
	c.Args = cobra.ArbitraryArgs
	c.RunE = func(c *cobra.Command, args []string) error {
		earlier, err := a.earlierAllowlists(c.Context(), args)
		if err != nil {
			return err
		}
		comparisons := show.Each(earlier, func(e earlierAllowlist) allowlistChanges {
			return compareAllowlists(e, allowlist.Forms())
		})
		if a.json {
			return a.printJSON(map[string][]allowlistChanges{"comparisons": comparisons})
		}
		_, err = io.WriteString(a.out, strings.Join(show.Each(comparisons, a.changesText), "\n"))
		return err
	}
}

func (a *app) earlierAllowlists(ctx context.Context, args []string) ([]earlierAllowlist, error) {
	switch len(args) {
	case 0:
		return a.installedAllowlists(ctx)
	case 1:
		earlier, err := a.readAllowlist(args[0])
		return []earlierAllowlist{earlier}, err
	}
	return nil, usage("give one file to compare with, not %d", len(args))
}

// installedAllowlists returns each different allowlist among the gates of the profile.
func (a *app) installedAllowlists(ctx context.Context) (all []earlierAllowlist, err error) {
	env, err := a.env()
	if err != nil {
		return nil, err
	}
	gates, err := setup.InstalledGates(ctx, env, a.profile)
	a.clearProgress()
	if err != nil {
		return nil, err
	}
	bySum := map[string]int{}
	for _, gate := range gates {
		i, seen := bySum[gate.SHA256]
		switch {
		case gate.Err != nil:
			a.code = exitIncomplete
			fmt.Fprintf(a.err, "pvelens: no gate could be read on %s: %s\n", gate.Host, session.AsError(gate.Err).Message)
		case seen:
			all[i].name += ", " + gate.Host
		default:
			bySum[gate.SHA256] = len(all)
			all = append(all, allowlistOfGate("the gate on "+gate.Host, gate.Commands))
		}
	}
	if all == nil {
		return nil, session.Errorf(show.NotFound, "no host of the profile has a gate to compare with").WithHint(allowlistSources)
	}
	return all, nil
}

func (a *app) readAllowlist(path string) (earlierAllowlist, error) {
	name, in := "standard input", a.in
	if path != "-" {
		file, err := os.Open(path)
		if err != nil {
			return earlierAllowlist{}, usage("%v", err)
		}
		defer file.Close()
		name, in = show.Clean(path), file
	}
	// PowerShell saves redirected output as UTF-16.
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(in, unicode.BOMOverride(transform.Nop)), maxAllowlistFile+1))
	switch {
	case err != nil:
		return earlierAllowlist{}, usage("%v", err)
	case len(text) > maxAllowlistFile:
		return earlierAllowlist{}, usage("%s is larger than %d MiB", name, maxAllowlistFile>>20).WithHint(allowlistSources)
	}
	var file struct{ Forms json.RawMessage }
	if syntax, invalid := errors.AsType[*json.SyntaxError](json.Unmarshal(text, &file)); invalid {
		return earlierAllowlist{}, usage("%s is not valid JSON: %v", name, syntax).WithHint(allowlistSources)
	}
	var rows []setup.AllowlistRow
	incomplete := func(row setup.AllowlistRow) bool { return row.ID == "" || len(row.Argv) == 0 }
	if json.Unmarshal(file.Forms, &rows) == nil && len(rows) > 0 && !slices.ContainsFunc(rows, incomplete) {
		return allowlistOfRelease(name, rows), nil
	}
	var hashes map[string]string
	if json.Unmarshal(file.Forms, &hashes) == nil && len(hashes) > 0 {
		return allowlistOfGate(name, hashes), nil
	}
	return earlierAllowlist{}, usage(`%s has no list of commands under "forms"`, name).WithHint(allowlistSources)
}

func (a *app) changesText(c allowlistChanges) string {
	s := a.textPage()
	if len(c.Added)+len(c.Changed)+len(c.Removed) == 0 {
		s.say(0, "The commands are the same as in "+c.ComparedWith+".")
		return s.String()
	}
	s.say(0, fmt.Sprintf("Compared with %s: %s added, %d changed, %d removed.",
		c.ComparedWith, show.Many(len(c.Added), "command"), len(c.Changed), len(c.Removed)))
	s.additions("New programs", c.Programs)
	s.additions("New verbs and options", c.Options)
	s.additions("New paths and file names", c.Paths)
	s.additions("New parts of patterns and formats", c.Patterns)
	s.additions("Other new values", c.Values)
	s.commands("Added commands", c.Added)
	s.commands("Changed commands", c.Changed)
	if len(c.Removed) > 0 {
		s.WriteString("\nRemoved commands\n")
		s.say(2, strings.Join(c.Removed, ", "))
	}
	return s.String()
}

// additions writes each argument whole on a line of its own, under the commands that use it.
func (s *page) additions(title string, list []addition) {
	s.WriteString("\n" + title + show.If(len(list) == 0, ": none") + "\n")
	var headings []string
	lines := map[string]string{}
	for _, a := range list {
		heading := a.Program + show.If(a.InGuest, " inside a guest") + ", in " + show.Few(a.Commands)
		headings = show.AppendOnce(headings, heading)
		if a.Text != a.Program {
			lines[heading] += "    " + a.Text + "\n"
		}
	}
	for _, heading := range headings {
		s.say(2, heading)
		s.WriteString(lines[heading])
	}
}

func (s *page) commands(title string, list []changedCommand) {
	if len(list) == 0 {
		return
	}
	s.WriteString("\n" + title + "\n")
	for _, f := range list {
		s.say(2, fmt.Sprintf("%s (rights %s, effect %s)", f.ID, f.Rights, f.Effect))
		s.say(4, "Reveals: "+f.Reveals)
		if f.Differences != nil {
			s.say(4, "Changed: "+strings.Join(f.Differences, "; "))
		}
	}
}
