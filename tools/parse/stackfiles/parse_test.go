package stackfiles

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"pvelens/tools/recording"
)

func describe(p Project) (text string) {
	for _, s := range p.Services.Value {
		text += fmt.Sprintf("%s %v %v %v %v; ", s.Name, s.Image, s.Ports, s.DefaultPorts, s.Addresses)
	}
	return text
}

// The comparison with Compose permits any fact to be unknown. These must not be.
func TestUsualFormsAreKnown(t *testing.T) {
	const none = "{[] true}"
	for name, c := range map[string]struct{ file, want string }{
		"a default": {
			"services:\n  a:\n    image: a:${TAG:-1}\n    ports:\n      - ${PORT:-8080}:80\n      - 53:53/udp\n",
			"a { false} {[53:53/udp] false} [8080:80/tcp] " + none + "; ",
		},
		"a merge without ports": {
			"x-all: &all\n  restart: always\nservices:\n  a:\n    <<: *all\n    image: a\n",
			"a {a true} " + none + " [] " + none + "; ",
		},
		"a wrapped health check, CRLF and a byte-order mark": {
			"\ufeffservices:\r\n    a:\r\n        build: .\r\n        healthcheck:\r\n            test: \"a\r\n              b\"\r\n        ports: [\"80:81\"]",
			"a { true} {[80:81/tcp] true} [] " + none + "; ",
		},
		"the long syntax": {
			"services:\n  a:\n    image: a\n    ports:\n    - target: 80\n      published: '81'\n    networks:\n      lan:\n        ipv4_address: 10.0.0.5\n",
			"a {a true} {[81:80/tcp] true} [] {[10.0.0.5] true}; ",
		},
		"another program's services": {"title: a\nservices:\n  a:\n    image: a\n", ""},
		"a very long file": {
			"services:\n  a:\n    environment:\n" + strings.Repeat("      - A=b c d\n", 15000) + "    image: a\n",
			"a {a true} " + none + " [] " + none + "; ",
		},
	} {
		path := filepath.Join(writeFiles(t, map[string]string{"a.yaml": c.file}), "a.yaml")
		if s, _ := filter(t, path); describe(s.Project(path)) != c.want {
			t.Errorf("%s: got %q, want %q", name, describe(s.Project(path)), c.want)
		}
	}
}

const oneFile = " / ext4 \nfile 1790000000 /opt/a.yml\n/opt/a.yml:services:\x00/opt/a.yml:  a:\x00/opt/a.yml:    image: a\x00"

func TestFailuresLeaveFactsUnknown(t *testing.T) {
	for _, c := range []struct {
		exit                int
		stderr              string
		isComplete, isKnown bool
	}{
		{1, "find: '/var/snap/docker/common/var-lib-docker/volumes': No such file or directory\n", true, true},
		{1, "find: '/root': Permission denied\n", false, true},
		{1, "grep: /opt/b.yml: Permission denied\n", true, true},
		{1, "grep: /opt/a.yml: exceeded PCRE's backtracking limit\n", true, false},
		{1, "find: 'grep' terminated by signal 9\n", true, false},
		{1, "find: 'stat': No such file or directory\n", false, true},
		{124, "", false, false},
	} {
		s := Request{}.Parse(c.exit, []byte(oneFile), []byte(c.stderr))
		if s.Lacks("/opt/c.yml") != c.isComplete || s.Project("/opt/a.yml").Services.IsKnown != c.isKnown {
			t.Errorf("%d, %q: got %+v", c.exit, c.stderr, s)
		}
	}
}

