package judge_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func TestNodeUpdates(t *testing.T) {
	now := healthNow.Unix()
	stamps := func(list, cache, dpkg int64) []parse.Stamp {
		return []parse.Stamp{{Path: model.PkgupdatesFile, Modified: now - list}, {Path: model.PkgcacheFile, Modified: now - cache}, {Path: model.DpkgStatusFile, Modified: now - dpkg}}
	}
	kernels := func(newest string) parse.Packages {
		return parse.Packages{PVE: "9.1.2", NewestKernel: newest}
	}
	none := []parse.AptRepository{}
	sub := parse.AptRepository{Enabled: true, Components: []string{"pve-no-subscription"}}
	ent := parse.AptRepository{Enabled: true, Components: []string{"pve-enterprise"}}
	security := parse.Update{Package: "x", Security: "yes"}
	fix := parse.Update{Package: "y", Security: "likely"}
	other := parse.Update{Package: "z"}
	for _, tt := range []struct {
		name         string
		in           model.UpdateFacts
		list, reboot string
		want         []string
	}{
		{"nothing waits", model.UpdateFacts{Listed: true, Updates: []parse.Update{}, Stamps: stamps(100, 200, 300), Packages: kernels("6.8.12-9-pve"), Proc: &parse.NodeProc{Kernel: "6.8.12-9-pve"}, Repos: []parse.AptRepository{sub}}, "valid", "no", []string{}},
		{"security", model.UpdateFacts{Listed: true, Updates: []parse.Update{security, fix, other}, Stamps: stamps(100, 200, 300)}, "valid", "unknown", []string{"warning UPDATES_SECURITY node/n"}},
		{"stable fixes", model.UpdateFacts{Listed: true, Updates: []parse.Update{fix, other}, Stamps: stamps(100, 200, 300)}, "valid", "unknown", []string{"warning UPDATES_SECURITY node/n"}},
		{"others", model.UpdateFacts{Listed: true, Updates: []parse.Update{other}, Stamps: stamps(100, 200, 300)}, "valid", "unknown", []string{"info UPDATES_PENDING node/n"}},
		{"an old list", model.UpdateFacts{Listed: true, Updates: []parse.Update{}, Stamps: stamps(8*86400, 9*86400, 9*86400)}, "valid", "unknown", []string{"warning UPDATES_STALE node/n"}},
		{"older than the packages", model.UpdateFacts{Listed: true, Updates: []parse.Update{}, Stamps: stamps(100, 200, 50)}, "outdated", "unknown", []string{"info UPDATES_STALE node/n"}},
		{"no list", model.UpdateFacts{Listed: true, Stamps: stamps(100, 200, 300)[1:]}, "missing", "unknown", []string{"warning UPDATES_STALE node/n"}},
		{"the list was not read", model.UpdateFacts{Stamps: stamps(100, 200, 300)}, "valid", "unknown", []string{}},
		{"a newer kernel", model.UpdateFacts{Packages: kernels("6.8.12-10-pve"), Proc: &parse.NodeProc{Kernel: "6.8.12-9-pve"}}, "", "yes", []string{"info REBOOT_PENDING node/n"}},
		{"a newer kernel, but the running one is pinned", model.UpdateFacts{Packages: kernels("6.8.12-10-pve"), Proc: &parse.NodeProc{Kernel: "6.8.12-9-pve", PinnedKernel: "6.8.12-9-pve"}}, "", "no", []string{}},
		{"another one is pinned", model.UpdateFacts{Packages: kernels("6.8.12-10-pve"), Proc: &parse.NodeProc{Kernel: "6.8.12-10-pve", PinnedKernel: "6.8.12-9-pve"}}, "", "yes", []string{"info REBOOT_PENDING node/n"}},
		{"a kernel that is not installed runs", model.UpdateFacts{Packages: kernels("6.8.12-9-pve"), Proc: &parse.NodeProc{Kernel: "6.8.12-10-pve"}}, "", "unknown", []string{}},
		{"enterprise", model.UpdateFacts{Repos: []parse.AptRepository{ent}}, "", "unknown", []string{"info REPO_ENTERPRISE_NO_SUB node/n"}},
		{"enterprise, which never answered", model.UpdateFacts{Repos: []parse.AptRepository{ent}, Stamps: []parse.Stamp{}}, "", "unknown", []string{"warning REPO_ENTERPRISE_NO_SUB node/n"}},
		{"both", model.UpdateFacts{Repos: []parse.AptRepository{ent, sub}}, "", "unknown", []string{"info REPO_ENTERPRISE_NO_SUB node/n", "info REPO_SEVERAL node/n"}},
		{"none", model.UpdateFacts{Repos: none}, "", "unknown", []string{"warning REPO_NONE node/n"}},
		{"repositories were not read", model.UpdateFacts{}, "", "unknown", []string{}},
		{"the node could not be asked", model.UpdateFacts{Reason: "off", Listed: true}, "", "unknown", []string{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.in.Node, tt.in.Now = "n", healthNow
			r, findings := judge.Judge{}.NodeUpdatesOf(tt.in)
			if d := cmp.Diff(tt.want, told(findings)); d != "" {
				t.Errorf("findings (-want +got):\n%s", d)
			}
			if r.List != tt.list || r.Reboot != tt.reboot {
				t.Errorf("got list %q and reboot %q, want %q and %q", r.List, r.Reboot, tt.list, tt.reboot)
			}
		})
	}
}

func TestUpdatesThatMayBeSecurityFixesAreCounted(t *testing.T) {
	certain, possible, other := parse.Update{Security: "yes"}, parse.Update{Security: "likely"}, parse.Update{}
	for _, c := range []struct {
		updates        []parse.Update
		security, upTo int
	}{
		{[]parse.Update{possible, possible, other}, 0, 2},
		{[]parse.Update{certain, possible, other}, 1, 2},
		{[]parse.Update{certain, other}, 1, 0},
	} {
		r, _ := judge.Judge{}.NodeUpdatesOf(model.UpdateFacts{Node: "n", Now: healthNow, Listed: true, Updates: c.updates})
		if *r.Security != c.security || r.SecurityUpTo != c.upTo {
			t.Errorf("%v: got %d up to %d, want %d up to %d", c.updates, *r.Security, r.SecurityUpTo, c.security, c.upTo)
		}
	}
}

// A list of which nobody knows how old it is does not tell that nothing waits.
func TestNoUpdatesWithoutAge(t *testing.T) {
	v := model.UpdateFacts{Node: "n", Now: healthNow, Listed: true, Updates: []parse.Update{}}
	if r, _ := (judge.Judge{}).NodeUpdatesOf(v); r.Updates != nil {
		t.Errorf("got %d updates, want that it is not known", *r.Updates)
	}
}
