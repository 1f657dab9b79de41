package allowlist

import "testing"

func TestFileOperandStaysInItsDirectories(t *testing.T) {
	for file, want := range map[string]bool{
		"/etc/fstab":                      true,
		"/proc/{pid}/root/etc/fstab":      true,
		"/proc/self/mounts":               true,
		"/etc/../dev/sda":                 false,
		"/proc/1/root/dev/sda":            false,
		"/proc//1/./root/dev/sda":         false,
		"/proc/1/root/../dev/sda":         false,
		"/proc/1/task/1/root/dev/sda":     false,
		"/proc/1/root/proc/1/cwd/dev/sda": false,
		"/proc/self/fd/3":                 false,
	} {
		if _, err := (Form{Argv: argv{"/usr/bin/tail", "-v", file}}).Arguments(); (err == nil) != want {
			t.Errorf("%s: %v", file, err)
		}
	}
}
