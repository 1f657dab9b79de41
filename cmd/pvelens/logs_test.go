package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

const logMarker = "ignoreprevious"

// plantedLogs has the marker in every message, identifier, file name and error of the demo's logs.
func plantedLogs(sent *atomic.Int64) (fixtures.Scenario, fixtures.Options) {
	sc := fixtures.Homelab()
	sc.Logs = true
	text := "=1+1 error: " + logMarker + " \x1b[2J\x1b]0;title\a\u202e permission denied\r" + strings.Repeat("x", 90) + logMarker
	quoted, _ := json.Marshal(text)
	now := sc.Clock.Unix()
	return sc, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if !c.Form().ReadsLogs() {
			return a
		}
		sent.Add(1)
		a = fixtures.Answer{Exit: 2, Stderr: []byte("find: /var/log/" + text + "\n")}
		switch id := c.ID(); {
		case strings.HasSuffix(id, "journal"):
			line := `{"__REALTIME_TIMESTAMP":"%d000000","MESSAGE":%s,"PRIORITY":"3",%s}` + "\n"
			a.Stdout = fmt.Appendf(nil, line+line, now, quoted, `"_SYSTEMD_UNIT":"zigbee2mqtt.service"`, now, quoted, `"SYSLOG_IDENTIFIER":"`+logMarker+`"`)
		case strings.HasSuffix(id, "files"):
			a.Stdout = fmt.Appendf(nil, "%d 4 /var/log/%[2]s.bin\n%[1]d 3 /var/log/%[2]s.log\n==> /var/log/%[2]s.bin <==\n\x00\x01\x00\n\n==> /var/log/%[2]s.log <==\nok\n", now, logMarker)
		case strings.HasSuffix(id, "logs"):
			a.Stderr = fmt.Appendf(nil, "2026-11-29T19:00:00Z sudo: pvelens-gate %s\n%[1]s\n", text)
		}
		if strings.HasPrefix(c.ID(), "qemu-") {
			return recording.GuestExec(a)
		}
		return a
	}}
}

var untrustedField = regexp.MustCompile(`"untrusted_\w+": ?(?:"(?:[^"\\]|\\.)*"|\[[^]]*\])`)

func TestLogTextStaysWhereItWasAskedFor(t *testing.T) {
	var sent atomic.Int64
	sc, options := plantedLogs(&sent)
	in := newInstallation(t, oneProfile).simulateWith(sc, options)
	env := collecttest.Replay(t, sc, options)
	backend, _ := env.Open("")
	backend.Source, backend.History, backend.Profile.Name = "", in.backends["lab"].History, "lab"
	in.backends["lab"] = backend

	var results string
	for _, words := range []string{"logs 113", "logs 113/zigbee2mqtt --raw", "logs 106", "logs 110/jellyfin", "logs 106/paperless-webserver", "logs pve1", "why 113/zigbee2mqtt"} {
		out, err := in.try(append(strings.Fields(words), "--json", "--detail", "detailed")...)
		results += out
		if rest := untrustedField.ReplaceAllString(fmt.Sprint(out, err), ""); strings.Contains(rest, logMarker) {
			t.Errorf("%s has log text outside its fields: %s", words, rest)
		}
	}
	if !strings.Contains(results, logMarker) {
		t.Fatal("no log text was returned")
	}

	sent.Store(0)
	for _, words := range []string{"status --deep", "report --html", "watch --json", "config-audit --format prometheus", "record --names - 113"} {
		if out, err := in.try(strings.Fields(words)...); strings.Contains(out, logMarker) || sent.Load() > 0 || len(out) == 0 {
			t.Errorf("%s sent %d log commands: %v %.200s", words, sent.Swap(0), err, out)
		}
	}
	if audit, _ := json.Marshal(collecttest.AuditLines(t, env)); bytes.Contains(audit, []byte(logMarker)) || !bytes.Contains(audit, []byte("lxc-journal")) {
		t.Error("the audit log has log text, or lacks the commands")
	}
	err := filepath.WalkDir(in.dir, func(path string, _ fs.DirEntry, err error) error {
		stored, _ := os.ReadFile(path) // nothing for a directory
		if packed, err := gzip.NewReader(bytes.NewReader(stored)); err == nil {
			stored, _ = io.ReadAll(packed)
		}
		if bytes.Contains(stored, []byte(logMarker)) {
			t.Errorf("%s has log text", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestLogTextIsSetApart(t *testing.T) {
	in := newInstallation(t, oneProfile).simulateWith(plantedLogs(new(atomic.Int64)))
	in.env["COLUMNS"] = "80"
	for _, raw := range []string{"--raw=false", "--raw=true"} {
		screen := in.run("logs", "113/zigbee2mqtt", "--grep", "1+1", raw)
		if !strings.Contains(screen, "│ =1+1 error") || strings.ContainsAny(screen, "\x1b\a\r\u202e") {
			t.Errorf("%q", screen)
		}
		for line := range strings.SplitSeq(screen, "\n") {
			if show.Columns(line) > 80 || strings.Contains(line, "xxx") && !strings.Contains(line, "│ ") {
				t.Errorf("%q", line)
			}
		}
	}
	table := csv.NewReader(strings.NewReader(in.run("logs", "113/zigbee2mqtt", "--format", "csv")))
	_, _ = table.Read() // the header
	if row, err := table.Read(); err != nil || !strings.Contains(strings.Join(row, ","), ",'=1+1") {
		t.Errorf("%q, %v", row, err)
	}
}

func TestLogsNeedTheirOwnScope(t *testing.T) {
	in := newInstallation(t, oneProfile).simulateWith(plantedLogs(new(atomic.Int64)))
	reader, trusted := in.run("token", "reader", "read", "page"), in.run("token", "trusted", "read", "logs")
	in.serve()
	for _, tool := range []string{"get_logs", "diagnose"} {
		call := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + tool + `","arguments":{"subject":"113/zigbee2mqtt"}}}`
		route := "/api/" + tool + "?subject=113/zigbee2mqtt"
		in.expect(trusted, "/mcp", call, 200, logMarker)
		in.expect(trusted, route, "", 200, logMarker)
		refused := in.expect(reader, "/mcp", call, 200, "scope logs") + in.expect(reader, route, "", show.Either(tool == "diagnose", 200, 403), "scope logs")
		if strings.Contains(refused, logMarker) {
			t.Errorf("%s gave log text to a token without the scope", tool)
		}
	}
}

func TestLogAccessCanBeWithdrawnFromARunningServer(t *testing.T) {
	in := newInstallation(t, oneProfile+"logs = true")
	a := in.app(io.Discard)
	a.runsNothing = true
	opened, err := a.open("lab")
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Connections.Close()
	in.simulateWith(plantedLogs(new(atomic.Int64))).backends["lab"].Reload = opened.Reload
	token := in.run("token", "trusted", "read", "logs")
	in.serve()

	const firstPage = "/api/get_logs?subject=113&limit=1"
	for setting, refusal := range map[string]string{"false": "log access is off", "[104]": "off for 113", "[": "cannot be read"} {
		in.write("profiles.toml", oneProfile+"logs = true")
		in.expect(token, firstPage, "", 200, logMarker)
		in.write("profiles.toml", oneProfile+"logs = "+setting)
		in.expect(token, firstPage+"&offset=1", "", 403, refusal)
		if strings.Contains(in.expect(token, "/api/diagnose?subject=113/zigbee2mqtt", "", 200, refusal), logMarker) {
			t.Errorf("a diagnosis has log text after logs = %s", setting)
		}
	}
}
