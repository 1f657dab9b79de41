package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// otherKind is the error for a name that exists, but for which the command has no answer.
func (n namedCommand) otherKind(chain []tools.Referent, args []string, failure error) error {
	lines := []string{n.commandLine("show", args[n.at])}
	switch node := chain[len(chain)-1]; {
	case node.Kind == userinput.KindBackupServer:
		lines = []string{n.commandLine("backup-server-health", node.Argument)}
	case n.c.Name() == "reboot" || n.c.Name() == "plan-node-evacuation":
		lines = []string{n.commandLine("overview", args[n.at])}
	case node.Kind == userinput.KindNode && len(chain) > 1 && paramOf(n.c, "node") != nil:
		lines = append(lines, n.commandLine(n.c.Name(), "--node", node.Argument))
	case !needsName(n.c):
		lines = append(lines, n.commandLine(append([]string{n.c.Name()}, args[:n.at]...)...))
	}
	return ask.AsError(failure).WithHint("%s; try %s", describe(chain), anyOf(lines))
}

// unknownName adds a command that works to the error for a name that nothing has.
func (n namedCommand) unknownName(args []string, failure error) error {
	e, name := ask.AsError(failure), args[n.at]
	near := show.Near(name, n.seen(n.c))
	if len(near) == 1 && !strings.EqualFold(near[0], name) && !ask.Digits(name) {
		words := slices.Concat([]string{n.c.Name()}, args[:n.at], near, args[n.at+1:])
		if kinds := kindsOf(n.c); kinds == nil || !slices.Contains(n.seen(n.c, kinds...), near[0]) {
			words = []string{"show", near[0]}
		}
		return e.WithHint("did you mean %s?", n.commandLine(words...))
	}
	var lines []string
	switch {
	case len(lookUp(n.c, []string{name}, exactly)) > 0 && !slices.Contains(n.seen(n.c), name):
		words := show.Either(needsName(n.c), []string{name}, []string{n.c.Name(), name})
		return e.WithHint("try %s", anyOf(n.suggestions(n.c, words, loosely)))
	case strings.Contains(asCommands(e.Hint), "`pvelens "):
		return failure
	case needsName(n.c):
		lines = []string{n.commandLine("guests")}
	default:
		lines = []string{n.commandLine(append([]string{n.c.Name()}, args[:n.at]...)...)}
	}
	return e.WithHint("%s", strings.Replace(show.Join("; ", e.Hint, "try "+anyOf(lines)), "?; try", "? Or try", 1))
}

// needsName reports whether a command can fail without a name.
func needsName(c *cobra.Command) bool {
	_, slot := nameSlot(c)
	p := paramOf(c, slot)
	return p != nil && p.Required && c.Name() != "ip" || slices.Contains([]string{"inspect-compose-stack", "reboot", "plan-node-evacuation"}, c.Name())
}

// ambiguousName offers the first match of a name that has several. It returns any other error as it is.
func (n namedCommand) ambiguousName(args []string, err error) error {
	e, ok := errors.AsType[*ask.Error](err)
	if !ok || e.Code != show.Ambiguous || e.Subject == "" {
		return err
	}
	line := n.commandLine("show", e.Subject)
	if slices.Contains(kindsOf(n.c), userinput.KindContainer) {
		line = n.commandLine(slices.Concat([]string{n.c.Name()}, args[:n.at], []string{e.Subject}, args[n.at+1:])...)
	}
	return e.WithHint("use one of them, as in %s", line)
}

// missingName adds an example to the error of a command that got no name.
func (n namedCommand) missingName(err error) error {
	e, ok := errors.AsType[*ask.Error](err)
	if !ok || e.Code != show.InvalidArgument || e.Hint != "" || !needsName(n.c) || n.c.Flags().Changed(n.slot) {
		return err
	}
	if kinds := kindsOf(n.c); kinds != nil {
		if names := n.seen(n.c, kinds[0]); names != nil {
			return e.WithHint("for example, %s", n.commandLine(n.c.Name(), names[0]))
		}
	}
	return e.WithHint("%s has examples", n.commandLine("help", n.c.Name()))
}

// checkTopic looks up a first argument that should be a topic.
func (n namedCommand) checkTopic(args []string) error {
	if n.at == 0 || n.c.Flags().Changed("topic") {
		return nil
	}
	topic, list := paramOf(n.c, "topic"), n.commandLine("help", n.c.Name())
	if len(args) == 0 {
		return usage("a topic is required: one of %s", strings.Join(topic.Enum, ", ")).WithHint("%s describes them", list)
	}
	if strings.ContainsAny(args[0], ", ") || slices.Contains(topic.Enum, choiceFor(*topic, strings.ToLower(args[0]))) {
		return nil
	}
	return usage("%s is not a topic", show.Quote(args[0])).WithHint("try %s", anyOf(append(n.suggestions(n.c, args, loosely), list)))
}
