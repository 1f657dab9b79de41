package allowlist

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestPathSlotValues(t *testing.T) {
	deep := strings.Repeat("/a", 20)
	for slot, values := range map[string]struct{ good, bad []string }{
		"{mountpoint}": {
			good: []string{"/", "/home", "/mnt/.ix-apps", "/srv/a..b/-c_", "/etc/pvex", deep},
			bad: []string{
				"", "home", "-delete", "/home/", "//", "/a//b", "/.", "/..", "/a/../b", "/a/./b", "/...", "/a b", "/a*", "/a\n", "/é", `/a\.b`,
				"/proc", "/proc/1/root", "/etc/pve", "/etc/pve/priv", deep + "/a", "/" + strings.Repeat("a", 255),
			},
		},
		"{directories}": {
			good: []string{"/", `/\|/a`, `/\|/a\|/a/\.b\.c`, `/\|` + deep, "/" + strings.Repeat(`\|/a`, 400)},
			bad: []string{
				"", "/a", `/\|`, `/\|a`, `/\|/`, `/\|/a/`, `/\|/a.b`, `/\|/.*`, `/\|/a*`, `/\|/\.`, `/\|/\.\.`, `/\|/a/\.\./b`, `/\|/a\)`, `/\|/a\`, `/|/a`,
				`/\|/[a]`, `/\|/a\{9\}`, `/\|/a\1`, `/\|/a b`, `/\|/é`, "/\\|/a\n", `/\|/proc`, `/\|/etc/pve`, `/\|/etc/pve/priv`, `/\|` + deep + "/a",
				"/" + strings.Repeat(`\|/a`, 401), `/\|/` + strings.Repeat("a", 8000),
			},
		},
	} {
		s, _ := slotOf(slot)
		for b := range 256 {
			c := string([]byte{byte(b)})
			isAdmitted := strings.Contains(alnum+"_-/", c) || c == "." && slot == "{mountpoint}"
			if v := values.good[1] + c + "a"; s.holds(v) != isAdmitted {
				t.Errorf("%s admits %q: %t", slot, v, !isAdmitted)
			}
		}
		for _, v := range slices.Concat(values.good, values.bad) {
			if want := slices.Contains(values.good, v); s.holds(v) != want {
				t.Errorf("%s admits %.60q: %t, want %t", slot, v, !want, want)
			}
		}
	}
}

func TestSteerTo(t *testing.T) {
	got := SteerTo([]string{"/srv/b.c/d", "/srv/a", "/my files/a", "relative", "/etc/pve/priv", "/srv/../etc", DockerVolumes + "/p"})
	if want := `/\|/srv\|/srv/a\|/srv/b\.c\|/srv/b\.c/d\|` + DockerVolumes + `\|` + DockerVolumes + "/p"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, name := range []string{"a", strings.Repeat("a.", 100)} {
		var many []string
		for i := range 1000 {
			many = append(many, fmt.Sprintf("/srv/%d/%s", i, name))
		}
		value := SteerTo(many)
		for _, f := range forms {
			if !slices.Contains(f.Argv, "{directories}") || !strings.HasSuffix(f.ID, "-compose-files") {
				continue
			}
			words := slices.Clone(f.Argv)
			for i := range words {
				words[i] = strings.NewReplacer("{directories}", value, "{trees}", TreesAt(many)).Replace(words[i])
			}
			c, err := Check(f.Role, fill(words, 0)...)
			if err != nil || len(c.Wire(Sudo)) > MaxLine || !slices.Contains(DirectoriesIn(value), many[0]) {
				t.Errorf("%s with the first of too many directories: %v, %d bytes", f.ID, err, len(c.Wire(Sudo)))
			}
		}
	}
}

func TestPathsAreOnlyPatternsAndCheckedMountPoints(t *testing.T) {
	users := 0
	for _, f := range forms {
		if !slices.ContainsFunc(f.Argv, func(word string) bool { return pathSlotIndex(word) >= 0 }) {
			continue
		}
		users++
		if f.SentTo(PVE) && !f.EntersGuest() {
			t.Errorf("%s gives a path to a program of a node", f.ID)
		}
		arguments, err := f.Arguments()
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range arguments {
			isList := strings.Contains(a.Text, "{directories}") || strings.Contains(a.Text, "{trees}")
			if isList && (a.Program != "find" || a.Option != "-regex") {
				t.Errorf("%s: a list of paths is not a pattern of find: %+v", f.ID, a)
			}
		}
		if !slices.Contains(f.Argv, "-xdev") || slices.Contains(f.Argv, "-regextype") {
			t.Errorf("%s must stay on its filesystems, and use basic patterns", f.ID)
		}
		start := slices.Index(f.Argv, "{mountpoint}")
		isChecked := slices.ContainsFunc(f.then, func(rules argv) bool { return slices.Equal(rules, onlyDiskMounts) })
		if start >= 0 && (f.Argv[start-1] != "/proc/mounts" || !isChecked) {
			t.Errorf("%s starts at a mount point that it has not checked", f.ID)
		}
	}
	if users < 6 {
		t.Errorf("only %d commands take paths", users)
	}
}
