package main

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// demoTour holds the three reports, a free port, and the cause of a problem that they show. One node's guests leave room for the rest.
var demoTour = []string{"guests pve3", "stacks", "ip", "ports free media", "why paperless"}

// afterDemo holds the commands to try next.
var afterDemo = []suggestion{
	{"pvelens map --profile " + demoName, "Open a map of this homelab in your browser"},
	{"pvelens status --profile " + demoName, "List all its problems"},
	{"pvelens --help", "List the other commands"},
	{"pvelens init root@NODE", "Connect to your own node, with your SSH key"},
	{"  --allow reports", "Permit only the commands of these reports"},
}

func (a *app) demoCommand(c *cobra.Command) {
	c.RunE = func(c *cobra.Command, _ []string) error {
		for _, line := range demoTour {
			if err := a.demonstrate(c.Context(), line+" --profile "+demoName); err != nil {
				return err
			}
		}
		const titleColumn = 33
		s := page{Terminal: a.screen()}
		s.say(0, s.Paint(show.Bold, "Try next:"))
		for _, next := range afterDemo {
			s.Hang(&s.Builder, show.Cyan, "  "+next.line, titleColumn, next.title)
		}
		_, err := io.WriteString(a.out, s.String())
		return err
	}
}

// demonstrate prints a command line, and runs it as if it had been typed.
func (a *app) demonstrate(ctx context.Context, line string) error {
	fmt.Fprintln(a.out, a.screen().Paint(show.Bold, "$ pvelens "+line))
	typed := &app{stdio: a.stdio, getenv: a.getenv}
	status := typed.runLine(ctx, strings.Fields(line+show.If(a.noColor, " --no-color")))
	if status != typed.code { // which is that of an answer, even about a problem
		return session.Errorf(show.Internal, "the demo stopped at `pvelens %s`", line)
	}
	_, err := fmt.Fprintln(a.out)
	return err
}
