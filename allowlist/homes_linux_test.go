package allowlist

import (
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

const plantedRoot = "/proc/1/root"

// watchedHomes is a tree with home directories below plantedRoot, in which the kernel reports each open.
type watchedHomes struct {
	dir     string
	inotify int
	watches map[int]string
}

func plantHomes(t *testing.T) watchedHomes {
	NeedGNU(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	inotify, err := syscall.InotifyInit1(syscall.IN_NONBLOCK | syscall.IN_CLOEXEC)
	check(err)
	t.Cleanup(func() { syscall.Close(inotify) })
	h := watchedHomes{t.TempDir(), inotify, map[int]string{}}

	files := map[string]string{
		"autosave.json": `{"host":["site.example"],"password":"SECRET"}`,
		"config.yml":    "token: SECRET\ningress:\n  - hostname: site.example\n    service: http://a:SECRET@b\n    originRequest:\n      httpHostHeader: site.example\n",
	}
	files["containers.json"] = `[{"metadata":"{\"image-name\":\"site.example/web\"}","flags":{"a":"SECRET"}}]`
	for name := range strings.FieldsSeq("compose.yaml .env .bash_history id_ed25519 cert.pem tunnel.json nginx.conf traefik.toml config.v2.json") {
		files[name] = "SECRET\n"
	}
	files["compose.yaml"] = "services:\n  web:\n    image: site.example/web\n    command: SECRET\n"
	directories := []string{"/home"}
	for _, home := range []string{"/root", "/home/user"} {
		for below := range strings.FieldsSeq(". .ssh .cloudflared .cloudflared/old .config .config/caddy config etc stack .local/share/containers/storage/overlay-containers") {
			directories = append(directories, path.Join(home, below))
		}
	}
	for _, dir := range directories {
		check(os.MkdirAll(h.dir+plantedRoot+dir, 0o700))
		for name, text := range files {
			check(os.WriteFile(path.Join(h.dir, plantedRoot, dir, name), []byte(text), 0o600))
		}
		watch, err := syscall.InotifyAddWatch(inotify, h.dir+plantedRoot+dir, syscall.IN_OPEN)
		check(err)
		h.watches[watch] = dir
	}
	return h
}

// opened returns which of /root and /home, and which files below them, were opened since the last call.
// The kernel queues an event before open returns.
func (h watchedHomes) opened(t *testing.T) (homes, files []string) {
	events := make([]byte, mib)
	n, err := syscall.Read(h.inotify, events)
	if err != nil && !errors.Is(err, syscall.EAGAIN) {
		t.Fatal(err)
	}
	seenHomes, seenFiles := map[string]bool{}, map[string]bool{}
	for events = events[:max(n, 0)]; len(events) > 0; {
		var event struct{ Watch, Mask, Cookie, Length uint32 }
		start, err := binary.Decode(events, binary.NativeEndian, &event)
		if err != nil {
			t.Fatal(err)
		}
		dir, end := h.watches[int(event.Watch)], start+int(event.Length)
		seenHomes["/"+strings.Split(dir, "/")[1]] = true
		if event.Mask&syscall.IN_ISDIR == 0 {
			seenFiles[dir+"/"+strings.TrimRight(string(events[start:end]), "\x00")] = true
		}
		events = events[end:]
	}
	return slices.Sorted(maps.Keys(seenHomes)), slices.Sorted(maps.Keys(seenFiles))
}

// run makes the paths and path patterns of a program relative to the planted tree, and runs it there.
func (h watchedHomes) run(t *testing.T, c call) string {
	words := fill(c.words, 0)
	for i, word := range c.words {
		switch {
		case i > 0 && c.words[i-1] == "-uid":
			words[i] = "-0" // as in an unprivileged container, no directory belongs to a user of the node
		case word == listedPaths: // it enters /root only if it is steered there
			words[i] = `\(\.\|\.` + plantedRoot + `\)\(/root\|` + FixedDataPaths + `\)`
		case i > 0 && c.words[i-1] == "-regex" && !c.has("-regextype"): // a basic expression, for BusyBox
			words[i] = `\(\.\|\.` + plantedRoot + `\)\(` + word + `\)`
		case i > 0 && c.words[i-1] == "-regex":
			words[i] = `\.(` + word + `)`
		case word == "ext4" && c.words[i-1] == "-fstype": // the planted tree counts as a disk, even on tmpfs
			ownType, err := exec.Command("find", h.dir, "-maxdepth", "0", "-printf", "%F").Output()
			if err != nil {
				t.Fatal(err)
			}
			words[i] = string(ownType)
		case word == dockerdSockets: // as if Docker ran
			words[i] = "."
		case word == "/proc/mounts":
			words[i] = "/proc/self/mounts" // so that no rule ends the search there
		case word == "/", word == "{mountpoint}":
			words[i] = "." + plantedRoot + "/"
		case slices.Contains(c.operands(PathArgument), word):
			words[i] = "." + words[i]
		}
	}
	if strings.HasSuffix(c.words[0], "/{tree}") {
		words = slices.Replace(words, 0, 1, "."+plantedRoot+"/home", "."+plantedRoot+"/root")
	}
	cmd := exec.CommandContext(t.Context(), c.program, words...)
	cmd.Dir, cmd.Env = h.dir, []string{GuestPath}
	var complaints strings.Builder
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(complaints.String()) {
		if !strings.Contains(line, "No such file") { // only the root directory is planted
			t.Errorf("%s: %s", c.program, line)
		}
	}
	return string(out)
}

var rootDirectory = regexp.MustCompile(`^(/proc/[^/]+/root)?(/|/\{tree\}|/\{top\}|\{mountpoint\})?$`)

// TestFilesOfForms covers the paths that a command spells out. This test runs each command that
// starts at a root directory instead, where only its patterns keep it out of the homes.
func TestOnlyListedCommandsEnterHomes(t *testing.T) {
	h, unseen := plantHomes(t), map[string]homeRead{}
	for _, r := range homeReads {
		for _, id := range r.commands {
			unseen[id] = r
		}
	}
	for _, f := range forms {
		_, own := partsOf(f) // each part of a bundle is a command of its own too
		c, err := innermost(own)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(c.operands(PathArgument), rootDirectory.MatchString) {
			continue
		}
		want := unseen[f.ID]
		delete(unseen, f.ID)
		out := h.run(t, c)
		if homes, files := h.opened(t); !slices.Equal(homes, want.enters) || !slices.Equal(files, want.opens) {
			t.Errorf("%s enters %q and opens %q, but homeReads lists %q and %q", f.ID, homes, files, want.enters, want.opens)
		}
		if strings.Contains(out, "SECRET") || strings.Contains(out, "site.example") != (want.opens != nil && !want.hasNoSite) {
			t.Errorf("%s must print no secret, and the site only if it opens files: %q", f.ID, out)
		}
	}
	for id := range unseen {
		t.Errorf("homeReads lists %s, which starts at no root directory", id)
	}
}
