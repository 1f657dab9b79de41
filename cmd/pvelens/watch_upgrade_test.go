package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/show"
)

// upgradedInstallation starts with the data of release cc60730.
func upgradedInstallation(t *testing.T) *installation {
	in := newInstallation(t, oneProfile).simulate(fixtures.Heimlabor())
	if err := os.CopyFS(in.dir, os.DirFS("testdata/released-alerts")); err != nil {
		t.Fatal(err)
	}
	for _, secret := range []string{"http.toml", "notify"} {
		if err := os.Chmod(filepath.Join(in.dir, secret), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return in
}

func TestUpgradeRepeatsNoAlerts(t *testing.T) {
	shortenSSHRetry(t)
	for profile, acceptances := range map[string]int{"lab": 1, outageName: 3} {
		in := upgradedInstallation(t)
		in.backends["lab"].Profile.Share = notify.Names
		inbox := in.receiver()
		path := in.app(io.Discard).historyPath
		folder := history.Folder(path(profile))
		if profile == outageName { // the release called this cluster demo
			folder = history.Folder(path(outageHistory))
			if err := os.Rename(path(demoName), path(outageHistory)); err != nil {
				t.Fatal(err)
			}
		}
		known := show.Only(folder.Last().Findings, func(f history.Finding) bool { return f.Severity != judge.Info || f.Accepted != "" })
		if len(known) < 8 {
			t.Fatalf("%s: only %d stored alerts were read", profile, len(known))
		}
		for range 3 {
			var result struct{ News []history.Piece }
			if err := json.Unmarshal([]byte(in.run("watch", "--json", "--profile", profile)), &result); err != nil {
				t.Fatal(err)
			}
			sent := inbox.take()
			for _, old := range known {
				if old.Code == "PRESSURE_CPU" { // its five-minute average is critical, which is news
					if strings.Contains(sent, "new "+old.Code) {
						t.Errorf("%s: %s was reported as new; sent: %s", profile, old.Code, sent)
					}
					continue
				}
				printed := slices.ContainsFunc(result.News, func(p history.Piece) bool { return p.Code == old.Code && p.Subject == old.Subject })
				if printed || strings.Contains(sent, old.Code+" "+old.Subject) {
					t.Errorf("%s: %s %s was reported again; sent: %s", profile, old.Code, old.Subject, sent)
				}
			}
		}
		accepted := show.Only(folder.Last().Findings, func(f history.Finding) bool { return f.Accepted != "" && !f.Missing })
		if len(accepted) != acceptances {
			t.Errorf("%s: %d of %d acceptances still match", profile, len(accepted), acceptances)
		}
		changes := in.run("changes", "--json", "--profile", profile)
		if profile == "lab" && strings.Contains(changes, `"what":"changed"`) {
			t.Errorf("the upgrade shows as a changed setting: %s", changes)
		}
	}
}

func TestUpgradeKeepsTokensAndTargets(t *testing.T) {
	in := upgradedInstallation(t)
	targets, err := notify.Targets(filepath.Join(in.dir, "notify"), func(string) string { return "" })
	if got := show.Each(targets, notify.Target.Name); err != nil || !slices.Equal(got, []string{"ntfy", "webhook", "mail", "heartbeat"}) {
		t.Errorf("targets %v, %v", got, err)
	}
	const phone, scripts = "test-phone-00000000000000000000000000000000", "test-scripts-000000000000000000000000000000"
	in.serve()
	in.expect(phone, "/", "", 200, "immich")
	in.expect(phone, "/metrics", "", 403, "lacks the scope")
	in.expect(scripts, "/api/list_nodes", "", 200, "pve1")
	in.expect(scripts, "/api/list_guests", "", 404, "unknown tool")
}
