package judge

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/show"
)

// WithStart ends a remedy, which may be nil, with the command that starts some containers of one runtime in
// their order. A plain start keeps each container, so it loses no data. The remedy stays as it is if that
// command is not the right one for all of them.
func (j Judge) WithStart(r *Remedy, containers []model.Container) *Remedy {
	first := model.ValueOr(r, Remedy{})
	needsMore := func(c model.Container) bool { return !startsPlainly(c) }
	if len(containers) == 0 || slices.ContainsFunc(containers, needsMore) || first.replaces || first.isRescue {
		return r
	}
	c := containers[0]
	j.daemonOwner = daemonOwner{c.User, c.UID}
	names := show.Each(containers, func(c model.Container) string { return operand(c.Name) })
	argv := append([]string{cmp.Or(c.Runtime, string(runtimes.Docker)), "start"}, names...)
	start, ok := j.build(j.locate(c.Subject("")), inGuest(argv...))
	if !ok {
		return r
	}
	extended := &Remedy{Advice: first.Advice, Precondition: first.Precondition, starts: true}
	for _, step := range first.Commands {
		switch {
		case step.Host == "" && slices.Contains(step.Argv, "accept"): // an alternative to the start, and no step before it
			extended.Advice = strings.TrimSuffix(extended.Advice, ".") + " with `" + step.Line + "`."
		case !slices.Contains(step.Argv, "start"):
			extended.Commands = append(extended.Commands, step)
		}
	}
	if !advisesStart.MatchString(extended.Advice) {
		extended.Advice = show.Join(" ", extended.Advice, show.Either(len(containers) == 1, "Start the container if it should run.", "Start the containers if they should run."))
	}
	extended.Commands = append(extended.Commands, start)
	return extended
}

var advisesStart = regexp.MustCompile(`\b[Ss]tart (it|what|the (stopped )?containers?)\b`)

// startsPlainly is false for a job, for a container whose start has failed, and for one that another program starts.
func startsPlainly(c model.Container) bool {
	isManaged := c.Pod != "" || c.Unit != "" || c.Supervised || c.Swarm || c.Replaced || c.IsCurrentTask()
	isReachable := c.Runtime == "" || c.Runtime == string(runtimes.Podman) && c.User == ""
	return c.State == parse.StateExited && c.StartError == "" && !c.OneOff && c.Hook == "" && !isManaged && isReachable
}

// Starts reports whether [Judge.WithStart] has added a command, which no finding need have.
func (r *Remedy) Starts() bool { return r != nil && r.starts }
