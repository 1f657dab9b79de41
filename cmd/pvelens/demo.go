package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// demoService is the broken service that the demo traces to its cause.
const demoService = "zigbee2mqtt"

// demoCodes are the problems of the demo cluster that fit on its first screen.
var demoCodes = []string{"BACKUP_STALE", "SMART_WEAR", "SERVICE_GONE"}

func (a *app) demoCommand(c *cobra.Command) {
	c.RunE = func(c *cobra.Command, _ []string) error { return a.demo(c.Context()) }
}

// demo shows the main parts of status and why, one screen each.
func (a *app) demo(ctx context.Context) error {
	a.profile = demoName
	env, err := a.env()
	if err != nil {
		return err
	}
	status, err := a.answerFrom(ctx, env, tools.StatusTool)
	if err != nil {
		return err
	}
	args, _ := json.Marshal(map[string]string{"profile": demoName, "subject": demoService})
	diagnosis, err := tools.WhyTool.Call(ctx, env, args)
	a.clearProgress()
	if err != nil {
		return err
	}

	s := a.textPage()
	s.prompt("status", "  "+s.Paint(show.Dim, "# shortened"))
	s.statusExcerpt(status.(*judge.Status))
	s.WriteString("\n")
	s.prompt("why "+demoService, "")
	s.answer(diagnosis.(*tools.DiagnosisReport))
	s.WriteString("\n")
	const commandColumn = 22
	s.Hang(&s.Builder, "", "Explore this cluster:", commandColumn, s.Paint(show.Cyan, "pvelens backups --profile demo")+" (or any other command)")
	s.Hang(&s.Builder, "", "With a node offline:", commandColumn, s.Paint(show.Cyan, "pvelens status --profile "+outageName))
	s.Hang(&s.Builder, "", "Set up your own:", commandColumn, s.Paint(show.Cyan, "pvelens init pve1")+" (add --assistant for an MCP client)")
	_, err = io.WriteString(a.out, s.String())
	return err
}

// prompt writes the command whose output follows.
func (s *page) prompt(command, comment string) {
	fmt.Fprintln(s, s.Paint(show.Bold, "$ pvelens "+command+" --profile "+demoName)+comment)
}

func (s *page) statusExcerpt(r *judge.Status) {
	shown := show.Only(r.Needs, func(n judge.Need) bool { return slices.Contains(demoCodes, n.Code) })
	s.headline(r)
	s.needs(shown)
	fmt.Fprintf(s, "  and %d more\n\n", len(r.Needs)-len(shown))
	for _, remark := range r.Fine {
		if remark.About == judge.AboutSites || remark.About == judge.AboutBackups {
			s.line(remark.About, show.Bold, remark.Text)
		}
	}
}
