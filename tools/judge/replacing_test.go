package judge

import (
	"regexp"
	"strings"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// recreating matches advice that leads its reader to replace a container.
var recreating = regexp.MustCompile(`(?i)\brecreate (the|its) (container|network)|remove the container|\bin (its|the) Compose file`)

func TestAllAdviceToRecreateAContainerIsGuarded(t *testing.T) {
	checked := 0
	check := func(name, advice string, replaces bool) {
		if recreating.MatchString(advice) {
			checked++
			if !replaces {
				t.Errorf("%s lacks replaces: %s", name, advice)
			}
		}
	}
	for _, r := range Catalogue {
		if r.Remedy != nil && r.Remedy.Advice != rescueAdvice {
			check(r.Code, r.Remedy.Advice, r.Remedy.replaces)
		}
	}
	for _, meaning := range startObstacles {
		check(meaning.what, meaning.advice+meaning.inContainer, meaning.replaces)
	}
	for _, meaning := range logErrorMeanings {
		check(meaning.what, meaning.advice+meaning.inContainer, meaning.replaces)
	}
	if checked < 15 {
		t.Errorf("the pattern matches only %d sentences", checked)
	}
}

func TestARescueReplacesTheCommandsOfOnlyItsOwnFinding(t *testing.T) {
	orphan := func(name, image string) model.Container {
		c := model.Container{Where: model.Where{Host: "box"}, ID: name, Name: name, Image: image, State: parse.StateRunning, Told: &parse.ContainerDetail{}}
		c.NetworkMode = "container:" + strings.Repeat("0", 64)
		c.Told.Mounts = []parse.ContainerMount{{Type: "volume", Name: "f00", Anonymous: true, Source: "/v/f00", Destination: "/var/lib/mysql"}}
		return c
	}
	answer := model.RuntimeAnswer{
		Place:      model.ContainerPlace{Where: model.Where{Host: "box"}, Runtime: "docker", Status: model.PlaceOK, Containers: new(2)},
		Containers: []model.Container{orphan("app", "lab/app:1"), orphan("db", "mariadb:11")},
	}
	fixes := map[string]string{}
	for _, f := range Merged(Judge{}.ContainerFindings([]model.RuntimeAnswer{answer}, nil)) {
		if f.Code == "DOCKER_NETWORK_LOST" {
			fixes[f.Key] = f.Fix
		}
	}
	if fix := fixes["app"]; !strings.HasPrefix(fix, "Recreate the container") || !strings.Contains(fix, "was not searched") {
		t.Errorf("without a known database: %s", fix)
	}
	if fix := fixes["db"]; !strings.HasPrefix(fix, "Do not update, recreate or remove db yet") || !strings.Contains(fix, "cp -a /v/f00/. volume-f00") {
		t.Errorf("with a known database: %s", fix)
	}
}
