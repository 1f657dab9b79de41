package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/tools/web"
	"pvelens/transport"
)

// TestStoredDataOfReleasesOpensWhole reads the files that each release's own binary wrote.
func TestStoredDataOfReleasesOpensWhole(t *testing.T) {
	for _, r := range releases(t) {
		kinds := map[string]func(*testing.T, release){"profiles": checkStoredProfiles, "audit log": checkStoredAuditLog}
		if r != firstRelease {
			kinds["history"] = checkStoredHistory
			kinds["alert state"] = checkStoredAlertState
			kinds["recording"] = checkStoredRecording
			kinds["tokens"] = checkStoredTokens
			kinds["notify file"] = checkStoredNotifyFile
		}
		for kind, check := range kinds {
			t.Run(string(r)+"/"+kind, func(t *testing.T) {
				t.Parallel()
				check(t, r)
			})
		}
	}
}

// install copies a release's data into a new installation, whose profile reaches a simulation
// of the node that the release scanned.
func (r release) install(t *testing.T) *installation {
	lab := fixtures.Heimlabor()
	lab.Machines = lab.Machines[:1]
	in := newInstallation(t, "[profiles."+storedProfile+"]\nnodes = [\"pve1\"]\n").simulate(lab)
	if err := os.CopyFS(filepath.Join(in.dir, "pvelens"), os.DirFS(r.path("pvelens"))); err != nil {
		t.Fatal(err)
	}
	return in
}

// remove deletes the installation's files that match the patterns.
func (in *installation) remove(patterns ...string) {
	in.t.Helper()
	for _, pattern := range patterns {
		files, _ := filepath.Glob(filepath.Join(in.dir, pattern)) // the patterns are valid
		for _, file := range files {
			if err := os.Remove(file); err != nil {
				in.t.Fatal(err)
			}
		}
	}
}

// wantTOMLFields compares each key of a TOML table with the struct field that it is read into.
func wantTOMLFields[T any](t *testing.T, table map[string]any, read *T) {
	t.Helper()
	got := map[string]string{}
	for field, value := range reflect.ValueOf(*read).Fields() {
		text := fmt.Sprint(value)
		if logs, ok := reflect.TypeAssert[profiles.LogAccess](value); ok { // written as a boolean or a list
			text = show.Either(logs.Only == nil, fmt.Sprint(logs.All), fmt.Sprint(logs.Only))
		}
		got[field.Tag.Get("toml")] = text
	}
	for key, want := range table {
		if got[key] != fmt.Sprint(want) {
			t.Errorf("%s is %s, want %v", key, got[key], want)
		}
	}
}

// The file from init shows every key in a comment, so it is also read with all of them enabled.
func checkStoredProfiles(t *testing.T, r release) {
	written := fileText(t, r.path("profiles.toml"))
	for _, text := range []string{written, regexp.MustCompile(`(?m)^# (\w+ = )`).ReplaceAllString(written, "$1")} {
		var want struct {
			Default  string
			Profiles map[string]map[string]any
		}
		if err := toml.Unmarshal([]byte(text), &want); err != nil || len(want.Profiles[want.Default]) < 2 {
			t.Fatalf("%v in\n%s", err, text)
		}
		config, err := profiles.Load(filepath.Join(newInstallation(t, text).dir, "profiles.toml"))
		if err != nil {
			t.Fatal(err)
		}
		profile, err := config.Select("")
		if err != nil {
			t.Fatal(err)
		}
		if err := tools.CheckProfile(profile); err != nil {
			t.Error(err)
		}
		wantTOMLFields(t, want.Profiles[want.Default], profile)
	}
}

func checkStoredAuditLog(t *testing.T, r release) {
	path := r.install(t).app(io.Discard).auditPath()
	if err := os.Chmod(path, 0o600); err != nil {
		t.Fatal(err)
	}
	lines := strings.Count(fileText(t, path), "\n")
	before, err := transport.VerifyAudit(path, "")
	if err != nil || !before.Whole || before.Parts[0].Lines != lines {
		t.Fatalf("%d lines: %+v, %v", lines, before, err)
	}
	if _, err := transport.FileAudit(path).Start("new"); err != nil {
		t.Fatal(err)
	}
	if after, err := transport.VerifyAudit(path, before.Head); err != nil || !after.Whole || after.Head == before.Head {
		t.Errorf("after appending: %+v, %v", after, err)
	}
}

// jsonValues returns "PATH=VALUE" for each value of a JSON document that is not empty.
func jsonValues(t *testing.T, text []byte) map[string]bool {
	t.Helper()
	var document any
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	values := map[string]bool{}
	var walk func(path string, node any)
	walk = func(path string, node any) {
		switch node := node.(type) {
		case map[string]any:
			for key, child := range node {
				walk(path+"."+key, child)
			}
		case []any:
			for i, child := range node {
				walk(fmt.Sprintf("%s[%d]", path, i), child)
			}
		default:
			if node != nil && !reflect.ValueOf(node).IsZero() {
				values[fmt.Sprint(path, "=", node)] = true
			}
		}
	}
	walk("", document)
	return values
}

