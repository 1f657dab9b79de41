//go:build linux

package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/history"
	"pvelens/tools/judge"
)

var (
	freezeBinary = flag.String("freeze-binary", "", "for .ci/freeze-release: the release's pvelens")
	freezeInto   = flag.String("freeze-into", "", "for .ci/freeze-release: the folder to create")
)

// notifyLines has a line for each kind of target, in the spellings that the file allows.
// Nothing is ever sent to them.
var notifyLines = []string{
	`PVELENS_NTFY=https://:tk_test@ntfy.example.org/lab`,
	`PVELENS_TELEGRAM=https://telegram.example.org/bot1:test/sendMessage?chat_id=-100`,
	`PVELENS_DISCORD=https://discord.example.org/api/webhooks/1/test`,
	`PVELENS_SLACK=https://slack.example.org/services/T0/B0/test`,
	`PVELENS_GOTIFY=https://gotify.example.org/message?token=test`,
	`PVELENS_WEBHOOK = "https://ha.example.org/api/webhook/pve"`,
	`PVELENS_MAIL='smtps://me:p%40ss@mail.example.org/?from=pve@example.org&to=a@example.org'`,
	`PVELENS_SWITCH=https://kuma.example.org/api/push/abc?status=up&msg=OK&ping=`,
}

// nodeProfiles is what the release scans with. It has the values that init does not write.
const nodeProfiles = `default = "` + storedProfile + `"

[profiles.` + storedProfile + `]
nodes = ["pve1"]` + nodeAccess + `
[profiles.` + poolsProfile + `]
nodes = ["pve1"]` + nodeAccess + `
[profiles.` + servicesProfile + `]
nodes = ["birch"]` + nodeAccess + `logs = [101, "films"]

[profiles.` + servicesProfile + `.thresholds]
STORAGE_FULL = { warning = 85, critical = 97.5 }

[profiles.` + sitesProfile + `]
nodes = ["birch"]` + nodeAccess + `permitted_networks = ["10.20.0.0/24"]
probe = true
probe_domains = ["example.org"]
probe_cautious = true
probe_exclude = ["*.lab.example.org", "10.20.0.5:8080", "105"]
sites = ["https://shop.example.org -> http://103:8080"]

[profiles.` + monitorProfile + `]
nodes = ["birch"]` + nodeAccess + `permitted_networks = ["10.20.0.0/24"]
probe = true
probe_domains = ["example.org"]
devices = ["printer -> tcp://10.20.0.50:631"]
share = "names"

[profiles.` + mergedProfile + `]
nodes = ["birch"]` + nodeAccess + `docker_hosts = ["` + mergedHost + `"]
allow = "node"

[profiles.` + vmsProfile + `]
nodes = ["birch"]` + nodeAccess + `vms.102 = { destination = "` + silentVM + `", ssh_user = "anna", identity_file = "/proc/self/cwd/id", become = "sudo" }

[profiles.` + rejectedProfile + `]
nodes = ["birch"]` + nodeAccess + `vms.102 = { destination = "` + silentVM + `", ssh_user = "anna", identity_file = "/proc/self/cwd/id", become = "sudo" }

[profiles.pinned]
nodes = ["birch"]` + nodeAccess + `vms.102 = { destination = "` + silentVM + `", host_key = "SHA256:uNiVztksCsDhcc0u9e8BujQXVUpKZIDTMczCvj3tD2s" }

[profiles.` + addressesProfile + `]
nodes = ["pve1"]` + nodeAccess + `permitted_networks = ["192.168.1.0/24"]
reserved_addresses = ["192.168.1.100-199", "192.168.1.200-192.168.1.210"]
no_other_addresses = ["120 win11 bc:24:11:5e:a1:20 2026-11-01T09:43:16Z"]

[profiles.` + declaredProfile + `]
nodes = ["pve1"]` + nodeAccess + `permitted_networks = ["192.168.1.0/24", "10.0.5.0/24"]
dhcp_ranges = ["192.168.1.100-199", "10.0.5.0/24=none"]
no_other_addresses = ["` + declaredVM + `"]

[profiles.` + stacksProfile + `]
nodes = ["birch"]` + nodeAccess + `
[profiles.` + imagesProfile + `]
docker_hosts = ["box"]` + nodeAccess + `registries = true
registries_exclude = ["` + publicRegistry + `/anna/*"]

[profiles.` + namesProfile + `]
nodes = ["birch"]` + nodeAccess + `
[profiles.` + silentProfile + `]
nodes = ["birch"]` + nodeAccess + `
[profiles.` + tunnelProfile + `]
nodes = ["birch"]` + nodeAccess

