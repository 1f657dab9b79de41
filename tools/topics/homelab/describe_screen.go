package homelab

import (
	"slices"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/storage"
	"pvelens/tools/userinput"
)

// described is the result of show.
type described struct {
	show.Answer
	Items []description.Description `json:"items"`
	// Limits says what was not checked, so that an absence of problems is not overrated.
	Limits   []string `json:"limits"`
	Commands []string `json:"commands" verbatim:"true"`
	// Absence says what has become of the thing, or of its containers.
	Absence string `json:"absence,omitempty"`
}

func (r *described) addLimits(s *session.Session, result *scan.Result, match locate.Match) {
	switch match.Kind {
	case userinput.KindStorage:
		r.Limits = []string{"its contents, and the disks or server behind it"}
	case userinput.KindNode:
		r.Limits = []string{"its guests, and the slow checks"}
	case userinput.KindSite:
		r.Limits = []string{"the machines on the way to its server"}
	default:
		r.Limits = []string{show.If(match.Machine.Guest != nil, "its node, ") + "the slow checks, and whether sites answer"}
		if match.Machine.Guest != nil && (match.Kind == userinput.KindStack || match.Kind == userinput.KindContainer) {
			r.Limits = append(r.Limits, "whether the backup has each volume, which "+toolkit.Suggestion(s, "apps", match.Name)+" says")
		}
		if match.Kind == userinput.KindStack {
			r.Limits = append(r.Limits, "its Compose files, which "+toolkit.Suggestion(s, "stacks", match.Name)+" compares")
		}
		if _, hasScan := baseline.Known(s); !hasScan {
			r.Limits = append(r.Limits, "sites of other machines' proxies, which "+toolkit.Suggestion(s, "status")+" finds")
		}
	}
	for _, skipped := range result.Record.Skipped() {
		if skipped.Cause != show.CauseDeepOnly {
			r.Limits = append(r.Limits, skipped.Why+": "+show.Many(len(skipped.Checks), "check"))
		}
	}
}

func (r *described) addCommands(s *session.Session, match locate.Match) {
	add := func(argv ...string) { r.Commands = append(r.Commands, toolkit.CommandLine(s, argv...)) }
	name := match.Name
	if match.Machine != nil && !slices.Contains([]userinput.Kind{userinput.KindSite, userinput.KindNode, userinput.KindStorage}, match.Kind) {
		name = match.Selector()
	}
	switch match.Kind {
	case userinput.KindStorage:
		add("storage", name)
		add("history", name)
		if row := r.Items[0].Storage; row != nil {
			r.Commands = append(r.Commands, storage.ContentCommands(s, *row)...)
		}
		add("overview", string(r.Items[0].Subject))
		return
	case userinput.KindGuest:
		add("settings", "guests", name)
	case userinput.KindNode:
		name = show.Join("/", match.Machine.Cluster, name)
		add("guests", name)
		add("capacity", name)
	case userinput.KindStack:
		add("stacks", strings.TrimPrefix(name, "stack/"))
		add("compose", strings.TrimPrefix(name, "stack/"))
	case userinput.KindSite:
		add("sites", name)
	case userinput.KindContainer, userinput.KindService:
		if len(match.Services) == 1 && match.Services[0].Kind == services.Docker {
			add("compose", name)
		}
		if s.Profile.Logs.Any() {
			add("logs", name)
		}
	}
	add("why", name)
	if match.Kind == userinput.KindGuest && match.Machine.Guest.Type == "lxc" && match.Machine.Guest.Status == model.Running {
		for _, shell := range toolkit.JudgeOf(s).ContainerShell(match.Machine.Guest.Guest).Commands {
			if !shell.OnHost {
				r.Commands = append(r.Commands, shell.Line)
			}
		}
	}
}

// ListsFailures decides the exit status of `status NAME`.
func (r *described) ListsFailures() bool {
	return r.Absence != "" || slices.ContainsFunc(r.Items, func(d description.Description) bool {
		return len(d.Needs) > 0 || d.Probe != nil && d.Probe.IsOutage()
	})
}

func (r *described) Sentence() string {
	return show.Join(" ", append(show.Each(r.Items, description.Description.Headline), r.Absence)...)
}

// withheld says what pvelens never reads, so that nobody looks for it on another screen.
var withheld = map[topology.Kind]string{
	description.Container: "Withheld\tits environment and command, which can hold secrets",
	topology.Stack:        "Withheld\tenvironments, commands and files, which can hold secrets",
}

func (r *described) Tables() (tables []show.Table) {
	for _, d := range show.ProblemsFirst(r.Items, func(d description.Description) bool { return len(d.Needs) > 0 }) {
		t := show.Table{Title: show.Join(" ", d.Headline(), r.Absence)}
		for _, field := range d.Fields() {
			t = t.Noted(show.Beside(field.Label, field.Lines...)...)
		}
		tables = append(tables, t.Noted(withheld[d.Kind]))
	}
	return append(tables, show.Table{}.Noted(show.Beside("Not checked", r.Limits...)...).NotedCommand("More", r.Commands...))
}
