package main

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures"
)

func TestAuditShowsProbes(t *testing.T) {
	const log = `{"event":"done","node":"guest/101","form":"probe-get","values":{"address":"10.20.0.101:443","name":"a.example.org","vmid":"101"},"exit":502,"ms":7}
{"event":"done","node":"node/pve1","form":"probe-handshake","values":{"address":"10.20.0.11:8006"},"exit":0,"ms":8}
{"event":"done","form":"probe-lookup","values":{"name":"b.example.org"},"ms":9}
`
	in := newInstallation(t, oneProfile)
	path := in.app(io.Discard).auditPath()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(log), 0o600)); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]string{
		"--guest=101": "a.example.org at 10.20.0.101:443 7 HTTP 502",
		"--node=pve1": "10.20.0.11:8006 8 ok",
		"--lines=1":   "b.example.org 9 failed",
	} {
		if got := in.run("audit", flag); !strings.Contains(strings.Join(strings.Fields(got), " "), want) || strings.Count(got, "probe-") != 1 {
			t.Errorf("%s: want %q in\n%s", flag, want, got)
		}
	}
}

func TestProbingCanBeWithdrawnFromARunningServer(t *testing.T) {
	const profile = oneProfile + "permitted_networks = [\"192.168.1.0/24\"]\nprobe = "
	in := newInstallation(t, profile+"true")
	a := in.app(io.Discard)
	a.runsNothing = true
	opened, err := a.open("lab")
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Connections.Close()
	sc := fixtures.HomelabOnline()
	sc.Probes = demoProbes
	in.simulateWith(sc, fixtures.Options{}).backends["lab"].Reload = opened.Reload
	token := in.run("token", "reader", "read")
	in.serve()
	for _, setting := range []string{"true", "false", "true", "["} {
		in.write("profiles.toml", profile+setting)
		if got := in.expect(token, "/api/list_services", "", 200, "items"); strings.Contains(got, "response_s") != (setting == "true") {
			t.Errorf("with probe = %s: %s", setting, got)
		}
	}
}
