package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"pvelens/tools/desktop"
)

// openerOf returns the command that opens a file on the user's desktop, or nil without one.
func openerOf(system desktop.System, getenv func(string) string) []string {
	isLocal := getenv("SSH_CONNECTION") == ""
	switch system {
	case desktop.MacOS:
		if isLocal {
			return []string{"open"}
		}
	case desktop.Windows:
		if isLocal {
			return []string{"rundll32", "url.dll,FileProtocolHandler"}
		}
	default:
		if getenv("DISPLAY") != "" || getenv("WAYLAND_DISPLAY") != "" {
			return []string{"xdg-open"}
		}
	}
	return nil
}

// snapLauncher matches the name that snapd gives a snap's desktop file, such as firefox_firefox.desktop.
var snapLauncher = regexp.MustCompile(`^([a-z0-9-]+)_[\w.-]+\.desktop\s*$`)

// folderOfSnapBrowser returns the data folder of the program that opens HTML files, or "" unless that is a snap.
func folderOfSnapBrowser(home string) string {
	if _, err := os.Stat(filepath.Join(home, "snap")); err != nil || desktop.Current != desktop.Linux {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	query := exec.CommandContext(ctx, "xdg-mime", "query", "default", "text/html")
	query.WaitDelay = time.Second
	launcher, _ := query.Output() // without an answer, it is not known to be a snap
	match := snapLauncher.FindSubmatch(launcher)
	if match == nil {
		return ""
	}
	folder := filepath.Join(home, "snap", string(match[1]), "common")
	if _, err := os.Stat(folder); err != nil {
		return ""
	}
	return folder
}

// openWith waits only for an early failure, because xdg-open may run as long as the browser.
func openWith(opener []string, path string) error {
	cmd := exec.Command(opener[0], append(opener[1:], path)...)
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	select {
	case err := <-ended:
		return err
	case <-time.After(2 * time.Second):
		return nil
	}
}
