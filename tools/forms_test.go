package tools_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/recording"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/setup"
)

// composed are the forms whose identity the tools put together from a guest's
// type, a runtime and a verb.
var composed = map[string][]string{
	`kind+"-list"`:           {"lxc-list", "qemu-list"},
	`"system", "files"`:      {"qemu-system-files"},
	`"failed", "units"`:      {"lxc-failed-units", "qemu-failed-units"},
	`"unit", "failures"`:     {"lxc-unit-failures", "qemu-unit-failures"},
	`"kernel", "log"`:        {"qemu-kernel-log"},
	`"log-errors", "errors"`: {"lxc-docker-errors", "qemu-docker-errors", "host-docker-log-errors"},
	`"errors", name`: {
		"lxc-errors-a", "lxc-errors-b", "lxc-errors-c", "lxc-errors-d", "lxc-errors-e", "lxc-errors-f",
		"qemu-errors-a", "qemu-errors-b", "qemu-errors-c", "qemu-errors-d", "qemu-errors-e", "qemu-errors-f",
	},
	`"lxc-"+string(filter)`: {
		"lxc-nginx-routes", "lxc-nginx-sites", "lxc-caddy-routes", "lxc-traefik-config", "lxc-container-config",
	},
	`"lxc-" + id`:                  {"lxc-ping", "lxc-neighbours"},
	`"lxc-dhcp-"`:                  {"lxc-dhcp-kea", "lxc-dhcp-adguard"},
	`"dhcp", "config"`:             {"qemu-dhcp-config"},
	`"proxy", "config"`:            {"qemu-proxy-config"},
	`"-cloudflared-origins"`:       {"lxc-cloudflared-origins", "qemu-cloudflared-origins"},
	`"-cloudflared-state"`:         {"lxc-cloudflared-state", "qemu-cloudflared-state", "host-cloudflared-state"},
	`"routing", "tables"`:          {"qemu-routing-tables"},
	`"changed", "files"`:           {"lxc-changed-files", "qemu-changed-files", "host-changed-files"},
	`"package", "log"`:             {"lxc-package-log", "qemu-package-log", "host-package-log"},
	`"apt", verb`:                  {"lxc-apt-state", "lxc-apt-list", "qemu-apt-state", "qemu-apt-list"},
	`"kernel-tables"`:              {"lxc-kernel-tables", "qemu-kernel-tables"},
	`"package-versions"`:           {"lxc-package-versions", "qemu-package-versions"},
	`"filter", "rules"`:            {"lxc-filter-rules", "qemu-filter-rules"},
	`"route", "rules"`:             {"lxc-route-rules", "qemu-route-rules"},
	`"busybox", "changes"`:         {"qemu-busybox-changes"},
	`"proxy-config"`:               {"qemu-busybox-proxy-config"},
	`"df", "inodes"`:               {"lxc-df-inodes", "qemu-df-inodes"},
	`"workloads", sample`:          {"lxc-workloads", "qemu-workloads", "host-workloads"},
	`"docker-env-files"`:           {"lxc-docker-env-files", "qemu-docker-env-files", "host-docker-env-files"},
	`"compose-files"`:              {"lxc-compose-files", "qemu-compose-files", "host-compose-files"},
	`"busybox-compose-files"`:      {"lxc-busybox-compose-files", "qemu-busybox-compose-files", "host-busybox-compose-files"},
	`"docker-objects"`:             {"lxc-docker-objects", "qemu-docker-objects", "host-docker-objects"},
	`"docker-disk"`:                {"lxc-docker-disk", "qemu-docker-disk", "host-docker-disk"},
	`"docker-settings-inspect"`:    {"lxc-docker-settings-inspect", "qemu-docker-settings-inspect", "host-docker-settings-inspect"},
	`"rootless-docker-containers"`: {"lxc-rootless-docker-containers", "qemu-rootless-docker-containers", "host-rootless-docker-containers"},
	`"rootless-docker-settings"`:   {"lxc-rootless-docker-settings", "qemu-rootless-docker-settings", "host-rootless-docker-settings"},
	`"rootless-docker-logs"`:       {"lxc-rootless-docker-logs", "qemu-rootless-docker-logs", "host-rootless-docker-logs"},
	`"named-journal"`:              {"lxc-named-journal", "qemu-named-journal"},
	`"docker-overview"`:            {"lxc-docker-overview", "qemu-docker-overview", "host-docker-overview"},
	`"directories", 124`:           {"lxc-directories", "qemu-directories", "host-directories"},
	`"program-owner"`:              {"lxc-program-owner", "qemu-program-owner"},
	`"data-paths"`:                 {"lxc-data-paths", "qemu-data-paths", "host-data-paths"},
	`"mount-devices"`:              {"qemu-mount-devices"},
	`"database-files"`:             {"host-database-files", "qemu-database-files"},
	`"mount-owners"`:               {"qemu-mount-owners", "host-mount-owners"},
	`"trees"`:                      {"host-trees", "qemu-trees"},
	`"busybox-trees"`:              {"qemu-busybox-trees"},
	`"-config"`:                    {"lxc-config", "qemu-config"},
	`"-status"`:                    {"lxc-status", "qemu-status"},
	`"-cgroup"`:                    {"lxc-cgroup", "qemu-cgroup"},
	`"-interfaces"`:                {"lxc-interfaces", "qemu-interfaces"},
	`"-history"`:                   {"lxc-history", "qemu-history"},
	`"image-inspect"`: {
		"lxc-docker-image-inspect", "qemu-docker-image-inspect", "host-docker-image-inspect",
		"lxc-podman-image-inspect", "qemu-podman-image-inspect", "host-podman-image-inspect",
		"lxc-rootless-docker-image-inspect", "qemu-rootless-docker-image-inspect", "host-rootless-docker-image-inspect",
	},
	`p.Kind() + "-" + command`: {
		"lxc-pod-files", "qemu-pod-files", "lxc-podman-files", "qemu-podman-files", "qemu-podman-storage",
		"lxc-docker-groups", "qemu-docker-groups", "host-docker-groups",
		"lxc-docker-ps", "lxc-docker-inspect", "lxc-docker-version", "lxc-podman-ps", "lxc-podman-inspect",
		"qemu-docker-ps", "qemu-docker-inspect", "qemu-podman-ps", "qemu-podman-inspect",
		"host-docker-ps", "host-docker-inspect", "host-docker-version", "host-podman-ps", "host-podman-inspect",
	},
}

