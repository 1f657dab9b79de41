package guests

import (
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

func demoWith(answers map[string]fixtures.Answer) fixtures.Scenario {
	sc := fixtures.Heimlabor()
	sc.Machines[0].Source = harness.Override{Base: sc.Machines[0].Source, Answers: answers}
	return sc
}

// verdicts are the backup answers of a stack's mounts.
func verdicts(s *judge.Stack) map[string]string {
	out := map[string]string{}
	for _, m := range s.Mounts {
		name := m.Volume
		if name == "" {
			name = m.Source + m.Type
		}
		out[name] = m.InBackup
	}
	return out
}

// Each source that the chain needs is taken away once; without it nothing is in
// a backup.
func TestTheChainNeedsEverySource(t *testing.T) {
	const rootOnly = "701 612 7:1 / /\n"
	// The guest has folders of the node, but the container's table shows that its bind mount leads to none.
	yes := map[string]string{"media_dbdata": "yes", "media_jellyfin_config": "yes", "/srv/mediabind": "yes", "tmpfs": "no"}
	young := fixtures.Answer{Stdout: []byte(`[{"content":"backup","ctime":1795971000,"format":"tar.zst","size":912345678,"subtype":"lxc","vmid":102,"volid":"usb-backup:backup/vzdump-lxc-102-2026_11_29-17_50_00.tar.zst"}]`)}
	all := func(v string) map[string]string {
		return map[string]string{"media_dbdata": v, "media_jellyfin_config": v, "/srv/mediabind": v, "tmpfs": "no"}
	}
	failed := fixtures.Answer{Exit: 255, Stderr: []byte("unable to open file - Permission denied\n")}
	for _, tc := range []struct {
		name    string
		answers map[string]fixtures.Answer
		want    map[string]string
	}{
		{"as recorded, the containers are younger than the archive", map[string]fixtures.Answer{"backups+pve1+usb-backup": {}}, all("unknown")},
		{"a young archive", nil, yes},
		{"no mount table", map[string]fixtures.Answer{"lxc-mountinfo+102": failed}, all("unknown")},
		{"a cut mount table", map[string]fixtures.Answer{"lxc-mountinfo+102": {Stdout: []byte(rootOnly + "702 701 253:1 /srv")}}, all("unknown")},
		{"docker's root on a bind mount", map[string]fixtures.Answer{"lxc-mountinfo+102": {Stdout: []byte(rootOnly + "702 701 253:1 /srv/photos /mnt/photos\n703 701 253:1 /srv/photos/docker /var/lib/docker\n")}},
			map[string]string{"media_dbdata": "no", "media_jellyfin_config": "no", "/srv/mediabind": "yes", "tmpfs": "no"}},
		{"one volume is NFS", map[string]fixtures.Answer{"lxc-mountinfo+102": {Stdout: []byte(rootOnly + "709 701 0:77 / /var/lib/docker/volumes/media_dbdata/_data\n")}},
			map[string]string{"media_dbdata": "no", "media_jellyfin_config": "yes", "/srv/mediabind": "yes", "tmpfs": "no"}},
		{"no jobs, no storages", map[string]fixtures.Answer{"cluster-configs": failed}, all("unknown")},
		{"no pools", map[string]fixtures.Answer{"pools": failed}, all("unknown")},
		{"no vzdump.conf", map[string]fixtures.Answer{"vzdump-defaults": failed}, all("unknown")},
		{"no archive, and storages that were not read", map[string]fixtures.Answer{"backups+pve1+usb-backup": {Stdout: []byte("[]")}}, all("unknown")},
		{"the archives' storage fails", map[string]fixtures.Answer{"backups+pve1+usb-backup": failed}, all("unknown")},
		{"left out by vzdump.conf", map[string]fixtures.Answer{"vzdump-defaults": {Stdout: []byte("exclude-path: /var/lib/docker\n")}}, map[string]string{"media_dbdata": "no", "media_jellyfin_config": "no", "/srv/mediabind": "yes", "tmpfs": "no"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			answers := map[string]fixtures.Answer{"backups+pve1+usb-backup": young}
			maps.Copy(answers, tc.answers)
			if answers["backups+pve1+usb-backup"].Stdout == nil && answers["backups+pve1+usb-backup"].Exit == 0 {
				delete(answers, "backups+pve1+usb-backup")
			}
			env := collecttest.Replay(t, demoWith(answers), fixtures.Options{})
			s := harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"guest":"102","project":"media","detail":"detailed"}`)
			if d := cmp.Diff(tc.want, verdicts(s)); d != "" {
				t.Errorf("in a backup (-want +got):\n%s\n%v", d, s.Problems)
			}
		})
	}
}

// A VM's stack: which disk is not known, so all of them count.
func TestStackInAVM(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("docker-zoo"), fixtures.Options{})
	s := harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"guest":"402","project":"media"}`)
	for _, m := range s.Mounts {
		if m.InBackup != model.BackupNo || m.Type == "volume" && !strings.Contains(m.Reason, "no backup exists; the guest is not in any backup job") {
			t.Errorf("%+v", m)
		}
	}
	harness.Golden(t, "docker", "zoo-402-media", s)
}

// A docker host's backups are not known.
func TestStackOnADockerHost(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("docker-hosts"), fixtures.Options{})
	s := harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"host":"nas","project":"media"}`)
	for _, m := range s.Mounts {
		if m.Type != "tmpfs" && m.InBackup != model.BackupUnknown {
			t.Errorf("%+v", m)
		}
	}
	if s.Backup != nil || s.Host != "nas" {
		t.Errorf("%+v", s.Backup)
	}
	harness.Golden(t, "docker", "hosts-nas-media", s)
}

// podman-compose's stack, from podman's own forms.
func TestStackOfPodman(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("docker-zoo"), fixtures.Options{})
	harness.Golden(t, "docker", "zoo-308-stack", harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"guest":"308","project":"podstack"}`))
}
