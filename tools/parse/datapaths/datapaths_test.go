package datapaths

import (
	"testing"
	"time"
)

var backup = time.Unix(500, 0)

func TestResolve(t *testing.T) {
	s := Parse([]byte(`directory 1 1 7 /
directory 1 1 7 /opt
directory 1 1 7 /opt/my notes
directory 1 1 8 /opt/disk
directory 1 1 7 /usr
entry 1 1 7 /opt/link
lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/link" -> "my notes"
entry 1 1 7 /opt/unread.d
`))
	for name, want := range map[string]Presence{
		"/opt/my notes":       Present,
		"/opt/link":           Present,
		"/opt/link/app.conf":  Present,
		"/opt/link/gone":      Missing,
		"/opt/gone/app.conf":  Missing,
		"/opt/disk/app.conf":  Unsearched,
		"/opt/link/.hidden":   Unsearched,
		"/opt/unread.d":       Unsearched,
		"/usr/local/app.conf": Unsearched,
	} {
		_, got := s.Resolve(name)
		if got != want {
			t.Errorf("%s: got %d, want %d", name, got, want)
		}
	}
	_, got := Search{}.Resolve("/opt")
	if got != Unsearched {
		t.Errorf("without a search: got %d", got)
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
		{"a file in an old directory", "1", "directory 100 900 7 /opt/a", "/opt/a/app.conf", true},
		{"a file in a new directory", "1", "directory 900 900 7 /opt/a", "/opt/a/app.conf", false},
	} {
		s := Parse([]byte("directory " + tc.root + " 1 7 /\ndirectory " + tc.root + " 1 7 /opt\n" + tc.found))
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
	for found, want := range map[string]bool{
		"": false,
		"entry 900 900" + file + "entry 900 900" + enabled: true,
		"entry 900 900" + enabled:                          true,
		"entry 900 900" + file + "entry 100 100" + enabled: false,
		"entry 100 900" + file:                             false,
	} {
		if Parse([]byte(above+found)).IsUnitNewer("app.service", backup) != want {
			t.Errorf("want %v for:\n%s", want, found)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("directory 1 1 7 /\nentry 1 1 7 /a\nl 1 \"/a\" -> \"../a\"\n", "a/b.c")
	f.Fuzz(func(_ *testing.T, out, name string) {
		s := Parse([]byte(out))
		s.Existed("/"+name, backup)
		s.IsUnitNewer(name, backup)
	})
}