// TestEveryFormHasAUser: nothing is permitted that no tool and no check of
// doctor asks for.
func TestEveryFormHasAUser(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, more := range []string{"*/*.go", "*/*/*.go", "../transport/*.go"} {
		found, _ := filepath.Glob(more)
		files = append(files, found...)
	}
	var code strings.Builder
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") || regexp.MustCompile(`^(tests|recording)/`).MatchString(filepath.ToSlash(name)) {
			continue
		}
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		code.Write(b)
	}
	used := map[string]bool{}
	for text, ids := range composed {
		if !strings.Contains(code.String(), text) {
			t.Errorf("no tool composes %s", text)
		}
		for _, id := range ids {
			used[id] = true
		}
	}
	sent := sentForLogs(t)
	for _, f := range allowlist.Forms() {
		if f.ReadsLogs() {
			if !sent[f.ID] {
				t.Errorf("no question sent %s", f.ID)
			}
			continue
		}
		if !used[f.ID] && !strings.Contains(code.String(), `"`+f.ID+`"`) && !(f.Effect == allowlist.None && setup.IsPlain(f)) {
			t.Errorf("form %s has no user", f.ID)
		}
	}
}

// withoutJournalSearch is a VM whose journalctl lacks --grep.
func withoutJournalSearch() harness.LogReplies {
	rejected := recording.GuestExec(recording.Answer{Exit: 1, Stderr: []byte("Compiled without pattern matching support\n")})
	return harness.LogReplies{"qemu-journal-tail": harness.ReplyWith(fixtures.Answer(rejected))}
}

// sentForLogs asks for the logs of each kind of machine, service, container and task, and returns
// the commands that this sent.
func sentForLogs(t *testing.T) map[string]bool {
	sent := map[string]bool{}
	task := harness.MustCall[*changes.TaskList](t, harness.WithLogs(t, fixtures.Homelab(), nil), "recent_tasks", `{"failed":true}`).Items[0].UPID
	for _, tt := range []struct {
		scenario fixtures.Scenario
		replies  harness.LogReplies
		subjects []string
	}{
		{fixtures.Homelab(), nil, []string{"pve1", "106", "110", "106/paperless-webserver", "110/jellyfin", task}},
		{harness.WithBundles(harness.NewVMHomelab(1).Scenario(t)), nil, []string{"104", "102/wiki"}},
		{fixtures.Homelab(), withoutJournalSearch(), []string{"110"}},
		{fixtures.Homelab(), harness.FloodedJournals(), []string{"pve1/pveproxy", "113/zigbee2mqtt", "110/docker.service"}},
		{harness.SimulatingLogs(harness.Recorded("docker-zoo")), nil, []string{"308/punhealthy", "406/punhealthy"}},
		{harness.SimulatingLogs(harness.Recorded("docker-hosts")), nil, []string{"nas", "nas/mounts", "podbox/punhealthy"}},
		{scenarios.Cluster(t, "pbs-incoming-backup-failed"), nil, []string{"UPID:pbs1:00000081:0003B4BC:00000008:6B300EB0:backup"}},
	} {
		env := harness.WithLogs(t, tt.scenario, tt.replies)
		for _, subject := range tt.subjects {
			if r := harness.LogsOf(t, env, subject, ""); !r.Complete || len(r.Items) == 0 && tt.replies == nil {
				t.Errorf("%s: %s", subject, harness.EncodedLogs(t, r))
			}
		}
		for id := range harness.CommandCounts(t, env) {
			sent[id] = true
		}
	}
	recorded, err := os.ReadFile("tests/guests/testdata/pods.txtar")
	pods, openErr := fixtures.Open(recorded)
	if err != nil || openErr != nil {
		t.Fatal(err, openErr)
	}
	env := harness.WithLogs(t, harness.SimulatingLogs(pods), harness.FloodedJournals())
	for _, quadlet := range []string{"212/photos", "213/photos"} {
		harness.LogsOf(t, env, quadlet, `"since":"90d"`)
	}
	for id := range harness.CommandCounts(t, env) {
		sent[id] = true
	}
	for _, route := range []string{"qemu", "lxc", "host"} {
		env := harness.NewRootlessDocker(route).Env(t)
		if r := harness.LogsOf(t, env, "wiki@bob", `"since":"30d"`); len(r.Items) == 0 {
			t.Errorf("%s: %s", route, harness.EncodedLogs(t, r))
		}
		for id := range harness.CommandCounts(t, env) {
			sent[id] = true
		}
	}
	return sent
}
