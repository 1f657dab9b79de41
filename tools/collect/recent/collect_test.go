package recent

import (
	"context"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

var zigbee = []services.Service{{Name: "zigbee2mqtt"}}

func changesIn(t *testing.T, scenario, subject string, spoil fixtures.Spoil) History {
	t.Helper()
	env := collecttest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{Spoil: spoil})
	fleet, err := env.Fleet("")
	if err != nil {
		t.Fatal(err)
	}
	s := &session.Session{Fleet: fleet, Env: env, Ctx: t.Context(), Caller: t.Context(), Begun: fleet.Now(), Judged: fleet.Now(), Whole: true}
	inv, _ := collect.ReadInventory(s, inventory.NeedConfigs) // nil without nodes
	hosts := survey.All(s, inv, nil)
	host := hosts[slices.IndexFunc(hosts, func(h services.Host) bool { return strings.HasPrefix(h.Subject, subject) })]
	return Read(s, inv, host)
}

func answering(id string, change func(fixtures.Answer) fixtures.Answer) fixtures.Spoil {
	return func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == id {
			return change(a)
		}
		return a
	}
}

func TestChangesOnEachKindOfHost(t *testing.T) {
	brokenShare := answering("lxc-changed-files", func(a fixtures.Answer) fixtures.Answer {
		a.Exit, a.Stderr = 1, []byte("find: '/proc/1101/root/mnt/nas': Stale file handle\n")
		return a
	})
	editedOnHost := answering("host-changed-files", func(a fixtures.Answer) fixtures.Answer {
		a.Stdout = append(a.Stdout, "9999999999 +0000 9999999999 f 644 1000 ann /etc/docker/daemon.json\n"...)
		return a
	})
	container := []string{
		"nginx was started or restarted", "/etc/nginx/sites-available/default was written (owner root, mode 644)",
		"package nginx went from 1.26.3-2 to 1.26.3-3",
	}
	for _, c := range []struct {
		scenario, subject string
		spoil             fixtures.Spoil
		want              []string
	}{
		{"recent-changes", "guest/101", nil, container},
		{"recent-changes", "guest/101", brokenShare, container},
		{"recent-changes", "guest/102", nil, []string{
			"/etc/ssh/sshd_config was copied in, or its owner or mode changed (owner 1000, mode 600)", "package ufw 0.36.2-9 was installed",
		}},
		{"recent-changes", "guest/104", nil, nil},
		{"recent-changes", "node/birch", nil, []string{"/etc/fstab was written (owner root, mode 644)"}},
		{"compose-number-gap", "host/", editedOnHost, []string{"/etc/docker/daemon.json was written (owner ann, mode 644)"}},
		{"homelab", "guest/113", nil, []string{
			"/opt/zigbee2mqtt/data/configuration.yaml was written (owner root, mode 644)",
			"package nodejs went from 22.21.0-1nodesource1 to 24.11.1-1nodesource1",
		}},
	} {
		result := changesIn(t, c.scenario, c.subject, c.spoil)
		if got := show.Each(result.Leads(zigbee), Lead.Text); !slices.Equal(got, c.want) || result.Gaps(zigbee) != nil {
			t.Errorf("%s in %s: got %q, gaps %q", c.subject, c.scenario, got, result.Gaps(zigbee))
		}
	}
}

func TestWhatWasNotReadIsAGap(t *testing.T) {
	busyBox := answering("qemu-changed-files", func(fixtures.Answer) fixtures.Answer {
		return fixtures.Answer{Stdout: []byte(`{"exitcode":1,"exited":1,"err-data":"find: unrecognized: -regextype\n"}` + "\n")}
	})
	slow := answering("lxc-changed-files", func(a fixtures.Answer) fixtures.Answer { a.Exit = 124; return a })
	for _, c := range []struct {
		subject string
		spoil   fixtures.Spoil
		want    string
	}{
		{"guest/101", fixtures.OldGate, "changed files and packages were not read: "},
		{"guest/101", slow, "changed files were not read: "},
		{"guest/102", busyBox, "changed files were not read: the search needs GNU find"},
	} {
		if gaps := changesIn(t, "recent-changes", c.subject, c.spoil).Gaps(zigbee); len(gaps) != 1 || !strings.HasPrefix(gaps[0], c.want) {
			t.Errorf("%s: got %q, want %q", c.subject, gaps, c.want)
		}
	}
}
