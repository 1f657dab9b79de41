//go:build linux

package main

import (
	"os"
	"path/filepath"
	"testing"

	"pvelens/allowlist"
)

func TestTheGateStartsASearchOnlyAtADisk(t *testing.T) {
	root = t.TempDir() + "/"
	t.Cleanup(func() { root = "/" })
	const table = "a / overlay rw\nb /home ext4 rw\nc /mnt/nas nfs4 rw\nd /mnt/nas/disk xfs rw\ne /data autofs rw\ne /data ext4 rw\nf /srv/a ext4 rw\ng /srv fuse rw\n"
	if err := os.MkdirAll(filepath.Join(root, "proc/self"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(root, "proc/self/mounts"), []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	for start, want := range map[string]bool{"/": true, "/home": true, "/home/al": false, "/mnt/nas": false, "/mnt/nas/disk": false, "/data": false, "/srv/a": false} {
		c, err := allowlist.Check(allowlist.Docker, allowlist.ByID("host-busybox-compose-files").Words("2", start, "/", "/")...)
		if err != nil {
			t.Fatal(err)
		}
		if got := startsAtDisk(c, host{role: allowlist.Docker}); got != want {
			t.Errorf("%s: got %t", start, got)
		}
	}
}
