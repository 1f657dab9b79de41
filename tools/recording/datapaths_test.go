package recording

import (
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/parse/datapaths"
)

func TestARecordedSearchKeepsWhatWasAsked(t *testing.T) {
	const root = "path 755 0 0 7 1 1 1 root directory /\n"
	var r Recording
	r.Keep("nas", Command("host-data-paths", "/", allowlist.SteerTo([]string{"/tank"})), Answer{Stdout: []byte(root + "path 755 0 0 7 1 1 1 root directory /tank\n")})
	r.Keep("nas", Command("host-data-paths", "/", allowlist.SteerTo([]string{"/gone"})), Answer{Stdout: []byte(root)})
	kept := r.answers["nas"]["host-data-paths"]
	found := datapaths.Request{MountPoint: "/", Paths: []string{"/tank", "/gone", "/new"}}.Parse(kept.Stdout, kept.Stderr)
	for name, want := range map[string]datapaths.Presence{"/tank": datapaths.Present, "/gone": datapaths.Missing, "/new": datapaths.Unsearched} {
		if _, got := found.Resolve(name); got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
}
