package profiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func fileWith(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "profiles.toml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestSalvageNeverDropsALimit(t *testing.T) {
	const home = "[profiles.home]\nnodes = ['a']\npermitted_networks = ['10.0.0.0/24']\nnotify = '~/n'\n"
	check := func(p *Profile) error {
		if slices.Contains(p.Ignore, "UNKNOWN") {
			return errors.New("unknown code")
		}
		return nil
	}
	for text, want := range map[string]string{
		"devices = ['tcp://10.0.0.1:1', 'nas', 3, 'tcp://10.0.0.2:2']": "[tcp://10.0.0.1:1 tcp://10.0.0.2:2] [] 0",
		"ignore = ['A', 'UNKNOWN', 'A', 'B']":                          "[] [A B] 0",
		"thresholds = { A = { warning = 1 }, B = { warn = 1 } }":       "[] [] 1",
		"[profiles.office]\nnodes = ['o']\nprob = true":                "[] [] 0",

		"probe_exclude = ['a b']": "",
		"probe_exlude = ['103']":  "",
		"allow = 'file'":          "",
		"devices = ['":            "",
		"[profiles.home.thresholds]\nprobe_exclude = ['a']": "",
		"[profiles.hom]\nprobe_exclude = ['a']":             "",
		"[limits]\nprobe_exclude = ['a']":                   "",
	} {
		path, got := fileWith(t, home+text), ""
		if cfg := Salvage(path, "home", check); cfg != nil {
			p := cfg.Profiles["home"]
			got = fmt.Sprint(p.Devices, p.Ignore, len(p.Thresholds))
		}
		if _, notify := FindNotify(path, "home"); got != want || notify != "~/n" {
			t.Errorf("%s: got %q and the file %q, want %q", text, got, notify, want)
		}
	}
}

func TestAnotherProfileIsNeverTakenForTheBrokenOne(t *testing.T) {
	for _, office := range []string{"[profiles.office]", "[profiles.office"} {
		path := fileWith(t, "[profiles.home]\nnodes = 1\n"+office+"\nnodes = ['o']\nnotify = '/office'\n")
		for _, name := range []string{"", "home"} {
			if _, notify := FindNotify(path, name); notify != "" || Salvage(path, name, func(*Profile) error { return nil }) != nil {
				t.Errorf("%s was used for %q", office, name)
			}
		}
	}
}

func TestAMistypedHealthPathLimitsOnlyItsSite(t *testing.T) {
	for written, want := range map[string]string{
		"['a.lan -> health', 'b.lan -> /up']":       "[a.lan -> off b.lan -> /up]",
		"['a.lan->of', 'https://b.lan/up', '-> /']": "[a.lan -> off b.lan -> off]",
		"['10.0.0.5:80 => /up', 7]":                 "[10.0.0.5:80 -> off]",
		"'a.lan -> /up'":                            "[a.lan -> off]",
	} {
		cfg := Salvage(fileWith(t, "[profiles.home]\nnodes = ['a']\nprobe_paths = "+written), "home", func(*Profile) error { return nil })
		if cfg == nil {
			t.Errorf("%s: the profile is lost", written)
		} else if got := fmt.Sprint(cfg.Profiles["home"].ProbePaths); got != want {
			t.Errorf("%s: got %s, want %s", written, got, want)
		}
	}
}
