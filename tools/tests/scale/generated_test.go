package scale

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/tests/harness"
)

func TestGeneratedClusterIsDeterministic(t *testing.T) {
	a, b, other := harness.Generate(harness.Size{Nodes: 3, Guests: 50}), harness.Generate(harness.Size{Nodes: 3, Guests: 50}), harness.Generate(harness.Size{Nodes: 3, Guests: 50, Seed: 1})
	for _, id := range []string{"state", "guest-configs", "resources", "node-tasks", "pools"} {
		x, y, z := fixtures.Ask(harness.SourceOf(a, "node-01"), id), fixtures.Ask(harness.SourceOf(b, "node-01"), id), fixtures.Ask(harness.SourceOf(other, "node-01"), id)
		if !bytes.Equal(x.Stdout, y.Stdout) {
			t.Errorf("%s: equal sizes, other outputs", id)
		}
		if id != "node-tasks" && bytes.Equal(x.Stdout, z.Stdout) {
			t.Errorf("%s: another seed, the same output", id)
		}
	}
}

// TestGeneratedClusterKnowsEveryForm asks each form for Proxmox nodes, those
// about guests for every guest of the node.
func TestGeneratedClusterKnowsEveryForm(t *testing.T) {
	s := harness.Generate(harness.Size{Nodes: 2, Guests: 60})
	src := harness.SourceOf(s, "node-01").(harness.NodeSource)
	values := map[string][]string{"{node}": {"node-01"}, "{storage}": {"local", "nas", "local-lvm", "pbs"}, "{disk}": {"sda"}}
	for _, g := range src.Own("") {
		values["{vmid}-"+g.Kind] = append(values["{vmid}-"+g.Kind], fmt.Sprint(g.VMID))
	}
	for _, f := range allowlist.Forms() {
		if f.Optional() || f.Role == allowlist.Docker || f.ID == "ping" || f.ID == "members" || f.ID == "ceph-health" || f.Role == allowlist.Both || strings.HasSuffix(f.ID, "-programs") { // members is a part of state, and there is no Ceph; the last are the server's own
			continue
		}
		for _, slots := range combinations(f, values) {
			c := recording.Command(f.ID, slots...)
			a, ok := src.Answer(c)
			if !ok {
				if strings.HasSuffix(c.ID(), "-cgroup") {
					continue // the guest is stopped
				}
				t.Errorf("%s: no answer", recording.Key(c))
			}
			if a.Exit == 0 && c.Argv()[0] == "/usr/bin/pvesh" && !json.Valid(a.Stdout) {
				t.Errorf("%s: no JSON: %.100s", recording.Key(c), a.Stdout)
			}
		}
	}
}

// combinations lists slot values for a form.
func combinations(f allowlist.Form, values map[string][]string) [][]string {
	argv := strings.Join(f.Argv, "\x00")
	kind := "qemu"
	if strings.HasPrefix(f.ID, "lxc-") {
		kind = "lxc"
	}
	out, seen := [][]string{nil}, map[string]bool{}
	for _, slot := range regexp.MustCompile(`\{(node|vmid|storage|disk)\}`).FindAllString(argv, -1) {
		if seen[slot] {
			continue // each slot has one value
		}
		seen[slot] = true
		vs := values[slot]
		if slot == "{vmid}" {
			vs = values["{vmid}-"+kind]
		}
		var next [][]string
		for _, o := range out {
			for _, v := range vs {
				next = append(next, append(o[:len(o):len(o)], v))
			}
		}
		out = next
	}
	if last := map[string]string{"{container}": strings.Repeat("a", 64), "{pool}": "rpool"}[f.Argv[len(f.Argv)-1]]; last != "" {
		for i := range out {
			out[i] = append(out[i], last)
		}
	}
	return out
}

func TestGeneratedGuestConfigsAreWhatGrepWouldSend(t *testing.T) {
	s := harness.Generate(harness.Size{Nodes: 4, Guests: 400})
	f := recording.Command("guest-configs").Argv()
	keys := regexp.MustCompile(f[len(f)-2]) // the form's own pattern
	n := 0
	for line := range bytes.Lines(fixtures.Ask(harness.SourceOf(s, "node-02"), "guest-configs").Stdout) {
		_, text, ok := strings.Cut(strings.TrimSuffix(string(line), "\n"), ".conf:")
		n++
		if m := keys.FindString(text); !ok || m != text {
			t.Fatalf("%q: grep -o would send %q", line, m)
		}
	}
	if n < 4000 {
		t.Errorf("%d lines", n)
	}
}
