package main

import (
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
)

// A searchLog has the searches of CT 103 since it was last taken, as "ID MOUNTPOINT".
type searchLog struct {
	mu   sync.Mutex
	sent []string
}

func (l *searchLog) take() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	sent := slices.Sorted(slices.Values(l.sent))
	l.sent = nil
	return sent
}

// watchSearches logs the searches of CT 103, and lets a test change their answers.
func (lab *shopLab) watchSearches(change func(c allowlist.Command, answer fixtures.Answer) fixtures.Answer) *searchLog {
	log := &searchLog{}
	spoil := func(_ context.Context, _ string, c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if !strings.HasSuffix(c.ID(), "-compose-files") || c.Values()["vmid"][0] != "103" {
			return answer
		}
		log.mu.Lock()
		defer log.mu.Unlock()
		log.sent = append(log.sent, c.ID()+" "+c.Values()["mountpoint"][0])
		return change(c, answer)
	}
	lab.simulateWith(scenarios.Variant(lab.t, "probes-healthy", lab.entries), fixtures.Options{Spoil: spoil})
	return log
}

func TestARepeatedListSendsOneSearch(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "file /opt/shop/compose.yaml 900h\nextends ../../var/www/base.yml 1m\n", nil)
	log := lab.watchSearches(func(_ allowlist.Command, answer fixtures.Answer) fixtures.Answer { return answer })
	for _, want := range []int{2, 1, 1} {
		lab.expect("stacks --guest 103", exitOK, "file newer", "/var/www/base.yml")
		if sent := log.take(); len(sent) != want {
			t.Errorf("sent %q, want %d searches", sent, want)
		}
	}
}

func TestAMachineWithoutGNUsToolsIsSearchedAllTheSame(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "file /opt/shop/compose.yaml 1m\n", nil)
	var found fixtures.Answer
	log := lab.watchSearches(func(c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if c.ID() == "lxc-busybox-compose-files" {
			return found
		}
		found = answer
		return fixtures.Answer{Exit: 1, Stderr: []byte("find: unrecognized: -fstype\n")}
	})
	for _, want := range [][]string{{"lxc-busybox-compose-files /", "lxc-compose-files /"}, {"lxc-busybox-compose-files /"}} {
		lab.expect("stacks --guest 103", exitOK, "file newer")
		if sent := log.take(); !slices.Equal(sent, want) {
			t.Errorf("sent %q, want %q", sent, want)
		}
	}
}

// mountedAtOpt puts the stacks of CT 103 on another filesystem.
func mountedAtOpt(filesystem string) func(allowlist.Command, fixtures.Answer) fixtures.Answer {
	return func(c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if c.Values()["mountpoint"][0] == "/" {
			answer.Stdout = []byte(" / ext4 \n")
		}
		answer.Stdout = append([]byte(" /opt "+filesystem+" \n"), answer.Stdout...)
		return answer
	}
}

func TestADiskThatMaySleepIsSearchedOnlyIfTheProfileSaysSo(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	log := lab.watchSearches(mountedAtOpt("zfs"))
	lab.expect("stacks --guest 103 --json", exitOK, "behind_link_or_mount", "search_wake")
	if sent := log.take(); len(sent) != 1 {
		t.Errorf("sent %q", sent)
	}
	lab.backends["lab"].Profile.SearchWake = []string{"103"}
	for range 2 {
		log.take()
		lab.expect("stacks --guest 103 --json", exitOK, `"differs":false`, "!search_wake")
	}
	if sent := log.take(); !slices.Equal(sent, []string{"lxc-compose-files /", "lxc-compose-files /opt"}) {
		t.Errorf("a repeated list sent %q", sent)
	}
}

func TestThePrintedCommandSettlesFilesOnAShare(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.watchSearches(mountedAtOpt("nfs4"))
	lab.expect("ports free 103", exitIncomplete, "stack shop", "/opt", "!move")
	_, out, _ := lab.typed("ports free 103 --json")
	command := regexp.MustCompile("`pvelens (init [^`]*)`").FindStringSubmatch(out)
	if command == nil {
		t.Fatalf("no command in %s", out)
	}
	for range 2 {
		lab.expect(command[1], exitOK, "Saved as checked_files")
	}
	config, err := profiles.Load(filepath.Join(lab.dir, "profiles.toml"))
	if err != nil {
		t.Fatal(err)
	}
	p, err := config.Select("lab")
	if err != nil || len(p.CheckedFiles) != 1 {
		t.Fatalf("saved %+v, %v", p, err)
	}
	saved := p.CheckedFiles
	lab.backends["lab"].Profile.CheckedFiles = saved
	lab.expect("ports free 103", exitOK, "is free")
	lab.expect("init --checked-files /opt", exitUsage, "104:/mnt/nas")
}
