//go:build linux

package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
)

// freezeMonitor runs the release's monitor through one outage that ends and into one that does not.
// It then pauses alerts.
func (f freezer) freezeMonitor() {
	var failing sync.Map
	f.serveSites(func(name string) int {
		if _, fails := failing.Load(name); fails {
			return http.StatusBadGateway
		}
		return http.StatusOK
	})
	f.node.become(scenarios.Cluster(f.t, healthySites))
	inbox, state := f.receiver(), f.t.TempDir()
	monitor := f.command([]string{"PVELENS_HOME=" + f.nodeHome, "XDG_STATE_HOME=" + state}, "watch", "--follow", "--interval", "2s", "--profile", monitorProfile)
	monitor.Stderr = os.Stderr
	if err := monitor.Start(); err != nil {
		f.t.Fatal(err)
	}
	await := func(message string) {
		inbox.await(f.t, message)
		time.Sleep(5 * time.Second) // for the monitor to save its state and probe again
	}
	await("ping")
	failing.Store(workingSite, true)
	await("new SITE_DOWN")
	failing.Clear()
	await("resolved SITE_DOWN")
	failing.Store(downSite, true)
	await("new SITE_DOWN")
	if err := monitor.Process.Signal(os.Interrupt); err != nil || monitor.Wait() != nil {
		f.t.Fatalf("the monitor did not stop: %v, %v", err, monitor.ProcessState)
	}
	for _, args := range [][]string{{"--for", "10m"}, {workingSite, "--for", "2h"}, {"104", "--for", "2h"}} {
		f.onNodeNow(state, append([]string{"pause", "--profile", monitorProfile}, args...)...)
	}
	f.keep(state, monitorHistory)
}

// freezeTunnel keeps the baseline of a tunnel that has lost its connections.
func (f freezer) freezeTunnel() {
	state := f.t.TempDir()
	for _, stage := range stagesOf("tunnel-healthy", "tunnel-lost")(f.t) {
		f.node.become(stage)
		f.onNodeNow(state, "watch", "--profile", tunnelProfile)
	}
	f.keep(state, filepath.Dir(storedTunnelBaseline))
}

// freezeUnits keeps root's service without the page, and a user's service with it. Paths of this machine
// are replaced.
func (f freezer) freezeUnits() {
	home := newInstallation(f.t, monitorConfig).dir
	const user = 1000
	asUser := &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: user, HostID: os.Geteuid(), Size: 1}},
	}
	// A release takes the page's address from the installed unit.
	putFile(f.t, filepath.Join(home, ".config/systemd/user/pvelens-monitor-"+monitorProfile+".service"),
		"[Service]\nExecStart=pvelens serve --http "+unitAddress+" --watch 1h\n")
	for i, identity := range []*syscall.SysProcAttr{nil, asUser} {
		cmd := f.command([]string{"HOME=" + home, "PVELENS_HOME=" + home, "XDG_STATE_HOME=" + home, "SSL_CERT_FILE=", "PATH="}, "watch", "--install")
		cmd.SysProcAttr = identity
		script, err := cmd.Output()
		if err != nil {
			f.t.Fatal(err)
		}
		_, unit, _ := strings.Cut(string(script), "<<'END'\n")
		unit, _, _ = strings.Cut(unit, "END\n")
		f.write(storedUnits[i], strings.NewReplacer(home, unitHome, *freezeBinary, unitHome+"/bin/pvelens").Replace(unit))
	}
}

// keep copies a folder of another state directory into the frozen data.
func (f freezer) keep(state, folder string) {
	f.t.Helper()
	if err := os.RemoveAll(filepath.Join(f.dir, folder, namesFile)); err != nil { // every command writes this cache
		f.t.Fatal(err)
	}
	if err := os.CopyFS(filepath.Join(f.dir, folder), os.DirFS(filepath.Join(state, folder))); err != nil {
		f.t.Fatal(err)
	}
}

// alone runs a step whose servers must end with it.
func (f freezer) alone(step func(freezer)) {
	in := *f.installation
	if !f.t.Run("", func(t *testing.T) { in.t = t; step(freezer{&in, f.node, f.nodeHome}) }) {
		f.t.FailNow()
	}
}
