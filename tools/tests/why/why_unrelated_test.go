package why

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/tests/harness"
)

func TestAWriteOfUnknownSettingsIsNotBlamedForAProgram(t *testing.T) {
	t.Parallel()
	const write = "the Proxmox configuration was written"
	written := writtenAgo(25*time.Minute, "/etc/pve/nodes/birch/lxc/103.conf")
	for name, spoil := range map[string]func(*harness.DockerGuest){
		"a crash":         func(g *harness.DockerGuest) { g.Wiki().Crashed, g.Response = true, "502" },
		"failed requests": func(g *harness.DockerGuest) { g.Response = "500" },
	} {
		g := harness.BehindNginx()
		spoil(g)
		g.Entries["birch/config-times.out"] = written
		r := g.Why(t)
		if a := r.Conclusion; strings.Contains(fmt.Sprint(a.Sentence, a.Next), "Proxmox") || strings.Contains(a.Next.Advice, "the change") {
			t.Errorf("%s is put down to the write: %s", name, firstScreen(r))
		}
		if !strings.Contains(fmt.Sprint(r.Conclusion.Evidence), write) {
			t.Errorf("%s: no row has the write: %s", name, firstScreen(r))
		}
	}
}

func TestAWriteOfUnknownSettingsStillLeadsForAGuestThatIsDown(t *testing.T) {
	t.Parallel()
	sc := scenarios.Variant(t, "why-database-guest-stopped", map[string]string{
		"birch/config-times.out": writtenAgo(5*time.Minute, "/etc/pve/nodes/birch/qemu-server/102.conf"),
	})
	if r := diagnose(t, sc, "mosquitto"); !strings.Contains(r.Conclusion.Sentence, "after the Proxmox configuration was written") {
		t.Error(firstScreen(r))
	}
}

func TestANetworkOfManyStacksMakesNoSuspects(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		broken    harness.Container
		others    []harness.Container
		isSuspect bool
	}{
		"an application among many": {harness.Container{Name: "charts", Project: "charts"}, []harness.Container{{Name: "news", Project: "news"}}, false},
		"the database of another":   {harness.Container{Name: "store", Project: "news", Image: "postgres:17"}, []harness.Container{{Name: "news", Project: "news"}, {Name: "charts", Project: "charts"}}, false},
		"a database for all":        {harness.Container{Name: "store", Project: "store", Image: "postgres:17"}, []harness.Container{{Name: "news", Project: "news"}}, true},
		"the only other stack":      {harness.Container{Name: "charts", Project: "charts"}, nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			g := harness.BehindNginx()
			c.broken.Crashed = true
			for _, container := range append(c.others, c.broken, harness.Container{Name: "shop", Project: "shop", Crashed: true}) {
				container.Network = "shared"
				g.Add(container)
			}
			r := diagnose(t, g.Scenario(t), "103/shop")
			if shown := fmt.Sprint(firstScreen(r), r.Path); strings.Contains(shown, "container "+c.broken.Name) != c.isSuspect {
				t.Error(shown)
			}
		})
	}
}
