package why

import (
	"slices"
	"strings"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// stopped returns what docker inspect shows of a container that was stopped by hand.
func stopped() map[string]any {
	return map[string]any{"exit_code": 0, "restart_policy": "unless-stopped"}
}

// startedBy returns the operands of each docker start in a next step.
func startedBy(next *judge.Remedy) (operands []string) {
	for _, c := range model.ValueOr(next, judge.Remedy{}).Commands {
		if _, names, isStart := strings.Cut(strings.Join(c.Argv, " "), "pct exec 103 -- docker start "); isStart {
			operands = append(operands, names)
		}
	}
	return operands
}

func TestAStoppedContainerGetsTheCommandThatStartsIt(t *testing.T) {
	t.Parallel()
	stopWiki := func(g *harness.DockerGuest) { g.Wiki().Crashed, g.Wiki().Inspected = true, stopped() }
	addDatabase := func(g *harness.DockerGuest, isStopped bool) {
		g.Add(harness.Container{Name: "wiki-db", Project: "wiki", Image: "postgres:17", Network: "edge", Crashed: isStopped})
		if isStopped {
			g.Containers[2].Inspected = stopped()
		}
	}
	for name, c := range map[string]struct {
		spoil         func(*harness.DockerGuest)
		subject, want string
	}{
		"by its name":   {stopWiki, "103/wiki", "wiki"},
		"by its site":   {stopWiki, harness.WikiURL, "wiki"},
		"after a crash": {func(g *harness.DockerGuest) { g.Wiki().Crashed = true }, "103/wiki", "wiki"},
		"outside a stack": {func(g *harness.DockerGuest) {
			stopWiki(g)
			g.Wiki().Project = ""
		}, "103/wiki", "wiki"},
		"a dependency": {func(g *harness.DockerGuest) { addDatabase(g, true) }, harness.WikiURL, "wiki-db"},
		"part of a stack": {func(g *harness.DockerGuest) {
			stopWiki(g)
			addDatabase(g, false)
		}, "stack/103/wiki", "wiki"},
		"a whole stack": {func(g *harness.DockerGuest) {
			stopWiki(g)
			addDatabase(g, true)
			g.Wiki().Inspected["compose"] = map[string]any{
				"project": "wiki", "service": "wiki", "number": "1", "oneoff": "False", "working_dir": "/opt/wiki", "depends_on": "wiki-db:service_started:false",
			}
		}, "stack/103/wiki", "wiki-db wiki"},
		"it runs": {func(*harness.DockerGuest) {}, harness.WikiURL, ""},
		"its start has failed": {func(g *harness.DockerGuest) {
			g.Wiki().Crashed, g.Wiki().Inspected = true, map[string]any{"exit_code": 128, "error": "port is already allocated"}
		}, "103/wiki", ""},
	} {
		t.Run(name, func(t *testing.T) {
			g := harness.BehindNginx()
			g.Response = "502"
			c.spoil(g)
			for _, tool := range []string{"why", "diagnose"} {
				r := harness.MustCall[*why.DiagnosisReport](t, harness.ScenarioEnv(t, g.Scenario(t)), tool, harness.SubjectArgs(c.subject))
				if got := startedBy(r.Conclusion.Next); strings.Join(got, ", ") != c.want {
					t.Errorf("%s starts %q, want %q: %s", tool, got, c.want, firstScreen(r))
				}
			}
		})
	}
}

// Commands are steps, so the one that retires the site must not follow the start.
func TestASiteThatWentWithItsContainerIsStartedOrRetired(t *testing.T) {
	t.Parallel()
	g := harness.BehindTraefik()
	a := g.WhyAfterScan(t, func() { g.Wiki().Crashed, g.Wiki().Inspected, g.Response = true, stopped(), "404" })
	lines := show.Each(a.Next.Commands, func(c judge.Command) string { return c.Line })
	isAccept := func(line string) bool { return strings.Contains(line, "accept") }
	if !slices.Equal(startedBy(a.Next), []string{"wiki"}) || slices.ContainsFunc(lines, isAccept) || !strings.Contains(a.Next.Advice, "`pvelens accept ") {
		t.Error(a.Sentence, a.Next.Advice, lines)
	}
}
