package main

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/model"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/guests"
)

// onDemo runs a command line against the demo cluster, at 80 columns.
func onDemo(t *testing.T, line string) (code int, stdout, stderr string) {
	t.Helper()
	vars := map[string]string{"HOME": t.TempDir(), "COLUMNS": "80"}
	var out, errs bytes.Buffer
	code = run(t.Context(), strings.Fields("--profile demo "+line), stdio{out: &out, err: &errs}, func(name string) string { return vars[name] })
	return code, out.String(), errs.String()
}

func TestEveryListHasAllRowsAsJSONAndCSV(t *testing.T) {
	for _, tool := range testbed.QuickRows(4, append(tools.All(), guests.GuestsTool, backups.BackupsTool)) {
		needsArgument := slices.ContainsFunc(tool.Params, func(p toolkit.Param) bool { return p.Required })
		hasSeveralTables := tool.Name == "list_workloads"
		if needsArgument || hasSeveralTables || rowsField(tool.Out) != "Items" && !strings.HasPrefix(tool.Name, "list_") {
			continue
		}
		var result struct {
			Items     []json.RawMessage
			Truncated bool
		}
		jsonCode, out, _ := onDemo(t, commandName(tool.Name)+" --json")
		if jsonCode == exitUsage {
			t.Errorf("%s: %s", tool.Name, out)
		}
		if err := json.Unmarshal([]byte(out), &result); err != nil || result.Truncated {
			t.Errorf("%s --json: truncated %t, %v", tool.Name, result.Truncated, err)
		}
		code, out, errs := onDemo(t, commandName(tool.Name)+" --format csv")
		records, err := csv.NewReader(strings.NewReader(out)).ReadAll()
		if err != nil || code != jsonCode || len(records) <= len(result.Items) {
			t.Errorf("%s: exit %d, %d records for %d rows, %v: %s", tool.Name, code, len(records), len(result.Items), err, errs)
		}
	}
}

func TestCSV(t *testing.T) {
	code, out, errs := onDemo(t, "list-guests --fields name,vmid --limit 2 --format CSV --profile demo-outage")
	if out != "name,vmid\npihole,101\nhomeassistant,102\n" || code != exitIncomplete || !strings.Contains(errs, "incomplete") {
		t.Errorf("exit %d, stdout %q, stderr %q", code, out, errs)
	}
	_, out, _ = onDemo(t, "config-audit 107 --format csv")
	assertContainsAll(t, out, ",findings.code,", ",BACKUP_STALE,critical,")
	_, out, _ = onDemo(t, "backup-server-health --format csv")
	assertContainsAll(t, out, ",datastores.datastore,", ",main,ok,")
}

func TestCSVCellsAreNeverFormulas(t *testing.T) {
	for value, want := range map[string]string{
		`"=1+1"`: "'=1+1", `"+1"`: "'+1", `"-1"`: "'-1", `"@SUM(A1)"`: "'@SUM(A1)", `" =1"`: "' =1", `"＝1"`: "'＝1",
		`"a;=1"`: "a;'=1", `";\n=1"`: ";\n'=1", `["=1","b"]`: "'=1, b",
		`-1.5`: "-1.5", `9007199254740993`: "9007199254740993", `"a-b=c"`: "a-b=c", `true`: "true", ``: "",
	} {
		if got := csvCell(json.RawMessage(value)); got != want {
			t.Errorf("%s: got %q, want %q", value, got, want)
		}
	}
}

// readWithAnsible returns the output of the real ansible-inventory, which must not warn.
func readWithAnsible(t *testing.T, inventory string, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "inventory.yml")
	if err := os.WriteFile(path, []byte(inventory), 0o600); err != nil {
		t.Fatal(err)
	}
	var warnings bytes.Buffer
	cmd := exec.Command(testbed.Program(t, "ansible-inventory"), append(args, "-i", path)...)
	cmd.Env = append(os.Environ(), "ANSIBLE_HOME="+dir, "LC_ALL=C.UTF-8")
	cmd.Stderr = &warnings
	out, err := cmd.Output()
	if err != nil || warnings.Len() > 0 {
		t.Fatalf("ansible-inventory: %v: %s", err, &warnings)
	}
	return string(out)
}

