package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

// This file collects what scripts rely on: exit statuses and the Ansible inventory.

var freezeResults = flag.String("freeze-results", "", "write the exit statuses and Ansible inventories to this file")

const (
	statusPrefix     = "pvelens "
	inventoryCommand = "list-guests --format ansible"
)

// scriptScenarios add to the covering set, which is chosen for findings and not for addresses.
var scriptScenarios = []string{"homelab", "address-agent", "address-set-inside", "addresses-that-lead-elsewhere"}

// everydayCommands all run on the demo. The other scenarios take turns.
var everydayCommands = []string{
	"addresses", "backups", "capacity", "cluster", "containers", "disks", "guests", "nodes",
	"services --failed", "sites", "snapshots", "storage", "tasks", "updates",
}

// scriptResults maps a command line to its exit status, and a part of the inventory to its value.
type scriptResults map[string]string

// A scenarioCLI runs each command on a scenario as a new process without a history would.
type scenarioCLI struct {
	t        *testing.T
	scenario fixtures.Scenario
	home     string
}

func newScenarioCLI(t *testing.T, name string) scenarioCLI {
	c := scenarioCLI{t, scenarios.Cluster(t, name), t.TempDir()}
	if err := os.WriteFile(filepath.Join(c.home, "profiles.toml"), []byte("[profiles.test]\nnodes = ['pve1']\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c scenarioCLI) app(out io.Writer) *app {
	backend, err := collecttest.Replay(c.t, c.scenario, fixtures.Options{}).Open("")
	if err != nil {
		c.t.Fatal(err)
	}
	backend.Profile.PermittedNetworks = show.Each([]string{"10.0.0.0/8", "192.168.0.0/16"}, netip.MustParsePrefix)
	env := map[string]string{"HOME": c.home, "PVELENS_HOME": c.home, "XDG_STATE_HOME": c.home}
	return &app{
		stdio:    stdio{out: out, err: io.Discard},
		backends: map[string]*session.Backend{"test": backend},
		getenv:   func(name string) string { return env[name] },
	}
}

func (c scenarioCLI) run(command string) (stdout []byte, status int) {
	var out bytes.Buffer
	a := c.app(&out)
	defer a.shutdown()
	root := a.root()
	root.SetArgs(strings.Fields(command))
	if err := root.ExecuteContext(c.t.Context()); err != nil {
		return nil, a.fail(err)
	}
	return out.Bytes(), a.code
}

func (c scenarioCLI) results(commands ...string) scriptResults {
	results := scriptResults{}
	for _, command := range commands {
		out, status := c.run(command)
		results[statusPrefix+command] = strconv.Itoa(status)
		if command == inventoryCommand && out != nil {
			results.addInventory(c.t, out)
		}
	}
	return results
}

// addInventory avoids the program's own types, which would hide a renamed variable.
func (r scriptResults) addInventory(t *testing.T, text []byte) {
	type group struct {
		Hosts    map[string]map[string]json.RawMessage
		Children map[string]group
	}
	var inventory map[string]group
	if err := json.Unmarshal(text, &inventory); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	for host, variables := range inventory["all"].Hosts {
		r["ansible_host of "+host] = cmp.Or(strings.Trim(string(variables["ansible_host"]), `"`), "none")
		delete(variables, "ansible_host")
		var words []string
		for name, value := range variables {
			words = append(words, name+"="+strings.Join(strings.Fields(string(value)), ""))
		}
		for name, child := range inventory["all"].Children {
			if _, isMember := child.Hosts[host]; isMember {
				words = append(words, "@"+name)
			}
		}
		slices.Sort(words)
		r["host "+host] = strings.Join(words, " ")
	}
}

// addressCommands asks about the network of the first known address, if there is one.
func (c scenarioCLI) addressCommands() []string {
	var known struct {
		Items []struct{ Address netip.Addr }
	}
	if out, _ := c.run("addresses --json"); json.Unmarshal(out, &known) != nil || len(known.Items) == 0 {
		return nil
	}
	address := known.Items[0].Address.As4()
	address[3] = 50
	candidate := netip.AddrFrom4(address)
	return []string{fmt.Sprint("ip ", candidate), fmt.Sprint("find-free-address ", netip.PrefixFrom(candidate, 24).Masked())}
}

func TestFreezeScriptResults(t *testing.T) {
	if *freezeResults == "" {
		t.Skip("only .ci/freeze-release runs this")
	}
	names := slices.Concat(scenarios.Sample(), scriptScenarios)
	slices.Sort(names)
	names = slices.Compact(names)
	files := make([]txtar.File, len(names))
	t.Run("scenarios", func(t *testing.T) {
		for i, name := range names {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				cli := newScenarioCLI(t, name)
				commands := []string{everydayCommands[i%len(everydayCommands)]}
				if name == "homelab" {
					commands = everydayCommands
				}
				results := cli.results(slices.Concat([]string{"status", inventoryCommand}, cli.addressCommands(), commands)...)
				files[i].Name = name
				for _, key := range slices.Sorted(maps.Keys(results)) {
					files[i].Data = fmt.Appendf(files[i].Data, "%s: %s\n", key, results[key])
				}
			})
		}
	})
	if slices.ContainsFunc(files, func(f txtar.File) bool { return f.Data == nil }) {
		t.Fatal("a scenario has failed or was skipped")
	}
	if err := os.WriteFile(*freezeResults, txtar.Format(&txtar.Archive{Files: files}), 0o644); err != nil {
		t.Fatal(err)
	}
}
