package recording

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"golang.org/x/tools/txtar"

	"pvelens/allowlist"
)

func TestEachProcessKeepsItsMountTable(t *testing.T) {
	tableOf := func(pid string) allowlist.Command {
		c, err := allowlist.Check(allowlist.PVE, allowlist.ByID("lxc-mountinfo").Words(pid, "104")...)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	const ofGuest, ofService = "700 600 252:3 / /\n", "801 800 252:3 /srv/data//deleted /data\n"
	var r Recording
	r.Keep("pve1", tableOf("1104"), Answer{Stdout: []byte(ofGuest)})
	r.Keep("pve1", tableOf("3141592"), Answer{Stdout: []byte(ofService)})
	r.Keep("pve1", tableOf("1104"), Answer{Stdout: []byte(ofGuest)})

	files := fstest.MapFS{}
	text := r.Format("", time.Now(), nil, map[string]string{"pve1": "pve1"}, r.Anonymiser("key"))
	for _, f := range txtar.Parse(text).Files {
		if _, name, ok := strings.Cut(f.Name, "/"); ok {
			files[name] = &fstest.MapFile{Data: f.Data}
			if _, err := CommandOf(allowlist.PVE, strings.TrimSuffix(name, ".out")); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	for pid, want := range map[string]string{"1104": ofGuest, "3141592": ofService, "7": ofGuest} {
		if got, _ := Recorded(files, ".", nil).Answer(tableOf(pid)); string(got.Stdout) != want {
			t.Errorf("PID %s: got %q from\n%s", pid, got.Stdout, text)
		}
	}
}
