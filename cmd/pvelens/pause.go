package main

import (
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/history"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
	"pvelens/tools/userinput"
)

// longestPause keeps a slip of the unit from silencing a monitor for good.
const longestPause = 30 * 24 * time.Hour

func (a *app) pauseCommand(c *cobra.Command) {
	length := durationFlag(c, "for", 0, "how long, such as 30m or 2h")
	end := c.Flags().Bool("end", false, "end this pause now, or all of them")
	c.Args = func(c *cobra.Command, args []string) error {
		switch begins := c.Flags().Changed("for"); {
		case len(args) > 1:
			return usage("pause takes one name; unexpected argument %q", args[1]).WithHint("pvelens pause %s --for 2h", show.ID(args[0]))
		case begins && *end:
			return usage("--for and --end cannot be combined")
		case len(args) == 1 && args[0] == "":
			return usage("the name is empty").WithHint("to pause everything, leave it out")
		case len(args) == 1 && !begins && !*end:
			_, notATime := userinput.Duration(args[0])
			return usage("pause needs --for or --end").WithHint("pvelens pause %s", show.Either(notATime != nil, show.ID(args[0])+" --for 2h", "--for "+show.ID(args[0])))
		case begins && *length <= 0:
			return usage("--for needs a time, such as 2h").WithHint("to end a pause, use --end")
		case begins && *length > longestPause:
			return usage("--for needs a time of at most 30 days, such as 2h").WithHint("for longer, use pvelens accept")
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		_, f, err := a.fleet()
		if err != nil {
			return err
		}
		if f.History == "" {
			return usage("a recording has no alerts to pause")
		}
		if *length > 0 || *end {
			if err := changePauses(f, append(args, "")[0], *length); err != nil {
				return a.offerMachine(c, args, err)
			}
		}
		return a.showPauses(f)
	}
}

// offerMachine adds the command for its machine to the error for a stack or container. Pausing that machine
// unasked would also hold back the alerts about everything else in it.
func (a *app) offerMachine(c *cobra.Command, args []string, failure error) error {
	if !isNotFound(failure) || len(args) == 0 {
		return failure
	}
	if !slices.Contains(a.seen(c, userinput.KindStack, userinput.KindContainer), path.Base(args[0])) {
		return failure
	}
	chain, err := namedCommand{app: a, c: c}.resolve(args[0])
	if err != nil || !isInsideMachine(chain[0].Kind) {
		return failure
	}
	whole := a.retyped(args[0], chain[1].Argument)
	whole.title = "For all of " + chain[1].Label
	return propose(failure, describe(chain), whole)
}

// changePauses replaces the pause of a name. With a length of 0, it ends that one, or all without a name.
func changePauses(f *session.Fleet, name string, length time.Duration) error {
	folder, now := history.Folder(f.History), f.Now()
	named, err := watch.PausesFor(f, name)
	if err != nil {
		return err
	}
	err = folder.ChangePauses(now, func(all []history.Pause) []history.Pause {
		all = slices.DeleteFunc(all, func(old history.Pause) bool {
			isSame := func(p history.Pause) bool { return p.URL == old.URL && p.Place == old.Place }
			return length == 0 && name == "" || slices.ContainsFunc(named, isSame)
		})
		for _, p := range named {
			if p.Until = now.Add(length).UTC().Truncate(time.Second); length > 0 {
				all = append(all, p)
			}
		}
		return all
	})
	if err != nil {
		return session.Errorf(show.Config, "%s", err)
	}
	return nil
}

// A recurringPause describes an entry of the profile's pauses.
type recurringPause struct {
	Label    string `json:"label"`
	Schedule string `json:"schedule"`
	// Until is set while it is in force, and Problem if it never is.
	Until   time.Time `json:"until,omitzero"`
	Problem string    `json:"problem,omitempty"`
}

func describeRecurring(f *session.Fleet, p profiles.Pause) recurringPause {
	named, err := watch.PausesFor(f, p.Name)
	if err != nil {
		return recurringPause{Label: p.Name, Schedule: p.Schedule, Problem: show.Join("; ", session.AsError(err).Message, session.AsError(err).Hint)}
	}
	until, _ := p.Until(f.Now().Local())
	return recurringPause{Label: show.Few(show.Each(named, func(p history.Pause) string { return p.Label })), Schedule: p.Schedule, Until: until}
}

func (a *app) showPauses(f *session.Fleet) error {
	all, err := history.Folder(f.History).Pauses(f.Now())
	if err != nil {
		return session.Errorf(show.Config, "%s", err)
	}
	recurring := show.Each(f.Profile.Pauses, func(p profiles.Pause) recurringPause { return describeRecurring(f, p) })
	if a.json {
		return a.printJSON(struct {
			Items     []history.Pause  `json:"pauses"`
			Recurring []recurringPause `json:"recurring"`
		}{append([]history.Pause{}, all...), append([]recurringPause{}, recurring...)})
	}
	screen := a.textPage()
	for _, p := range all {
		screen.say(0, fmt.Sprintf("Alerts about %s are paused until %s.", show.Clean(p.Label), screen.Local(show.At(p.Until.Unix()))))
	}
	if len(all) == 0 && !slices.ContainsFunc(recurring, func(p recurringPause) bool { return !p.Until.IsZero() }) {
		screen.say(0, "No alerts are paused.")
	}
	if len(recurring) > 0 {
		screen.WriteString(show.If(screen.Len() > 0, "\n"))
		screen.say(0, "Recurring pauses in the profile, in local time ("+f.Now().Local().Format("MST")+"):")
	}
	for _, p := range recurring {
		screen.say(needIndent, show.Clean(p.Label)+": "+p.Schedule+show.If(!p.Until.IsZero(), " (in force now)"))
		if p.Problem != "" {
			screen.say(detailIndent, "This pauses nothing, because "+p.Problem+show.If(!strings.HasSuffix(p.Problem, "?"), "."))
		}
	}
	_, err = io.WriteString(a.out, screen.String())
	return err
}
