package why

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/tests/harness"
)

// addForge adds a stack with a site of its own to the network of the proxy, which connects to it.
func addForge(g *harness.DockerGuest) (forge, database *harness.Container) {
	g.Add(harness.Container{Name: "forge", Network: "edge", Sockets: "*:3000", Exposed: 3000, Project: "forge", Labels: harness.RouterLabels("forge", "forge.example.org")})
	g.Add(harness.Container{Name: "forge-db", Image: "postgres:17", Program: "postgres", Network: "edge", Sockets: "*:5432", Exposed: 5432, Project: "forge"})
	address, _ := g.AddressOf("forge")
	g.Containers[0].Sockets += " ->" + address + ":3000"
	return g.Containers[len(g.Containers)-2], g.Containers[len(g.Containers)-1]
}

func TestAStackBesideASiteDoesNotChangeItsAnswer(t *testing.T) {
	sites := map[string]func(*harness.DockerGuest){
		"healthy":     func(*harness.DockerGuest) {},
		"not probed":  func(g *harness.DockerGuest) { g.Response = "" },
		"unexplained": func(g *harness.DockerGuest) { g.Response = "500" },
		"erring":      func(g *harness.DockerGuest) { g.Response = "500"; g.LogErrors("wiki", "template not compiled") },
		"crashed":     func(g *harness.DockerGuest) { g.Response, g.Wiki().Crashed = "404", true },
		"wrong port":  func(g *harness.DockerGuest) { g.Response, g.Wiki().Sockets, g.Wiki().Exposed = "502", "*:80", 80 },
	}
	neighbours := map[string]func(*harness.DockerGuest){
		"broken": func(g *harness.DockerGuest) {
			forge, database := addForge(g)
			forge.Crashed, database.Crashed = true, true
			g.LogErrors("forge", "no space left on device")
		},
		"edited and noisy": func(g *harness.DockerGuest) {
			addForge(g)
			g.Entries[harness.GuestChanges] += "6m /opt/forge/compose.yaml\n"
			g.LogErrors("forge", "dial tcp 10.20.0.104:5432: connect: connection refused")
		},
		"without its database in another guest": func(g *harness.DockerGuest) {
			addForge(g)
			g.Baseline += "guest/103 2h closed 10.20.0.104:5432\nguest/104 2h postgresql.service *:5432\n"
		},
	}
	summary := func(t *testing.T, changes ...func(*harness.DockerGuest)) string {
		g := harness.BehindTraefik()
		g.Entries["logs"], g.Entries[harness.GuestChanges] = "", "100h /etc/hostname\n"
		g.Entries[harness.EvidenceDir+"guest-104-services.txt"] = "address 10.20.0.104\n"
		for _, change := range changes {
			change(g)
		}
		a := g.Why(t).Conclusion
		return fmt.Sprintf("%s\nevidence: %v\nquotes: %v\nnext: %v", a.Sentence, a.Evidence, a.Quotes, a.Next)
	}
	for site, prepare := range testbed.QuickEntries(3, sites) {
		t.Run(site, func(t *testing.T) {
			t.Parallel()
			alone := summary(t, prepare)
			if site == "erring" && !strings.Contains(alone, "template not compiled") {
				t.Errorf("its own error is not quoted: %s", alone)
			}
			for neighbour, add := range neighbours {
				if beside := summary(t, prepare, add); beside != alone {
					t.Errorf("beside a stack that is %s:\n%s\nalone:\n%s", neighbour, beside, alone)
				}
			}
		})
	}
}

func TestAContainerOfAnotherStackCountsOnceTheSiteConnectsToIt(t *testing.T) {
	g := harness.BehindTraefik()
	_, database := addForge(g)
	address, _ := g.AddressOf(database.Name)
	g.Response, g.Wiki().Sockets, g.Entries["logs"] = "500", "*:3000 ->"+address+":5432", ""
	g.LogErrors(database.Name, "could not extend file: No space left on device")
	r := g.Why(t)
	if needs := fmt.Sprint(r.DependsOn); !strings.Contains(needs, database.Name) {
		t.Errorf("it depends on %s", needs)
	}
	if quotes := fmt.Sprint(r.Conclusion.Quotes); !strings.Contains(quotes, "No space left") {
		t.Errorf("%s\nquotes: %s", r.Conclusion.Sentence, quotes)
	}
}
