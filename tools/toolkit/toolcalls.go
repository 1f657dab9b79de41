package toolkit

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"pvelens/tools/desktop"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

type offeredKey struct{}

// WithOffered marks a call as coming from a client that has these tools. Its result then
// suggests them instead of pvelens commands.
func WithOffered(ctx context.Context, offered []Tool) context.Context {
	return context.WithValue(ctx, offeredKey{}, offered)
}

// ToolCall translates the arguments of a pvelens command into a call such as
// `list_guests {"by":"cpu"}`. It returns "" if the client has no tool for it.
func ToolCall(offered []Tool, argv []string) string {
	command := CommandNamed(argv[0])
	t := Named(offered, cmp.Or(command.Tool, strings.ReplaceAll(argv[0], "-", "_")))
	if t == nil {
		return ""
	}
	args := Arguments{}
	set := func(name, value string) bool {
		i := slices.IndexFunc(t.Params, func(p Param) bool { return p.Name == name })
		if i >= 0 && (t.Params[i].Type == "boolean" || t.Params[i].Type == "integer") {
			args[name] = json.RawMessage(value)
		} else {
			args.SetText(name, value)
		}
		return i >= 0
	}
	for name, value := range command.Preset {
		set(name, value)
	}
	positional := show.Only(t.Params, command.IsPositional)
	for words := argv[1:]; len(words) > 0; words = words[1:] {
		flag, isFlag := strings.CutPrefix(words[0], "--")
		name, value := strings.ReplaceAll(flag, "-", "_"), "true"
		switch {
		case !isFlag && len(positional) > 0:
			name, value = positional[0].Name, words[0]
			positional = positional[1:]
		case !isFlag:
			return ""
		case len(words) > 1 && !strings.HasPrefix(words[1], "--"):
			words = words[1:]
			value = words[0]
		}
		if !set(name, value) {
			return ""
		}
	}
	text, err := compact(args)
	return show.If(err == nil, t.Name+" "+string(text))
}

// ToolCallOf returns the translation for a session's client, or nil if it uses commands.
func ToolCallOf(s *session.Session) func(argv []string) string {
	offered, _ := s.Ctx.Value(offeredKey{}).([]Tool)
	if offered == nil {
		return nil
	}
	return func(argv []string) string {
		if flags := s.ProfileFlags(); s.Env.Recording == "" { // a server that replays has no other profile
			argv = slices.Concat(argv, flags)
		}
		return ToolCall(offered, argv)
	}
}

// Suggestion names a pvelens command in a sentence, or the tool call that replaces it. A sentence is
// masked and wrapped, so NAME stands for an operand that would need quotes in a shell.
func Suggestion(s *session.Session, argv ...string) string { return SuggestionWith(s, "", argv...) }

// SuggestionWith is [Suggestion] with flags, which must not come from a user or a node.
func SuggestionWith(s *session.Session, flags string, argv ...string) string {
	if translate := ToolCallOf(s); translate != nil {
		if call := translate(slices.Concat(argv, strings.Fields(flags))); call != "" && !show.Altered(call) {
			return call
		}
	}
	return "`" + show.Join(" ", "pvelens", strings.Join(show.Each(argv, judge.Pasted), " "), flags) + "`"
}

// ObserveCommand suggests the command or call that watches for addresses in use.
func ObserveCommand(s *session.Session) string {
	if translate := ToolCallOf(s); translate != nil {
		if call := translate([]string{"addresses", "--observe"}); call != "" {
			return call
		}
	}
	return "`pvelens addresses --observe`"
}

// CommandLine is a command for the session's profile that can be pasted.
func CommandLine(s *session.Session, argv ...string) string {
	return show.Join(" ", "pvelens", strings.Join(show.Each(argv, judge.Pasted), " "), desktop.Current.Line(s.ProfileFlags()...))
}
