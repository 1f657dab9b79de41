package routes

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"pvelens/allowlist"
	"pvelens/tools/recording"
)

// sendWithBusyBox runs qemu-busybox-proxy-config with the real applets.
func (in installation) sendWithBusyBox(t *testing.T) []byte {
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		t.Skip(err)
	}
	applets := t.TempDir()
	for _, name := range []string{"grep", "stat"} {
		must(t, os.Symlink(busybox, filepath.Join(applets, name)))
	}
	argv := allowlist.ByID("qemu-busybox-proxy-config").Argv
	argv[slices.Index(argv, "/proc/{init}/root/")] = in.root() + "/"
	var stderr bytes.Buffer
	cmd := exec.Command(busybox, argv[slices.Index(argv, "find"):]...)
	cmd.Env, cmd.Stderr = []string{"PATH=" + applets}, &stderr
	out, err := cmd.Output()
	if cmd.ProcessState == nil || stderr.Len() > 0 {
		t.Fatalf("%v: %s", err, &stderr)
	}
	return bytes.ReplaceAll(out, []byte(in.dir), nil)
}

func TestBusyBoxReadsRoutesWithoutSecrets(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	must(t, err)
	differences, err := txtar.ParseFile("testdata/busybox.txt")
	must(t, err)
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".txtar")
		t.Run(name, func(t *testing.T) {
			in := installFile(t, file)
			for _, different := range differences.Files {
				if different.Name == name {
					in.want = string(different.Data)
				}
			}
			out := in.sendWithBusyBox(t)
			for line := range bytes.Lines(out) {
				if bytes.Contains(line, []byte("PLANTED")) {
					t.Errorf("it sends %q", line)
				}
			}
			table, err := in.tableOf(ParseFragments(out)[7])
			got := describe(table)
			if err != nil {
				got = err.Error() + "\n"
			}
			if diff := cmp.Diff(in.want, got); diff != "" {
				t.Error(diff)
			}

			filter := new(recording.Recording).Anonymiser("a key")
			anonymised := filter.Output("qemu-busybox-proxy-config", string(out))
			for _, name := range in.containers {
				anonymised = strings.ReplaceAll(anonymised, filter.Text(containerID(name)), containerID(name))
			}
			replayed, _ := in.tableOf(ParseFragments([]byte(anonymised))[7]) // an error leaves no route
			if len(replayed.Routes) != len(table.Routes) || strings.Contains(anonymised, ".test") {
				t.Errorf("a recording loses a route or keeps a name:\n%s", anonymised)
			}
		})
	}
}
