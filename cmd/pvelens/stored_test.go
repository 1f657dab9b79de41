package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/notify"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/tools/web"
)

// A storedKind is something that releases store or read as configuration.
type storedKind struct {
	name  string
	since release  // the first whose frozen data has it
	files []string // patterns in a release's folder
	check func(*testing.T, release)
}

var storedKinds = []storedKind{
	{"profiles", firstRelease, []string{"profiles.toml"}, checkStoredProfiles},
	{"audit log", firstRelease, []string{storedAuditLog}, checkStoredAuditLog},
	{"audit end marker", alertsRelease, []string{storedAuditLog + ".end"}, checkStoredAuditEnd},
	{"history", alertsRelease, []string{storedHistory + "/[0-9]*.json.gz", storedHistory + "/accepted.json.gz"}, checkStoredHistory},
	{"alert state", alertsRelease, []string{storedHistory + "/told-*.json.gz"}, checkStoredAlertState},
	{"recording", alertsRelease, []string{"recording.txt.gz", "recorded-guests.json"}, checkStoredRecording},
	{"tokens", alertsRelease, []string{"http.toml"}, checkStoredTokens},
	{"notify file", alertsRelease, []string{"notify"}, checkStoredNotifyFile},
	{"disk readings", cachesRelease, []string{storedDiskReadings}, checkStoredDiskReadings},
	{"agent marker", cachesRelease, []string{storedAgentMarker}, checkStoredAgentMarker},
	{"pool readings", baselineRelease, []string{storedPoolReadings}, checkStoredPoolReadings},
	{"edited profiles", baselineRelease, []string{editedProfiles}, checkEditedProfiles},
	{"server settings", baselineRelease, []string{editedHTTPSettings}, checkEditedHTTPSettings},
	{"logs scope", baselineRelease, []string{"http.toml"}, checkStoredLogsScope},
	{"audit archive", baselineRelease, []string{storedAuditArchive, storedAuditLog + ".1"}, checkStoredAuditArchive},
	{"baseline", baselineRelease, []string{storedBaseline}, checkStoredBaseline},
	{"log memory", baselineRelease, []string{storedLogMemory}, checkStoredLogMemory},
	{"probes", probesRelease, []string{storedProbes}, checkStoredProbes},
	{"audited probes", probesRelease, []string{storedAuditArchive}, checkStoredProbeAudit},
	{"routes", probesRelease, []string{storedSitesBaseline}, checkStoredRoutes},
	{"site alerts", probesRelease, []string{sitesHistory + "/told-*.json.gz"}, checkStoredSiteAlerts},
	{"open alerts", probesRelease, []string{"pvelens/history/unrepaired/told-*.json.gz"}, checkStoredOpenAlerts},
	{"accepted parts", probesRelease, []string{storedAcceptedParts}, checkStoredAcceptedParts},
	{"shutdown", probesRelease, []string{"pvelens/history/shutdowns/[0-9]*.json.gz"}, checkStoredShutdown},
	{"monitor's alert", monitorRelease, []string{monitorHistory + "/told-*.json.gz"}, checkStoredMonitorAlert},
	{"outages", monitorRelease, []string{storedPresent, storedPeriods}, checkStoredOutages},
	{"pauses", monitorRelease, []string{storedPauses}, checkStoredPauses},
	{"watch list", monitorRelease, []string{storedProbes}, checkStoredWatchlist},
	{"tunnel", monitorRelease, []string{storedTunnelBaseline}, checkStoredTunnel},
	{"units", monitorRelease, storedUnits, checkStoredUnits},
	{"delivery", deliveryRelease, []string{storedNotifyNote, monitorHistory + "/unsaved-alerts"}, checkStoredDelivery},
	{"host identity", routesRelease, []string{storedHostIdentity}, checkStoredHostIdentity},
	{"route failure", routesRelease, []string{storedRouteFailure}, checkStoredRouteFailure},
	{"rejection", inventoryRelease, []string{storedRejection}, checkStoredRejection},
	{"addresses", inventoryRelease, []string{storedAddresses}, checkStoredAddresses},
	{"registry cache", inventoryRelease, []string{storedRegistryCache}, checkStoredRegistryCache},
	{"names", namesRelease, []string{storedNames}, checkStoredNames},
	{"address uses", namesRelease, []string{storedAddressUses}, checkStoredAddressUses},
	{"agent silence", namesRelease, []string{storedAgentSilence}, checkStoredAgentSilence},
	{"network devices", nicsRelease, []string{storedNICs}, checkStoredNICs},
	{"image versions", nicsRelease, []string{storedImageVersions}, checkStoredImageVersions},
	{"container IDs", nicsRelease, []string{storedContainerIDs}, checkStoredContainerIDs},
	{"seen guests", stacksRelease, []string{storedSeenGuests}, checkStoredSeenGuests},
	{"seen stacks", stacksRelease, []string{storedSeenStacks}, checkStoredSeenStacks},
	{"declarations", stacksRelease, []string{storedDeclarations}, checkStoredDeclarations},
}

// TestStoredDataOfReleasesOpensWhole reads the files that each release's own binary wrote.
func TestStoredDataOfReleasesOpensWhole(t *testing.T) {
	for _, kind := range storedKinds {
		for _, r := range releasesSince(t, kind.since) {
			t.Run(string(r)+"/"+kind.name, func(t *testing.T) {
				testbed.QuickOneIn(t, 6)
				t.Parallel()
				kind.check(t, r)
			})
		}
	}
}

// heimlaborNode is the node that each release scanned with [storedProfile].
func heimlaborNode() fixtures.Scenario {
	lab := fixtures.Heimlabor()
	lab.Machines = lab.Machines[:1]
	return lab
}