// wantEveryValue fails unless each value in a compressed JSON file is also in what was read from it.
func wantEveryValue[T any](t *testing.T, file string, read T) {
	t.Helper()
	stored, err := readRecording(file) // unpacks any file
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := json.Marshal(read)
	if err != nil {
		t.Fatal(err)
	}
	kept := jsonValues(t, encoded)
	for value := range jsonValues(t, stored) {
		if !kept[value] {
			t.Errorf("%s: lost %s", filepath.Base(file), value)
		}
	}
}

func checkStoredHistory(t *testing.T, r release) {
	folder := history.Folder(r.path(storedHistory))
	files, _ := filepath.Glob(r.path(storedHistory + "/[0-9]*"))
	entries := folder.List()
	if len(entries) == 0 || len(entries) != len(files) {
		t.Fatalf("%d of %d scans are listed", len(entries), len(files))
	}
	for i, entry := range entries {
		look, err := folder.Read(entry)
		if err != nil {
			t.Fatal(err)
		}
		wantEveryValue(t, files[i], look)
	}
	accepted, err := folder.Acceptances()
	if err != nil || len(accepted) == 0 {
		t.Fatalf("accepted findings: %v, %v", accepted, err)
	}
	wantEveryValue(t, r.path(storedHistory+"/accepted.json.gz"), accepted)
}

func checkStoredAlertState(t *testing.T, r release) {
	in := r.install(t)
	in.backends[storedProfile].Profile.Share = notify.Names
	folder := history.Folder(filepath.Join(in.dir, storedHistory))
	known := show.Only(folder.Last().Findings, func(f history.Finding) bool { return f.Severity != judge.Info || f.Accepted != "" })
	if len(known) < 3 {
		t.Fatalf("only %d stored alerts were read", len(known))
	}
	in.remove(storedHistory + "/[0-9]*") // the last scan would replace an unreadable state
	inbox := in.receiver()
	in.run("watch")
	sent := strings.ReplaceAll(inbox.take(), ";", ",") + ","
	for _, old := range known {
		if strings.Contains(sent, "new "+old.Code+" "+old.Subject+",") {
			t.Errorf("%s %s was sent again: %s", old.Code, old.Subject, sent)
		}
	}
	if !slices.ContainsFunc(folder.Last().Findings, func(f history.Finding) bool { return f.Accepted != "" && !f.Missing }) {
		t.Error("the accepted finding is not accepted any more")
	}
}

// guestsIn describes each row of list-guests --json.
func guestsIn(t *testing.T, result string) (guests []string) {
	t.Helper()
	var list struct {
		Items []struct {
			VMID                     int
			Name, Type, Node, Status string
		}
	}
	if err := json.Unmarshal([]byte(result), &list); err != nil || len(list.Items) == 0 {
		t.Fatalf("%v in %s", err, result)
	}
	for _, guest := range list.Items {
		guests = append(guests, fmt.Sprintf("%s %d %s on %s: %s", guest.Type, guest.VMID, guest.Name, guest.Node, guest.Status))
	}
	return guests
}

func checkStoredRecording(t *testing.T, r release) {
	file := r.path("recording.txt.gz")
	text, err := readRecording(file)
	if err != nil {
		t.Fatal(err)
	}
	// A note says that part of the recording was left out.
	if scenario, err := recording.Open(text); err != nil || len(scenario.Notes) > 0 {
		t.Fatalf("notes %q, error %v", scenario.Notes, err)
	}
	var want []string
	if err := json.Unmarshal([]byte(fileText(t, r.path("recorded-guests.json"))), &want); err != nil {
		t.Fatal(err)
	}
	if got := guestsIn(t, newInstallation(t, "").run("list-guests", "--json", "--replay", file)); !slices.Equal(got, want) {
		t.Errorf("guests %q, want %q", got, want)
	}
}

func checkStoredTokens(t *testing.T, r release) {
	text := fileText(t, r.path("http.toml"))
	var want struct{ Tokens map[string]map[string]any }
	if err := toml.Unmarshal([]byte(text), &want); err != nil {
		t.Fatal(err)
	}
	settings, err := web.Decode([]byte(text))
	if err != nil || len(settings.Tokens) != len(want.Tokens) {
		t.Fatalf("%+v, %v", settings, err)
	}
	for name, token := range settings.Tokens {
		wantTOMLFields(t, want.Tokens[name], token)
	}
	in := r.install(t)
	in.write("http.toml", text)
	in.serve()
	in.expect(pageToken, "/metrics", "", 403, "")
	in.expect(readToken, "/api/list_nodes", "", 200, "pve1")
	in.expect(readToken, "/api/list_guests", "", 404, "")
}

func checkStoredNotifyFile(t *testing.T, r release) {
	in, text := newInstallation(t, ""), fileText(t, r.path("notify"))
	in.write("notify", text)
	targets, err := notify.Targets(filepath.Join(in.dir, "notify"), func(string) string { return "" })
	got := show.Each(targets, func(target notify.Target) string { return notify.Variable(target.Kind) })
	want := regexp.MustCompile(`(?m)^PVELENS_\w+`).FindAllString(text, -1)
	slices.Sort(got)
	slices.Sort(want)
	if err != nil || len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("targets %v, want %v; error %v", got, want, err)
	}
}
