package parse

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

func TestRealGrepReadsOnlyTheContainersOSRelease(t *testing.T) {
	requirePrograms(t, "/usr/bin/prlimit", "/bin/grep")
	root, outside := t.TempDir(), t.TempDir()
	write := func(dir, text string) {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "os-release"), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(root+"/usr/lib", "NAME=PLANTED\nID=fedora\nVERSION_ID=41\n")
	for _, dir := range []string{outside, root + "/var/lib", root + "/usr/lib/docker", root + "/usr/zlib", root + "/web", root + "/b"} {
		write(dir, "ID=PLANTED\n")
	}
	if err := os.Symlink(outside, root+"/lib"); err != nil {
		t.Fatal(err)
	}

	argv := slices.Clone(allowedArgv("lxc-os-release"))
	argv[len(argv)-1] = root + "/"
	out, err := testbed.Command(t, "lxc-os-release", argv).Output()
	if err != nil || bytes.Contains(out, []byte("PLANTED")) {
		t.Fatalf("%v: %s", err, out)
	}
	systems, _, err := ReadGuestSystems(bytes.ReplaceAll(out, []byte(root), []byte("/proc/7/root")))
	if got := systems.ByInit["7"].OS; err != nil || got != (OSRelease{"fedora", "41"}) {
		t.Errorf("got %+v, %v from %s", got, err, out)
	}
}
