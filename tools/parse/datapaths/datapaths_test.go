package datapaths

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

var backup = time.Unix(500, 0)

var shortLine = regexp.MustCompile(`(?m)^(directory|regular file|symbolic link) (\S+) (\d+) (\d+) `)

// found parses lines of TYPE BORN MODIFIED DEVICE PATH, as the result of a search from the root.
func found(out, stderr string, asked ...string) Search {
	return Request{MountPoint: "/", Paths: asked}.Parse([]byte(shortLine.ReplaceAllString(out, "path 755 0 0 $4 $2 $3 $3 root $1 ")), []byte(stderr))
}

const listing = `directory 1 1 7 /
directory 1 1 7 /opt
directory 1 1 7 /opt/notes
regular file 1 1 7 /opt/notes/token
directory 1 1 8 /opt/disk
directory 1 1 7 /opt/locked
symbolic link 1 1 7 /opt/link
lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/link" -> "../opt/notes"
symbolic link 1 1 7 /opt/detour
lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/detour" -> "unknown/../notes"
symbolic link 1 1 7 /opt/unread
`

var asked = strings.Fields("/opt/gone /opt/notes/app.conf /opt/disk/a /opt/locked/a /opt/fuse /opt/unread/a")

func TestResolve(t *testing.T) {
	s := found(listing, `sudo: unable to resolve host apps: Name or service not known
find: '/var/lib/docker': No such file or directory
find: '/opt/locked': Permission denied
find: /opt/fuse: Transport endpoint is not connected
`, asked...)
	for name, want := range map[string]Presence{
		"/opt/notes":         Present,
		"/opt/link":          Present,
		"/opt/link/token":    Present,
		"/opt/link/app.conf": Missing,
		"/opt/gone/a b":      Missing,
		"/var/lib/docker":    Missing,
		"/opt/notes/unasked": Unsearched,
		"/opt/notes/a b":     Unsearched,
		"/opt/disk/a":        Unsearched,
		"/opt/locked/a":      Unsearched,
		"/opt/fuse":          Unsearched,
		"/opt/detour":        Unsearched,
		"/opt/unread":        Unsearched,
		"/opt/unread/a":      Unsearched,
	} {
		_, got := s.Resolve(name)
		if got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
}

func TestWhatProvesNoAbsence(t *testing.T) {
	for name, s := range map[string]Search{
		"no search":                  {},
		"an error without a path":    found(listing, "stat: write error\n", asked...),
		"a line that cannot be read": found(listing+"path 755 ? /opt/gone\n", "", asked...),
		"a recording of other paths": found(listing+"asked /opt\n", "", asked...),
	} {
		if s.Lacks("/opt/gone") {
			t.Errorf("%s makes a path missing", name)
		}
	}
	if !found(listing+"asked /opt/gone\n", "").Lacks("/opt/gone") {
		t.Error("a recording has lost that a path is missing")
	}
}

func TestExisted(t *testing.T) {
	const volume = "directory 900 100 7 /opt/volumes\ndirectory 900 100 7 /opt/volumes/v\n"
	for _, tc := range []struct {
		name, root, found, path string
		want                    bool
	}{
		{"in use since", "1", "directory 100 900 7 /opt/a", "/opt/a", true},
		{"copied with its times", "1", "directory 900 100 7 /opt/a", "/opt/a", false},
		{"restored with the guest", "900", "directory 900 100 7 /opt/a", "/opt/a", true},
		{"made after a restore", "900", "directory 950 950 7 /opt/a", "/opt/a", false},
		{"BusyBox", "W", "directory W 100 7 /opt/a", "/opt/a", true},
		{"a restored volume in use", "900", volume + "directory 900 950 7 /opt/volumes/v/_data", "/opt/volumes/v/_data", true},
		{"an old file", "1", "regular file 100 900 7 /opt/app.conf", "/opt/app.conf", true},
		{"a new file in an old directory", "1", "regular file 900 900 7 /opt/app.conf", "/opt/app.conf", false},
	} {
		s := found("directory "+tc.root+" 1 7 /\ndirectory "+tc.root+" 1 7 /opt\n"+tc.found, "")
		if s.Existed(tc.path, backup) != tc.want {
			t.Errorf("%s: want %v", tc.name, tc.want)
		}
	}
}

func TestIsUnitNewer(t *testing.T) {
	const (
		above   = "directory 1 1 7 /etc/systemd/system\ndirectory 1 1 7 /etc/systemd/system/multi-user.target.wants\n"
		file    = " 7 /etc/systemd/system/app.service\n"
		enabled = " 7 /etc/systemd/system/multi-user.target.wants/app.service\n"
	)
	for files, want := range map[string]bool{
		"": false,
		"regular file 900 900" + file + "regular file 900 900" + enabled: true,
		"regular file 900 900" + enabled:                                 true,
		"regular file 900 900" + file + "regular file 100 100" + enabled: false,
		"regular file 100 900" + file:                                    false,
	} {
		if found(above+files, "").IsUnitNewer("app.service", backup) != want {
			t.Errorf("want %v for:\n%s", want, files)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(listing, "opt/link/a")
	f.Fuzz(func(_ *testing.T, out, name string) {
		s := found(out, out, "/"+name)
		s.Existed("/"+name, backup)
		s.IsUnitNewer(name, backup)
	})
}
