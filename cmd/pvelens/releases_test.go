package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// releasesDir holds the list of releases, and a folder of stored data for each.
const releasesDir = "../../fixtures/releases"

// Frozen data has a profile each for the fixture Heimlabor, [healthyServices], [unusedPools],
// [healthySites], the running monitor, a tunnel and each of [openAlerts].
const (
	storedProfile   = "real"
	storedHistory   = "pvelens/history/" + storedProfile
	servicesProfile = "services"
	servicesHistory = "pvelens/history/" + servicesProfile
	poolsProfile    = "pools"
	sitesProfile    = "sites"
	sitesHistory    = "pvelens/history/" + sitesProfile
	monitorProfile  = "monitor"
	monitorHistory  = "pvelens/history/" + monitorProfile
	tunnelProfile   = "tunnel"

	storedBaseline     = servicesHistory + "/baseline/baseline.json.gz"
	storedLogMemory    = servicesHistory + "/logs/seen.json"
	storedDiskReadings = storedHistory + "/disks-*-smart.json"
	storedPoolReadings = "pvelens/history/" + poolsProfile + "/disks-*-zfs.json"
	storedAgentMarker  = storedHistory + "/agent-200-*"
	storedAuditLog     = "pvelens/audit.jsonl"
	storedAuditArchive = storedAuditLog + "-000001.gz"

	storedProbes        = sitesHistory + "/probes/probes.json"
	storedSitesBaseline = sitesHistory + "/baseline/baseline.json.gz"
	storedAcceptedParts = "pvelens/history/failed_parts/accepted.json.gz"

	storedPresent        = monitorHistory + "/sites/present.json.gz"
	storedPeriods        = monitorHistory + "/sites/periods.jsonl"
	storedPauses         = monitorHistory + "/pauses/pauses.json.gz"
	storedTunnelBaseline = "pvelens/history/" + tunnelProfile + "/baseline/baseline.json.gz"

	// No command writes these two, but the release has read them.
	editedProfiles     = "profiles-edited.toml"
	editedHTTPSettings = "http-edited.toml"
)

// These replace the random secrets of frozen tokens.
const (
	pageToken = "test-phone-00000000000000000000000000000000"
	readToken = "test-scripts-000000000000000000000000000000"
	logsToken = "test-assistant-0000000000000000000000000000"
)

// A release is named by its commit.
type release string

const (
	// firstRelease stored only profiles and an audit log.
	firstRelease release = "71510e7"
	// alertsRelease added watch, recordings and the HTTP server.
	alertsRelease release = "cc60730"
	// cachesRelease added the readings of disks and the markers of guest agents.
	cachesRelease release = "2877bb4a"
	// baselineRelease added the baseline, log access and audit archives.
	baselineRelease release = "afbfabc4"
	// probesRelease added routes, probes, and alerts that wait for a repair.
	probesRelease release = "7a60788e"
	// monitorRelease added the running monitor with its service, the outage history and pauses.
	monitorRelease release = "1f26cc44"
	// deliveryRelease added what lets an alert be sent despite a broken profile or a full disk.
	deliveryRelease release = "feea66e7"
	// routesRelease added the SSH destinations of VMs, and Docker hosts that are guests.
	routesRelease release = "3fbcf246"
	// inventoryRelease added remembered addresses and rejections, and the cache of registries.
	inventoryRelease release = "d33f4d5b"
	// namesRelease, which is 1.0.0, added remembered names, uses of addresses and silent guest agents.
	namesRelease release = "69a850af"
	// nicsRelease, which is 1.1.0, added the network devices of guests, the versions of images and the IDs of containers.
	nicsRelease release = "13c43568"
	// stacksRelease, which is 2.0.0, added the guests, containers and stacks that were seen, and the state of declarations.
	stacksRelease release = "f5e98186"
)

// releases returns every release, the oldest first.
func releases(t *testing.T) (all []release) {
	t.Helper()
	for commit := range strings.FieldsSeq(fileText(t, filepath.Join(releasesDir, "releases.txt"))) {
		all = append(all, release(commit))
	}
	return all
}

// lastRelease is the only one whose behaviour is frozen.
func lastRelease(t *testing.T) release {
	t.Helper()
	all := releases(t)
	return all[len(all)-1]
}

// releasesSince returns a release and all later ones.
func releasesSince(t *testing.T, first release) []release {
	t.Helper()
	all := releases(t)
	i := slices.Index(all, first)
	if i < 0 {
		t.Fatalf("%s is not a listed release; run just freeze %[1]s", first)
	}
	return all[i:]
}

func (r release) path(name string) string { return filepath.Join(releasesDir, string(r), name) }

func fileText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestEveryReleaseHasEveryGuard(t *testing.T) {
	last := lastRelease(t)
	for _, file := range []string{"../../allowlist/testdata/released.txt", surfaceFile} {
		if !strings.HasPrefix(fileText(t, file), "# "+string(last)+"\n") {
			t.Errorf("%s is not that of the last release; run just freeze %s", file, last)
		}
	}
	for _, kind := range storedKinds {
		for _, r := range releasesSince(t, kind.since) {
			for _, pattern := range kind.files {
				if found, _ := filepath.Glob(r.path(pattern)); found == nil {
					t.Errorf("%s has no %s (%s); run just freeze %[1]s", r, pattern, kind.name)
				}
			}
		}
	}
}
