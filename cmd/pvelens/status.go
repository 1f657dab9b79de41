package main

import (
	"context"
	"fmt"
	"io"
	"os"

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
	c.Args = func(c *cobra.Command, words []string) error {
		if words = joinGuestWords(words); len(words) > 1 {
			return suggest(c, nil, "status takes at most 1 argument; unexpected %q", words[1])
		}
		return nil
	}
	scan := c.RunE
	c.RunE = func(c *cobra.Command, words []string) error {
		switch {
		case len(words) == 0:
			return scan(c, nil)
		case c.Flags().Changed("deep"):
			return usage("--deep scans everything, and takes no name").WithHint("pvelens why %s", judge.Pasted(words[len(words)-1]))
		}
		a.attentionFails = true
		return a.runTool(c, homelab.ShowTool, "name", words)
	}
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
