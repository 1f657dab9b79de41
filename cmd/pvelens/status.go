package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/status"
)

func (a *app) statusCommand(c *cobra.Command) {
	every := durationFlag(c, "watch", 0, "rescan at this interval and redraw the screen")
	c.Flags().Lookup("watch").NoOptDefVal = "5m"
	c.Args = func(c *cobra.Command, words []string) error {
		if *every != 0 && len(words) > 0 { // which pflag does not take for its value
			return usage("--watch needs an equals sign before its interval").WithHint("pvelens status --watch=10m")
		}
		if words = joinGuestWords(words); len(words) > 1 {
			return suggest(c, nil, "status takes at most 1 argument; unexpected %q", words[1])
		}
		return nil
	}
	once := c.RunE
	c.RunE = func(c *cobra.Command, words []string) error {
		switch {
		case len(words) > 0 && c.Flags().Changed("deep"):
			return usage("--deep scans everything, and takes no name").WithHint("pvelens why %s", judge.Pasted(words[len(words)-1]))
		case len(words) > 0:
			a.attentionFails = true
			return a.runTool(c, homelab.ShowTool, "name", words)
		case *every == 0:
			return once(c, nil)
		case *every < time.Minute:
			return usage("--watch needs an interval of at least 1m, because each scan uses CPU on the nodes")
		case c.Flags().Changed("deep"):
			return usage("--deep is too costly to repeat with --watch").WithHint("`pvelens watch` runs a deep scan once a day")
		}
		r, err := a.answer(c.Context(), status.StatusTool)
		if err != nil {
			return err
		}
		return a.keepLooking(c.Context(), r, *every)
	}
}

// keepLooking shows the status until ctx ends, anew after each look. On a terminal it
// has a screen of its own, which is drawn again where its size changes, and then
// gives back what stood there before.
func (a *app) keepLooking(ctx context.Context, r show.Tabler, every time.Duration) error {
	const glance = 250 * time.Millisecond // how soon a new size is seen
	draws := a.draws(a.out) && !a.json
	if draws {
		fmt.Fprint(a.out, "\x1b[?1049h\x1b[?25l")
		defer fmt.Fprint(a.out, "\x1b[?25h\x1b[?1049l")
	}
	trouble := ""
	for next := time.Now().Add(every); ; {
		width, height := a.size()
		if draws {
			fmt.Fprint(a.out, "\x1b[H\x1b[2J", firstLines(a.statusText(r.(*judge.Status))+trouble, width, height-1))
		} else if err := a.show(r); err != nil {
			return err
		}
		for resized := false; !resized && time.Now().Before(next); {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(glance):
			}
			w, h := a.size()
			resized = draws && (w != width || h != height)
		}
		if time.Now().Before(next) {
			continue
		}
		newer, err := a.answer(ctx, status.StatusTool)
		if ctx.Err() != nil {
			return nil
		}
		if trouble = ""; err == nil {
			r = newer
		} else { // a laptop slept, a cable is out: what was seen stays
			trouble = "\nThe last scan failed: " + session.AsError(err).Message + "\n"
		}
		next = time.Now().Add(every)
	}
}

// firstLines cuts a text that is higher than its screen, and says so. A line that is never
// broken, since it is to be pasted, may take several rows.
func firstLines(text string, width, height int) string {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	rows, fit := 0, 0
	for _, l := range lines {
		if rows += 1 + max(show.Columns(l)-1, 0)/max(width, 1); rows < height {
			fit++
		}
	}
	if height < 2 || rows <= height {
		return text
	}
	return strings.Join(lines[:fit], "\n") + fmt.Sprintf("\nand %d more lines; enlarge the terminal to see them\n", len(lines)-fit)
}

// welcome is what bare `pvelens` says: the status, or how to begin.
func (a *app) welcome(c *cobra.Command, _ []string) error {
	if _, err := os.Lstat(profiles.Path(a.getenv, home(a.getenv))); err == nil || a.profile != "" || a.replay != "" {
		first := status.StatusTool
		if p := a.selectedProfile(); p != nil && !first.WorksIn(p) {
			first = guests.GuestsTool
		}
		r, err := a.answer(c.Context(), first)
		if err != nil {
			return err
		}
		return a.show(r)
	}
	a.code = exitUsage
	hosts := show.Each(profiles.SSHHosts(home(a.getenv)), show.Clean)
	first := "root@192.168.1.11"
	if len(hosts) > 0 {
		first = hosts[0]
	}
	p := page{Terminal: a.screen()}
	p.Width = screenWidth
	p.say(0, p.Paint(show.Bold, "pvelens is not set up yet.")+" Give it the SSH destination of one Proxmox node:")
	fmt.Fprintf(&p, "\n    %s\n\nIt is read-only and installs nothing on your nodes.\n\n", p.Paint(show.Cyan, "pvelens init "+first))
	if len(hosts) > 0 {
		p.say(0, "Hosts in your SSH config: "+show.Few(hosts))
	}
	p.Hang(&p.Builder, "", "Try the demo:", 22, p.Paint(show.Cyan, "pvelens demo"))
	p.Hang(&p.Builder, "", "All commands:", 22, p.Paint(show.Cyan, "pvelens --help"))
	_, err := io.WriteString(a.out, p.String())
	return err
}

// answer asks the profile a question that needs no arguments.
func (a *app) answer(ctx context.Context, t toolkit.Tool) (show.Tabler, error) {
	env, err := a.env()
	if err != nil {
		return nil, err
	}
	return a.answerFrom(ctx, env, t)
}

func (a *app) answerFrom(ctx context.Context, env *session.Env, t toolkit.Tool) (show.Tabler, error) {
	r, err := t.Call(ctx, env, a.onlyProfile())
	a.clearProgress()
	return r, err
}
