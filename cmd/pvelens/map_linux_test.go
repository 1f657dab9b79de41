package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// No desktop runs here, so scripts replace xdg-open and xdg-mime.
func TestMapOpensWhereTheBrowserMayRead(t *testing.T) {
	for launcher, folder := range map[string]string{
		"firefox_firefox.desktop":   "snap/firefox/common/pvelens",
		"chromium_chromium.desktop": "", // which has never run
		"firefox.desktop":           "",
		"../firefox_x.desktop":      "",
	} {
		in := newInstallation(t, oneProfile)
		in.env["DISPLAY"] = ":0"
		t.Setenv("PATH", in.dir)
		if err := os.MkdirAll(filepath.Join(in.dir, "snap/firefox/common"), 0o755); err != nil {
			t.Fatal(err)
		}
		for name, line := range map[string]string{"xdg-open": `printf %s "$1" >"$0.log"`, "xdg-mime": "echo " + launcher} {
			if err := os.WriteFile(filepath.Join(in.dir, name), []byte("#!/bin/sh\n"+line+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		want, rest, _ := strings.Cut(in.run("map", "--profile", "demo"), "\n")
		if folder != "" {
			want = filepath.Join(in.dir, folder, "demo.html")
		}
		opened, _ := os.ReadFile(filepath.Join(in.dir, "xdg-open.log"))
		if info, err := os.Stat(want); string(opened) != want || err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: opened %q, want the private file %s: %v", launcher, opened, want, err)
		}
		if namesReport := strings.Contains(rest, "pvelens report homelab.html --profile demo"); namesReport != (folder == "") {
			t.Errorf("%s: printed %q", launcher, rest)
		}
	}
}
