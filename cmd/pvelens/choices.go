package main

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// This file handles a name that has several matches, or only an inexact one.

const (
	mostListedMatches  = 10 // each is read in turn
	mostOfferedMatches = 50
)

// choicesOf returns the choices of an error, unless it already has its commands. Otherwise it returns nil.
func choicesOf(err error) *show.Choices {
	if _, hasCommands := errors.AsType[mistake](err); err == nil || hasCommands {
		return nil
	}
	return session.AsError(err).Choices
}

// proposeEach adds a command for each of its choices to an error.
func proposeEach(err error, choices []show.Choice, command func(show.Choice) suggestion) error {
	shown := choices[:min(len(choices), mostOfferedMatches)]
	remark := show.If(len(shown) < len(choices), fmt.Sprint("these are the first ", len(shown)))
	return propose(err, remark, show.Each(shown, func(choice show.Choice) suggestion {
		return suggestion{command(choice).line, "For " + choice.Label}
	})...)
}

// withRetypedChoices is proposeEach for the commands that are no lookups. It returns any other error as it is.
func (a *app) withRetypedChoices(err error) error {
	choices := choicesOf(err)
	if choices == nil || !slices.Contains(a.args, choices.Name) {
		return err
	}
	return proposeEach(err, choices.Items, func(choice show.Choice) suggestion { return a.retyped(choices.Name, choice.Argument) })
}

// choose answers for every match of a name on the screen of a list, and for the closest one on a screen that
// says so. Otherwise it adds a command for each to the error. It returns an error without choices as it is.
func (n namedCommand) choose(args []string, err error) error {
	choices := choicesOf(err)
	if choices == nil {
		return err
	}
	taken := show.Only(choices.Items, n.takesChoice)
	isAmbiguous := hasCode(err, show.Ambiguous)
	switch {
	case !n.printsScreen(), len(taken) == 0:
	case isAmbiguous && n.isList() && len(taken) <= mostListedMatches:
		return n.listEach(args, choices.Name, taken)
	case !isAmbiguous && n.takesClosest:
		n.preface = fmt.Sprintf("Nothing matches %s exactly. This is about %s.", show.Quote(choices.Name), taken[0].Label)
		return n.askAgain(n.reworded(args, choices.Name, taken[0]))
	}
	return proposeEach(err, choices.Items, func(choice show.Choice) suggestion {
		if !slices.Contains(taken, choice) {
			return n.commandLine(cmp.Or(n.forOthers, "show"), choice.Argument)
		}
		return n.lineOfRewording(n.reworded(args, choices.Name, choice))
	})
}

func (n namedCommand) isList() bool { return listsMatches(n.c) }

// listsMatches reports whether a command is a list, which answers for each match of a name.
func listsMatches(c *cobra.Command) bool {
	return !traitsOf(c).resolvesNames && !traitsOf(c).describesOne && !needsName(c)
}

// takesChoice reports whether the command has an answer for a match.
func (n namedCommand) takesChoice(choice show.Choice) bool {
	switch {
	case n.resolvesNames:
		return true
	case choice.Kind == n.asksAbout:
		return n.hasItsType(choice.Kind, choice.Argument)
	case n.asksAbout != "":
		return isMachine(choice.Kind) && n.isList() && paramOf(n.c, kindFlags[choice.Kind]) != nil
	case choice.Kind == userinput.KindService, choice.Kind == userinput.KindSite:
		return slices.Contains(kindsOf(n.c), userinput.KindGuest)
	}
	return slices.Contains(kindsOf(n.c), choice.Kind)
}

// listEach prints the command's screen for each match. One that fails does not keep the others from being read.
func (n namedCommand) listEach(args []string, name string, matches []show.Choice) error {
	opening := fmt.Sprintf("%s has %d matches, and each is listed.", show.ID(name), len(matches))
	switch {
	case n.asksAbout != "" && matches[0].Kind != n.asksAbout && len(args) > n.at:
		opening = fmt.Sprintf("No %s called %s was found, so each %s of that name is listed.", n.asksAbout, show.ID(name), matches[0].Kind)
	case len(matches) == 1: // the others are of a type that the command does not list
		return n.askAgain(n.reworded(args, name, matches[0]))
	}
	n.say(opening)
	var statuses []int
	for _, match := range matches {
		fmt.Fprintln(n.out)
		n.say(n.screen().Paint(show.Bold, "For "+match.Label+":"))
		if err := n.askAgain(n.reworded(args, name, match)); err != nil {
			n.code = n.fail(err)
		}
		if n.code != exitOK {
			statuses = append(statuses, n.code)
		}
	}
	if statuses != nil {
		n.code = slices.Min(statuses) // a failure takes precedence over an incomplete result
	}
	return nil
}

// A rewording is a lookup's arguments with a match in place of a name. The match may be the value of a flag instead.
type rewording struct {
	args        []string
	flag, value string
}

func (n namedCommand) reworded(args []string, name string, match show.Choice) rewording {
	isName := func(text string) bool {
		bare, _, _ := strings.Cut(name, " on ") // which --node adds to a guest
		return strings.EqualFold(path.Base(text), path.Base(bare))
	}
	at := min(n.at, len(args))
	if i := slices.IndexFunc(args[at:], isName); i >= 0 {
		at += i
	} else {
		for _, flag := range []string{"guest", "vmid", "node", "storage", n.slot} {
			if n.given(flag) && isName(n.c.Flag(flag).Value.String()) {
				return rewording{args, flag, match.Argument}
			}
		}
	}
	before, after := args[:at], args[min(at+1, len(args)):]
	if flag := kindFlags[match.Kind]; isMachine(match.Kind) && flag != n.slot && paramOf(n.c, flag) != nil && !n.given(flag) {
		return rewording{slices.Concat(before, after), flag, match.Argument}
	}
	return rewording{args: slices.Concat(before, []string{match.Argument}, after)}
}

func (n namedCommand) askAgain(r rewording) error {
	if r.flag != "" {
		flag := n.c.Flag(r.flag)
		typed, wasGiven := flag.Value.String(), flag.Changed
		defer func() { _, flag.Changed = flag.Value.Set(typed), wasGiven }()
		_ = n.c.Flags().Set(r.flag, r.value) // the tool checks the value
	}
	return n.answer(r.args)
}

// lineOfRewording keeps the other flags that were typed.
func (n namedCommand) lineOfRewording(r rewording) suggestion {
	words := append([]string{n.c.Name()}, r.args...)
	if r.flag != "" {
		words = append(words, "--"+r.flag, r.value)
	}
	_ = n.c.Flags().ParseAll(n.args, func(f *pflag.Flag, value string) error { // cobra has accepted them
		switch {
		case !f.Changed, slices.Contains([]string{r.flag, "profile", "replay"}, f.Name):
		case f.NoOptDefVal == "":
			words = append(words, show.Either(f.Name == "output", "-o", "--"+f.Name), value)
		default:
			words = append(words, "--"+f.Name+show.If(value != f.NoOptDefVal, "="+value))
		}
		return nil
	})
	return n.commandLine(words...)
}
