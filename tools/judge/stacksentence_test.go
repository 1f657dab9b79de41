package judge

import (
	"strings"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func TestAStacksSentenceHasTheWordOfTheList(t *testing.T) {
	for want, states := range map[string][2]string{
		"is partial: ":                   {parse.StateRestarting, parse.StateRunning},
		"is restarting: ":                {parse.StateRestarting, parse.StateExited},
		"is unhealthy: web is unhealthy": {parse.StateRunning, parse.StateRunning},
	} {
		var web, db model.Container
		web.Project, web.Service, web.State, web.Health = "shop", "web", states[0], parse.HealthUnhealthy
		db.Project, db.Service, db.State = "shop", "db", states[1]
		stack := Stack{ComposeStack: model.StackOf([]model.Container{web, db}, "shop")}
		if got := stack.Sentence(); !strings.Contains(got, want) {
			t.Errorf("with containers that are %s: %s", states, got)
		}
	}
}

func TestAStacksSentenceDoesNotRepeatItsStateForEachService(t *testing.T) {
	var web model.Container
	web.Project, web.Service, web.State = "shop", "web", parse.StateExited
	stack := Stack{ComposeStack: model.StackOf([]model.Container{web}, "shop")}
	if got := stack.Sentence(); !strings.HasSuffix(got, " has exited.") || strings.Contains(got, "web") {
		t.Error(got)
	}
}