// install copies a release's data into a new installation, whose profile reaches a simulation
// of the node that the release scanned.
func (r release) install(t *testing.T) *installation {
	return r.installWith(t, storedProfile, heimlaborNode())
}

// installWith is install for any profile and scenario.
func (r release) installWith(t *testing.T, profile string, s fixtures.Scenario) *installation {
	s.Baseline = "" // it would replace the stored one
	in := newInstallation(t, fmt.Sprintf("[profiles.%s]\nnodes = [%q]\n", profile, s.Machines[0].Name)).simulate(s)
	if err := os.CopyFS(filepath.Join(in.dir, "pvelens"), os.DirFS(r.path("pvelens"))); err != nil {
		t.Fatal(err)
	}
	return in
}

// An override answers some commands in place of a machine.
type override struct {
	fixtures.Source
	ids    []string
	answer fixtures.Answer
}

func (o override) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if slices.Contains(o.ids, c.ID()) {
		return o.answer, true
	}
	return o.Source.Answer(c)
}

// answering returns a scenario whose first machine gives one answer to the commands with these IDs.
func answering(s fixtures.Scenario, a fixtures.Answer, ids ...string) fixtures.Scenario {
	s.Machines = slices.Clone(s.Machines)
	s.Machines[0].Source = override{s.Machines[0].Source, ids, a}
	return s
}

func decodeJSON[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in %.500s", err, text)
	}
	return value
}

// unpackedText reads a file that may be compressed.
func unpackedText(t *testing.T, path string) string {
	t.Helper()
	text, err := readRecording(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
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
		if thresholds, ok := reflect.TypeAssert[map[string]profiles.Limits](value); ok {
			tables := map[string]map[string]float64{}
			for code, limits := range thresholds {
				tables[code] = map[string]float64{"warning": model.ValueOr(limits.Warning, 0), "critical": model.ValueOr(limits.Critical, 0)}
			}
			text = fmt.Sprint(tables)
		}
		if vms, ok := reflect.TypeAssert[[]profiles.VM](value); ok {
			tables := map[string]map[string]string{}
			for _, vm := range vms {
				tables[vm.Key()] = map[string]string{"destination": vm.Destination, "ssh_user": vm.SSHUser, "identity_file": vm.IdentityFile, "become": vm.Become, "host_key": vm.HostKey}
				written := table["vms"].(map[string]any)[vm.Key()].(map[string]any)
				maps.DeleteFunc(tables[vm.Key()], func(key, _ string) bool { return written[key] == nil }) // which have defaults
			}
			text = fmt.Sprint(tables)
		}
		if field.Name == "NoReminders" { // the opposite of its key
			text = fmt.Sprint(!value.Bool())
		}
		got[field.Tag.Get("toml")] = text
	}
	for key, written := range table {
		want := fmt.Sprint(written)
		if key == "reserved_addresses" || key == "dhcp_ranges" { // 10.0.0.100-199 is read as 10.0.0.100-10.0.0.199
			want = strings.ReplaceAll(want, "10.0.0.240/28", "10.0.0.240-255")
			want = regexp.MustCompile(`((?:\d+\.){3})(\d+)-(\d+[ \]])`).ReplaceAllString(want, "$1$2-$1$3")
		}
		if got[key] != want {
			t.Errorf("%s is %s, want %v", key, got[key], want)
		}
	}
}

// The file from init shows every key in a comment, so it is also read with all of them enabled.
func checkStoredProfiles(t *testing.T, r release) {
	written := fileText(t, r.path("profiles.toml"))
	wantProfiles(t, written)
	wantProfiles(t, regexp.MustCompile(`(?m)^# (\w+ = )`).ReplaceAllString(written, "$1"))
}

func checkEditedProfiles(t *testing.T, r release) {
	wantProfiles(t, fileText(t, r.path(editedProfiles)))
}

// wantProfiles fails unless every value of a profiles.toml is loaded.
func wantProfiles(t *testing.T, text string) {
	t.Helper()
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
	for name, table := range want.Profiles {
		profile, err := config.Select(show.If(name != want.Default, name))
		if err != nil {
			t.Fatal(err)
		}
		if err := tools.CheckProfile(profile); err != nil {
			t.Error(err)
		}
		wantTOMLFields(t, table, profile)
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

// wantEveryValue fails unless each value in a JSON file is also in what was read from it.
func wantEveryValue[T any](t *testing.T, file string, read T) {
	t.Helper()
	encoded, err := json.Marshal(read)
	if err != nil {
		t.Fatal(err)
	}
	kept := jsonValues(t, encoded)
	for value := range jsonValues(t, []byte(unpackedText(t, file))) {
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

func checkStoredLogsScope(t *testing.T, r release) {
	in := r.install(t)
	in.backends[storedProfile].Profile.Logs.All = true
	in.write("http.toml", fileText(t, r.path("http.toml")))
	in.serve()
	in.expect(logsToken, "/api/get_logs?subject=pve1", "", 200, "untrusted_text")
}

// The settings are only decoded, because a server would contact their issuer.
func checkEditedHTTPSettings(t *testing.T, r release) {
	text := []byte(fileText(t, r.path(editedHTTPSettings)))
	var want map[string]any
	if err := toml.Unmarshal(text, &want); err != nil {
		t.Fatal(err)
	}
	delete(want, "tokens") // the same as in http.toml
	settings, err := web.Decode(text)
	if err != nil || len(want) == 0 {
		t.Fatalf("%v in\n%s", err, text)
	}
	wantTOMLFields(t, want, settings)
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
