package main

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionNamesTheReleaseAndAnyOtherCommit(t *testing.T) {
	const commit = "0123456789abcdef0123456789abcdef01234567"
	_, newest, _ := strings.Cut(fileText(t, "../../CHANGELOG.md"), "\n## ")
	number := strings.Fields(newest)[0]
	for _, c := range []struct{ module, commit, modified, want string }{
		{"(devel)", "", "", number},
		{"v" + number, commit, "false", number},
		{"v0.0.0-20270103000000-0123456789ab", commit, "false", number + "+01234567"},
		{"v" + number + "+dirty", commit, "true", number + "+01234567.dirty"},
	} {
		got, gotCommit := versionOf(&debug.BuildInfo{
			Main:     debug.Module{Version: c.module},
			Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: c.commit}, {Key: "vcs.modified", Value: c.modified}},
		})
		if got != c.want || gotCommit != c.commit {
			t.Errorf("%+v: got %s of %q", c, got, gotCommit)
		}
	}
}
