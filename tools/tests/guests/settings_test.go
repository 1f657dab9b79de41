package guests

import (
	"context"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/model/dockersettings"
	"pvelens/tools/parse/machine"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// printing replaces the output of commands, by their IDs.
func printing(outputs map[string]string) fixtures.Spoil {
	return func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		text, isReplaced := outputs[c.ID()]
		if !isReplaced {
			return a
		}
		if pids := c.Values()["init"]; pids != nil {
			each := text
			text = ""
			for _, pid := range pids {
				text += strings.ReplaceAll(each, "PID", pid)
			}
		}
		if c.Form().Effect.Has(allowlist.Agent) {
			return recording.GuestExec(recording.Answer{Stdout: []byte(text)})
		}
		return fixtures.Answer{Stdout: []byte(text)}
	}
}

func TestSettingsAndDirectoriesOfTheDemo(t *testing.T) {
	fstabs := printing(map[string]string{
		"node-fstab": "/etc/fstab:1: /mnt/nas nfs \n/etc/fstab:2: /rpool/data ext4 \n",
		"lxc-fstab":  "/proc/PID/root/etc/fstab:1: /media zfs \n/proc/PID/root/etc/fstab:2: /mnt/nas cifs \n/proc/PID/root/etc/fstab:2:noauto\n",
		"qemu-fstab": "/etc/fstab:1: /mnt/nas nfs \n/etc/fstab:2:#\n/etc/fstab:2: /mnt/old nfs \n",
	})
	for _, tt := range []struct {
		call          string
		spoil         fixtures.Spoil
		want, without string
	}{
		{`inspect_machine {"topic":"mounts","subject":"pve1"}`, fstabs, "in fstab but not mounted: /mnt/nas.", ""},
		{`inspect_machine {"topic":"mounts","subject":"103"}`, fstabs, "2 mounts; in fstab but not mounted: /mnt/nas.", ""},
		{`inspect_machine {"topic":"mounts","subject":"110","name":"nas"}`, fstabs, `"type":"nfs","read_only":false,"not_mounted":true`, "/mnt/old"},
		{`inspect_machine {"topic":"mounts","subject":"pve1"}`, fixtures.OldGate, "gate_outdated", "in fstab"},

		{`inspect_machine {"topic":"directories","subject":"104"}`, nil, `"path":"/var/lib/docker"`, `"path":"/var/lib",`},
		{`inspect_machine {"topic":"directories","subject":"104","name":"/var/"}`, nil, `"path":"/var/lib",`, "/var/lib/docker"},
		{`inspect_machine {"topic":"directories","subject":"pve1"}`, fixtures.OldGate, "pve1: unknown", `"complete":true`},

		{`get_settings {"topic":"os"}`, nil, `"os: Debian 13"`, ""},
		{`get_settings {"topic":"os","subject":"110"}`, nil, "1 guest: 1 with", "jellyfin"},
		{`get_settings {"topic":"os"}`, fixtures.OldGate, "gate_outdated", `"complete":true`},
		{`get_settings {"topic":"dns","subject":"104"}`, nil, `"servers: 192.168.1.1"`, "unknown"},
		{`get_settings {"topic":"dns","subject":"116"}`, nil, "unknown: ", `"servers: `},

		{`get_settings {"topic":"docker_daemon","keys":"dns"}`, nil, "NOT_FOUND", ""},
		{`get_settings {"topic":"docker_containers","keys":"gpus"}`, nil, "is set in 0 of", ""},
		{`get_settings {"topic":"docker_containers","keys":"gpu_count"}`, nil, "NOT_FOUND", ""},
		{`get_settings {"topic":"docker_containers","subject":"immich-redis"}`, nil, "log_rotation: at 10m, keeps 3", "immich-server"},
		{`get_settings {"topic":"docker_networks","subject":"immich-redis"}`, nil, "1 network.", ""},
		{`get_settings {"topic":"dns","subject":"116","keys":"servers"}`, nil, "is unknown in 1", "unset"},
		{`get_settings {"topic":"docker_networks","subject":"104"}`, nil, `"id":"none"`, "VM 110"},
		{`get_settings {"topic":"docker_daemon","subject":"103"}`, nil, "Nothing was found", ""},
		{`get_settings {"topic":"docker_networks","subject":"104"}`, fixtures.OldGate, "gate_outdated", "Nothing was found"},
	} {
		got := harness.Ask(t, collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{Spoil: tt.spoil}), tt.call)
		if !strings.Contains(got, tt.want) || tt.without != "" && strings.Contains(got, tt.without) {
			t.Errorf("%s: want %q and not %q, got %.900s", tt.call, tt.want, tt.without, got)
		}
	}
}

func TestSettingsSayThatPodmanIsNotRead(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "host-docker-and-podman"), fixtures.Options{})
	got := harness.Ask(t, env, `get_settings {"topic":"docker_daemon"}`)
	if !strings.HasPrefix(got, `{"complete":false`) || !strings.Contains(got, "runs Podman") || !strings.Contains(got, "data_root") {
		t.Error(got)
	}
}

func TestAnonymisationKeepsSettingsAndSizesButNoName(t *testing.T) {
	const container = `{"id":"a","name":"/zorblax","keys":[{"Env":"(withheld)","Entrypoint":"(withheld)","Hostname":"zorblax","CapAdd":["CAP_CHOWN"],` +
		`"Dns":["203.0.113.53"],"ExtraHosts":["zorblax.example.org:203.0.113.5"],"ShmSize":67108864,"Tmpfs":{"/zorblax":""},` +
		`"LogConfig":{"Type":"json-file","Options":{"max-size":"10m"}}}],"networks":{"zorblax":{"Aliases":["zorblax"]}}}`
	const tree = "d\t0\t4\t2049\t755\troot\troot\t/\nd\t1\t4\t2049\t750\tzorblax\tzorblax\t/zorblax\n2 1234567 2\n2 7654321\n55\ns\tnfs4\t/zorblax/nas\n"
	filter := new(recording.Recording).Anonymiser("key")
	settings, sizes := filter.Output("lxc-docker-settings-inspect", container), filter.Output("lxc-directories", tree)
	if strings.Contains(settings+sizes, "zorblax") || strings.Contains(settings, "203.0.113.") {
		t.Errorf("a name or address remains:\n%s\n%s", settings, sizes)
	}
	objects, err := dockersettings.Parse([]byte(settings))
	if err != nil {
		t.Fatal(err)
	}
	if c := objects[0].Container(); c.Get("log_rotation") != "at 10m, keeps 1" || c.Get("shm_size") != "64.0 MiB" || c.Get("cap_add") == "" ||
		strings.Join(c.Withheld, " ") != "entrypoint env" {
		t.Errorf("%+v", c)
	}
	got, err := machine.ParseTree([]byte(sizes), false)
	if want := int64(4+4+7654321+55)<<10 + 1234567<<10; err != nil || got.Directories[1].SizeBytes != want || got.Skipped[0].Type != "nfs4" {
		t.Errorf("%v: %+v from\n%s", err, got, sizes)
	}
}

func TestOSReleasesTakeOneRequestForEachVM(t *testing.T) {
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	harness.Ask(t, env, `get_settings {"topic":"os"}`)
	counts := harness.CommandCounts(t, env)
	for id := range counts {
		if allowlist.ByID(id).Costly() && id != "qemu-system-files" {
			t.Errorf("%s starts Perl", id)
		}
	}
	if counts["lxc-system-files"] != 3 || counts["qemu-system-files"] == 0 {
		t.Errorf("%v", counts)
	}
}