func TestAnonymisedOutputKeepsItsFacts(t *testing.T) {
	paths, _ := generateFiles(t, 50)
	search, printed := filter(t, paths...)
	anonymiser := new(recording.Recording).Anonymiser("a key")
	for _, path := range paths {
		printed = " / ext4 \nfile 1790000000 " + path + "\n" + printed
	}
	out := anonymiser.Output("lxc-compose-files", printed)
	for _, name := range []string{"mariadb", "shop"} {
		if !strings.Contains(printed, name) || strings.Contains(out, name) {
			t.Errorf("%s is not replaced", name)
		}
	}
	if address := "192.168.77.5"; anonymiser.Output("lxc-compose-files", "/a:ipv4_address: "+address+"\x00") != "/a:ipv4_address: "+anonymiser.Text(address)+"\x00" {
		t.Error("an address is not replaced as elsewhere")
	}
	shape := func(p Project) string {
		text := fmt.Sprint(p.Name.IsKnown, p.Services.IsKnown)
		for _, s := range p.Services.Value {
			text += fmt.Sprint(s.Image.IsKnown, s.Ports.IsKnown, s.Addresses.IsKnown, len(s.Addresses.Value), s.HasProfiles, s.UsesHostNetwork, s.MayHaveNoContainer)
			for _, port := range append(s.DefaultPorts, s.Ports.Value...) {
				text += fmt.Sprint(port.Published, port.PublishedEnd, port.Target, port.Protocol)
			}
		}
		return text
	}
	replayed := Request{}.Parse(0, []byte(out), nil)
	for _, path := range paths {
		if got, want := shape(replayed.Project(anonymiser.Text(path))), shape(search.Project(path)); got != want {
			t.Errorf("%s: got %s\nwant %s", path, got, want)
		}
	}
}

// listedObjects has the format of Docker 26.1.
const listedObjects = `{"volume":"wiki_data","driver":"local","path":"/srv/volumes/wiki_data/_data","project":"wiki","key":"data"}
volumes listed
{"image":"sha256:dd","name":"\u003cnone\u003e","tag":"\u003cnone\u003e","digest":"\u003cnone\u003e","created":"2026-01-31 07:15:00 +0000 UTC","all":true}
{"image":"sha256:bb","name":"\u003cnone\u003e","tag":"\u003cnone\u003e","digest":"\u003cnone\u003e","created":"2026-01-31 07:15:00 +0000 UTC","all":true}
{"image":"sha256:aa","name":"redis","tag":"7","digest":"sha256:cc","created":"2026-01-31 08:15:00 +0100 CET","all":true}
{"image":"sha256:aa","name":"redis","tag":"latest","digest":"sha256:cc","created":"2026-01-31 08:15:00 +0100 CET","all":true}
{"image":"sha256:bb","name":"\u003cnone\u003e","tag":"\u003cnone\u003e","digest":"\u003cnone\u003e","created":"2026-01-31 07:15:00 +0000 UTC"}
images listed
`

func TestObjects(t *testing.T) {
	created := time.Date(2026, 1, 31, 7, 15, 0, 0, time.UTC)
	want := Objects{
		Known([]Volume{{"wiki_data", "local", "wiki", "data", "/srv/volumes/wiki_data/_data"}}),
		Known([]Image{
			{ID: "sha256:dd", CreatedAt: created, IsIntermediate: true}, {ID: "sha256:bb", CreatedAt: created},
			{"sha256:aa", []string{"redis:7", "redis:latest"}, []string{"redis@sha256:cc"}, created, false},
		}),
	}
	if got := ParseObjects([]byte(listedObjects + oneFile)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
	for end := range len(listedObjects) {
		if got := ParseObjects([]byte(listedObjects[:end] + oneFile)); got.Images.IsKnown {
			t.Errorf("the first %d bytes give %+v", end, got)
		}
	}
}

func FuzzParseSearch(f *testing.F) {
	f.Add(oneFile + "/opt/a.yml:    ports:\x00/opt/a.yml:- 1-9:1-9\x00/opt/a.yml:-8}:80\x00/opt/a.yml:- target: 1\x00")
	f.Add(oneFile + "/opt/a.yml:   \x00/opt/a.yml:\x00")
	f.Fuzz(func(t *testing.T, out string) {
		s := Request{}.Parse(0, []byte(out), nil)
		for _, file := range s.Files {
			if s.Lacks(file.Path) {
				t.Errorf("%q is found and lacking", file.Path)
			}
			s.Project(file.Path, file.Path)
		}
	})
}