func TestAnsibleReadsTheInventory(t *testing.T) {
	testbed.Slow(t)
	_, inventory, _ := onDemo(t, "list-guests --format ansible")
	var got map[string]struct {
		Hosts    []string
		Hostvars map[string]ansibleHost
	}
	if err := json.Unmarshal([]byte(readWithAnsible(t, inventory, "--list")), &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"homeassistant", "media", "windows11"}, got["proxmox_all_qemu"].Hosts); diff != "" {
		t.Error(diff)
	}
	hosts := got["_meta"].Hostvars
	if immich := hosts["immich"]; len(hosts) != 19 || immich.VMID != 104 || immich.Address != "192.168.1.23" {
		t.Errorf("%d hosts; immich is %+v", len(hosts), immich)
	}
}

func TestAnsibleKeepsNodesApartFromGuests(t *testing.T) {
	testbed.Slow(t)
	type listing map[string]struct {
		Hosts    []string
		Hostvars map[string]ansibleHost
	}
	read := func(line string) (got listing) {
		_, inventory, _ := onDemo(t, line)
		if err := json.Unmarshal([]byte(readWithAnsible(t, inventory, "--list")), &got); err != nil {
			t.Fatal(err)
		}
		return got
	}
	old, all, one := read("list-guests -o ansible"), read("guests -o ansible"), read("guests immich -o ansible")
	if nodes := all["proxmox_nodes"].Hosts; !slices.Equal(nodes, []string{"pve1", "pve2", "pve3"}) || all["_meta"].Hostvars["pve2"].Address != "192.168.1.12" {
		t.Errorf("nodes %v in %+v", nodes, all["_meta"])
	}
	if len(all["proxmox_guests"].Hosts) != len(old["_meta"].Hostvars) {
		t.Errorf("guests %v", all["proxmox_guests"].Hosts)
	}
	for _, name := range all["proxmox_nodes"].Hosts {
		delete(all["_meta"].Hostvars, name)
	}
	delete(all, "proxmox_nodes")
	delete(all, "proxmox_guests")
	if diff := cmp.Diff(old, all); diff != "" {
		t.Errorf("apart from the nodes, the inventories differ: %s", diff)
	}
	if got := slices.Sorted(maps.Keys(one["_meta"].Hostvars)); !slices.Equal(got, []string{"immich", "pve1"}) {
		t.Errorf("one guest with its node: %v", got)
	}
}

func TestAGuestDoesNotStandInForItsNamesakeNode(t *testing.T) {
	all := ansibleInventory([]model.Guest{{VMID: 100, Name: "pve", Type: "qemu", Node: "pve"}}, []guests.NodeAddress{{Name: "pve"}}, nil)
	if got := slices.Sorted(maps.Keys(all.Hosts)); !slices.Equal(got, []string{"node_pve", "qemu_100"}) {
		t.Error(got)
	}
}

func TestAnsibleGetsEachGuestOnceAndNoTemplateSyntax(t *testing.T) {
	testbed.NotQuick(t)
	var guests []model.Guest
	for i, name := range []string{"web", "web", "{{ 1+1 }}", "db[1:3]", "localhost", "all"} {
		guests = append(guests, model.Guest{VMID: 100 + i, Name: name, Type: "lxc", Node: "pve-1", Status: "running", Tags: []string{"{{ x }}"}})
	}
	inventory, err := json.Marshal(map[string]ansibleGroup{"all": ansibleInventory(guests, nil, nil)})
	if err != nil || bytes.Contains(inventory, []byte("{{")) {
		t.Fatalf("%v: %s", err, inventory)
	}
	graph := readWithAnsible(t, string(inventory), "--graph", "proxmox_node_pve_1")
	assertContainsAll(t, graph, "lxc_100", "lxc_101", "lxc_102", "lxc_103", "lxc_104", "lxc_105")
}

func TestTopSinceCSVHasThePeak(t *testing.T) {
	in := newInstallation(t, oneProfile)
	header, _, _ := strings.Cut(in.run("top", "--profile", "demo", "--since", "24h", "--format", "csv"), "\n")
	if !strings.HasPrefix(header, "vmid,type,name,") || !strings.Contains(header, "peak_at") {
		t.Errorf("header: %s", header)
	}
}

// Scripts may read columns by number, so new fields go last.
func TestReleasedCSVColumnsKeepTheirPosition(t *testing.T) {
	for command, last := range map[string]struct {
		name     string
		position int
	}{
		"get-node-capacity": {"findings", 39}, "storage-health": {"measured_at", 27}, "pending-updates": {"reason", 17}, "list-guests": {"uptime_s", 19},
	} {
		_, out, _ := onDemo(t, command+" --limit 1 --format csv")
		header, _, _ := strings.Cut(out, "\n")
		if got := slices.Index(strings.Split(header, ","), last.name) + 1; got != last.position {
			t.Errorf("%s: %s is column %d, want %d", command, last.name, got, last.position)
		}
	}
}