// Suggested commands name the ssh_config, so its path must not be one of this machine.
const nodeAccess = `
ssh_config = "/proc/self/cwd/ssh_config"
resolver = "builtin"
connect_timeout = "30s"
deadline = "5m0s"
`

// serverSettings has the keys of http.toml that no command writes. Nothing connects to its hosts.
const serverSettings = `cert = "/etc/pvelens/cert.pem"
key = "/etc/pvelens/key.pem"
proxies = ["192.0.2.1", "2001:db8::1"]
names = ["lens.example.org"]
issuer = "https://id.example.org/realms/home"
audience = "pvelens"
scope_prefix = "api://pvelens/"
`

// A freezer runs the binary of a release against a simulated node, and keeps what it stores.
type freezer struct {
	*installation
	node     *simulatedNode
	nodeHome string // the PVELENS_HOME that reaches the node
}

// command prepares the release, with environment variables that override the installation's.
func (f freezer) command(env []string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(f.t.Context(), *freezeBinary, args...)
	cmd.Dir = f.nodeHome
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	for name, value := range f.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	cmd.Env = append(cmd.Env, env...)
	return cmd
}

// output runs the release to its end.
func (f freezer) output(env []string, args ...string) string {
	f.t.Helper()
	cmd := f.command(env, args...)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if status := cmd.ProcessState.ExitCode(); err != nil && status != exitIncomplete {
		f.t.Fatalf("%s: %v\n%s%s", args, err, out, errs.String())
	}
	return string(out)
}

// onNodeNow runs the release with the node's profiles, and its state in the given folder.
func (f freezer) onNodeNow(state string, args ...string) string {
	f.t.Helper()
	return f.output([]string{"PVELENS_HOME=" + f.nodeHome, "XDG_STATE_HOME=" + state}, args...)
}

// onNode is onNodeNow at the time of the fixture Heimlabor.
func (f freezer) onNode(state string, args ...string) string {
	f.t.Helper()
	return f.onNodeNow(state, append(args, "--at", fixtures.HeimlaborClock.Format(time.RFC3339))...)
}

func (f freezer) move(from, to string) {
	f.t.Helper()
	if err := os.Rename(from, to); err != nil {
		f.t.Fatal(err)
	}
}

// TestFreezeStoredData is the step of .ci/freeze-release that writes fixtures/releases/COMMIT.
func TestFreezeStoredData(t *testing.T) {
	if *freezeBinary == "" {
		t.Skip("only .ci/freeze-release runs this")
	}
	home := newInstallation(t, nodeProfiles).dir
	f := freezer{newInstallation(t, ""), startSimulatedNode(t, home), home}
	f.freezeProfiles()
	f.freezeRejection()
	f.freezeAddresses()
	f.freezeNames()
	f.freezeAgentSilence()
	f.freezeSeenStacks()
	f.freezeDeclarations()
	f.alone(freezer.freezeRegistryCache)

	// The audit log gets three files: an archive, a rotated file and the current one.
	f.freezeBaseline()
	f.freezeLogMemory()
	f.freezePoolReadings()
	f.alone(freezer.freezeSites)
	f.rotateAuditLog()
	f.node.become(fixtures.Heimlabor())
	f.onNode(f.dir, "list-nodes")
	f.freezeAuditArchive()
	f.rotateAuditLog()
	f.freezeAlerts()
	f.output(nil, "audit", "verify")

	f.freezeTokens()
	f.freezeNotifyFile()
	f.freezeRecording()
	f.freezeOpenAlerts()
	f.freezeTunnel()
	f.freezeVMRoutes()
	f.freezeUnits()
	f.alone(freezer.freezeMonitor)
	f.remove("lock", "pvelens/*.lock", "pvelens/*/lock", "pvelens/history/*/lock", "pvelens/history/*/*/lock")
	if err := os.CopyFS(*freezeInto, os.DirFS(f.dir)); err != nil {
		t.Fatal(err)
	}
}

func (f freezer) freezeProfiles() {
	f.remove("profiles.toml")
	f.output(nil, "init", "--offline", "--node", "pve1", "--node", "ssh://admin@pve2:2222", "--docker-host", "nas")
	f.write(editedProfiles, nodeProfiles)
}

