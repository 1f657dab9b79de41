package parse

import (
	"crypto/md5"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

func TestRealDpkgReportsDamagedFiles(t *testing.T) {
	requirePrograms(t, "/usr/bin/dpkg")
	var list, sums string
	for _, name := range []string{"usr/bin/pvesh", "usr/share/doc/README", "usr/share/intact.pm", "usr/share/patched.js"} {
		list += "/" + name + "\n"
		sums += fmt.Sprintf("%x  %s\n", md5.Sum([]byte("original")), name)
	}
	root := t.TempDir()
	for name, text := range map[string]string{
		"var/lib/dpkg/status":                   "Package: pve-manager\nStatus: install ok installed\nVersion: 9\nArchitecture: all\n",
		"var/lib/dpkg/info/pve-manager.list":    list,
		"var/lib/dpkg/info/pve-manager.md5sums": sums,
		"usr/share/intact.pm":                   "original",
		"usr/share/patched.js":                  "patched",
	} {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	argv := allowedArgv("package-files")
	verify := testbed.Command(t, "package-files", slices.Insert(argv, 1, "--root="+root))
	out, err := verify.Output()
	if verify.ProcessState.ExitCode() != 1 { // the other packages are not installed
		t.Fatalf("got %v, want exit status 1", err)
	}
	got, notes, err := PackageFiles(out)
	want := []DamagedFile{{Path: "/usr/bin/pvesh", Damage: FileMissing}, {Path: "/usr/share/patched.js", Damage: FileModified}}
	if err != nil || notes != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, %v from:\n%s", got, notes, err, out)
	}
}
