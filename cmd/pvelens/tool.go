package main

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/cmd/pvelens/heap"
	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
	"pvelens/tools/userinput"
)

// positionals annotates a command that is made of a tool with the flags that its arguments stand for.
const positionals = "positionals"

// mcpTool returns a tool that has no exported name.
func mcpTool(name string) toolkit.Tool {
	t := toolkit.Named(tools.All(), name)
	if t == nil {
		panic("no tool is called " + name)
	}
	return *t
}

// positionalsOf returns the arguments of a tool that may stand alone, and whether the last may have several words.
func positionalsOf(t toolkit.Tool) (pos []toolkit.Param, text bool) {
	pos = show.Only(t.Params, func(p toolkit.Param) bool { return p.Pos })
	return pos, len(pos) > 0 && pos[len(pos)-1].Name == "text"
}

// toolCommand makes a command of a tool: its arguments as flags, and the ones that may stand alone as words.
func (a *app) toolCommand(t toolkit.Tool) *cobra.Command {
	pos, text := positionalsOf(t)
	c := &cobra.Command{Short: t.Title, Long: t.Description, RunE: a.toolRunner(t)}
	c.Annotations = map[string]string{positionals: strings.Join(show.Each(pos, toolkit.Param.Flag), " ")}
	c.Args = func(_ *cobra.Command, args []string) error {
		args = joinGuestWords(args)
		if len(args) > len(pos) && !text {
			return a.extraWord(c, args, len(pos))
		}
		return nil
	}
	for _, p := range t.Params {
		if p.Name == "profile" || p.Name == "detail" { // which every command has
			continue
		}
		help := p.Help
		if p.Enum != nil {
			help += " (" + strings.Join(p.Enum, ", ") + ")"
		}
		if p.Name == "limit" {
			p.Default = "" // the command line shows all rows
		}
		flag := c.Flags().VarPF(&word{p.Default, p}, p.Flag(), show.If(p.Name == "all", "a"), help)
		flag.Hidden = p.Pos && !slices.Contains([]string{"guest", "node", "topic"}, p.Name) || p.Pos && p.Required || p.Name == "offset"
		if p.Type == "boolean" {
			flag.NoOptDefVal = "true"
		}
		a.completeFlag(c, p.Flag(), a.completeParam(p))
	}
	if len(pos) > 0 {
		c.ValidArgsFunction = func(c *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
			if len(args) >= len(pos) {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return a.completeParam(pos[len(args)])(c, args, word)
		}
	}
	for _, alias := range t.Aliases() {
		c.Flags().String(commandName(alias), "", "")
		c.Flags().Lookup(commandName(alias)).Hidden = true
		a.completeFlag(c, commandName(alias), a.completeParam(toolkit.Param{Name: alias}))
	}
	return c
}

// toolRunner returns the function that calls a tool with the flags and words of its command.
func (a *app) toolRunner(t toolkit.Tool) func(*cobra.Command, []string) error {
	pos, text := positionalsOf(t)
	last := len(pos) - 1
	return func(c *cobra.Command, args []string) error {
		args = joinGuestWords(args)
		raw := map[string]string{}
		for _, p := range t.Params {
			if f := c.Flag(p.Flag()); f.Changed {
				raw[p.Name] = f.Value.String()
			}
		}
		for _, alias := range t.Aliases() {
			if f := c.Flag(commandName(alias)); f.Changed {
				raw[alias] = f.Value.String()
			}
		}
		if text && len(args) > len(pos) {
			args = append(args[:last:last], strings.Join(args[last:], " "))
		}
		for i, v := range args {
			if _, twice := raw[pos[i].Name]; twice {
				return usage("%s is given twice", pos[i].Name)
			}
			raw[pos[i].Name] = choiceFor(pos[i], v)
		}
		a.attentionFails = recordOf(c).group == everyday
		return a.call(c.Context(), t, raw, string(a.format))
	}
}

// joinGuestWords turns an unquoted "CT 104" into one argument.
func joinGuestWords(args []string) []string {
	if len(args) != 2 || !session.Digits(args[1]) {
		return args
	}
	if _, isType := userinput.Type(args[0]); !isType {
		return args
	}
	return []string{args[0] + " " + args[1]}
}

// commandName converts a tool's name to the name of its command.
func commandName(tool string) string { return strings.ReplaceAll(tool, "_", "-") }

// usageOf returns the words that the command of a tool takes.
func usageOf(t toolkit.Tool) string {
	pos, _ := positionalsOf(t)
	return strings.Join(show.Each(pos, func(p toolkit.Param) string {
		word := strings.ToUpper(p.Name)
		if word == "SUBJECT" || word == "GUEST" && !p.Required {
			word = "NAME"
		}
		return show.Either(p.Required, word, "["+word+"]")
	}), " ")
}

// onlyProfile are the arguments of a question that needs none.
func (a *app) onlyProfile() json.RawMessage {
	args, _ := json.Marshal(map[string]string{"profile": a.profile})
	return args
}

func (a *app) call(ctx context.Context, t toolkit.Tool, words any, format string) error {
	heap.ExpectOneAnswer()
	env, err := a.env()
	if err != nil {
		return err
	}
	args, err := json.Marshal(words)
	if err != nil {
		return err
	}
	r, err := a.withSelection(t).Call(toolkit.WithScreen(ctx, a.printsScreen()), env, args)
	a.clearProgress()
	if a.holdsEmptySearch && isEmpty(r) {
		return emptySearch{r}
	}
	if list, ok := r.(*containers.WorkloadList); ok && a.mostWorkloads > 0 && a.mostWorkloads < uint(len(list.Running)) {
		list.MoreRunning += len(list.Running[a.mostWorkloads:])
		list.Running = list.Running[:a.mostWorkloads]
	}
	switch {
	case err != nil && format == "prometheus":
		return errors.Join(err, writeScanFailed(a.out, a.selectedName()))
	case err != nil:
		return err
	case outputFormat(format) == formatAnsible:
		return a.printAnsible(ctx, env, r)
	case exporters[format] == nil:
		return a.show(r)
	}
	return a.export(r.(*judge.Audit), format)
}