// freezeBaseline learns a healthy node, and then accepts a loss. A scan with --at would learn
// nothing, so the baseline has the time of freezing.
func (f freezer) freezeBaseline() {
	f.node.become(scenarios.Cluster(f.t, healthyServices))
	f.onNodeNow(f.dir, "watch", "--profile", servicesProfile)
	f.node.become(scenarios.Cluster(f.t, "why-broker-on-loopback"))
	f.onNodeNow(f.dir, "watch", "--profile", servicesProfile)
	f.onNodeNow(f.dir, "accept", "SERVICE_LOOPBACK_ONLY:102", "--profile", servicesProfile)
	f.remove(servicesHistory + "/*.json.gz") // the other profile has the scans
}

func (f freezer) freezeLogMemory() {
	f.node.become(withJournal(scenarios.Cluster(f.t, healthyServices), time.Now().Add(-36*time.Hour), seenMessage))
	if out := f.onNodeNow(f.dir, "logs", "101", "--json", "--profile", servicesProfile); !strings.Contains(out, seenMessage) {
		f.t.Fatalf("the message was not read: %s", out)
	}
}

func (f freezer) freezePoolReadings() {
	f.node.become(scenarios.Cluster(f.t, unusedPools))
	f.onNodeNow(f.dir, "storage-health", "--profile", poolsProfile)
}

// rotateAuditLog moves the log aside early. The release's next command continues the chain.
func (f freezer) rotateAuditLog() {
	log := filepath.Join(f.dir, storedAuditLog)
	f.move(log, log+".1")
}

// freezeAuditArchive has the release compress the rotated file. It does so only when the current
// file is full, so this happens in another folder, beside a sparse file that is then discarded.
func (f freezer) freezeAuditArchive() {
	const full = 64 << 20
	state := f.t.TempDir()
	log := filepath.Join(state, storedAuditLog)
	putFile(f.t, log, "")
	putFile(f.t, log+".end", fmt.Sprintf("%019d %064d\n", full, 0))
	if err := os.Truncate(log, full); err != nil {
		f.t.Fatal(err)
	}
	f.move(filepath.Join(f.dir, storedAuditLog+".1"), log+".1")
	f.onNode(state, "list-nodes")
	f.move(filepath.Join(state, storedAuditArchive), filepath.Join(f.dir, storedAuditArchive))
}

func (f freezer) freezeAlerts() {
	f.receiver()
	f.onNode(f.dir, "watch", "--test") // for the audit log
	state := f.t.TempDir()
	folder := filepath.Join(state, storedHistory)
	f.onNode(state, "watch")
	findings := history.Folder(folder).Last().Findings
	alert := slices.IndexFunc(findings, func(found history.Finding) bool {
		return found.Severity != judge.Info && strings.HasPrefix(found.Subject, "guest/")
	})
	if alert < 0 {
		f.t.Fatal("the scan found nothing to accept")
	}
	selector := findings[alert].Code + ":" + strings.TrimPrefix(findings[alert].Subject, "guest/")
	f.onNode(state, "accept", selector, "--until", "2099-01-01", "--why", "known")
	f.onNode(state, "watch")
	f.keep(state, storedHistory)
}

func (f freezer) freezeTokens() {
	page := f.output(nil, "token", "phone", "page", "--profile", demoName)
	read := f.output(nil, "token", "scripts", "read", "metrics", "--tools", "list_nodes")
	logs := f.output(nil, "token", "assistant", "read", "logs")
	secrets := strings.NewReplacer(strings.TrimSpace(page), pageToken, strings.TrimSpace(read), readToken, strings.TrimSpace(logs), logsToken)
	tokens := secrets.Replace(fileText(f.t, filepath.Join(f.dir, "http.toml")))
	f.write("http.toml", serverSettings+tokens)
	f.output(nil, "token", "list") // the release accepts the settings
	f.write(editedHTTPSettings, serverSettings+tokens)
	f.write("http.toml", tokens)
}

// freezeNotifyFile writes the one file that no command writes, with the kinds that the release names.
func (f freezer) freezeNotifyFile() {
	help := f.output(nil, "watch", "--help")
	text := "# one target of each kind\n"
	for _, line := range notifyLines {
		if variable, _, _ := strings.Cut(line, "="); strings.Contains(help, strings.TrimSpace(variable)) {
			text += line + "\n"
		}
	}
	f.write("notify", text)
}

func (f freezer) freezeRecording() {
	file := filepath.Join(f.dir, "recording.txt.gz")
	state := f.t.TempDir()
	f.onNode(state, "record", file)
	guests, err := json.Marshal(guestsIn(f.t, f.output([]string{"XDG_STATE_HOME=" + state}, "list-guests", "--json", "--replay", file)))
	if err != nil {
		f.t.Fatal(err)
	}
	f.write("recorded-guests.json", string(guests)+"\n")
}
