package main

import (
	"os/exec"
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
