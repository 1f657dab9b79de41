package allowlist

import (
	"slices"
	"strings"
	"testing"
)

// partsOf returns the program of each heading of a bundle, and the bundle's words without the parts.
func partsOf(f Form) (parts map[string]argv, own argv) {
	parts = map[string]argv{}
	for words := f.Argv; len(words) > 0; {
		if len(words) < 4 || words[0] != "-path" || words[2] != "-printf" || !strings.HasPrefix(words[3], `\0`) {
			own, words = append(own, words[0]), words[1:]
			continue
		}
		if words[3] != lastHeading {
			program := words[5:slices.Index(words, ";")]
			if program[0] == "timeout" {
				program = program[3:]
			}
			parts[strings.TrimSuffix(words[3][2:], `\n`)] = program
		}
		words = words[slices.Index(words, "-false")+2:]
	}
	return parts, own
}

func TestBundlesRepeatListedCommands(t *testing.T) {
	searches := map[string]string{"qemu-checkup": "qemu-changed-files"}
	checked := 0
	unchained := slices.DeleteFunc(slices.Clone(forms), isDockerBundle)
	for _, f := range unchained {
		parts, own := partsOf(f)
		if id := searches[f.ID]; id != "" && !slices.Equal(own, ByID(id).Argv) {
			t.Errorf("the search of %s differs from %s", f.ID, id)
		}
		for id, program := range parts {
			listed := ByID(id)
			switch checked++; {
			case id == "qemu-filesystems": // the agent measures them without a program
				if program[0] != "df" || !slices.Contains(program, "--local") {
					t.Errorf("%s measures filesystems with %q", f.ID, program)
				}
			case listed.ID == "" || !readsNoMoreThan(program, listed.commands()[1]):
				t.Errorf("%s: its part differs from %s", f.ID, id)
			case listed.ReadsLogs() && !f.ReadsLogs():
				t.Errorf("%s runs %s without log access", f.ID, id)
			}
		}
	}
	all := 0
	for _, f := range unchained {
		if strings.HasSuffix(f.ID, "-kernel-tables") || isWorkloadCommand(f) || isComposeCommand(f) || slices.ContainsFunc(slices.Concat(podCommands, appCommands, dataPathCommands), func(p Form) bool { return p.ID == f.ID }) {
			continue // its programs replace no listed command, and BusyBox cannot print a heading
		}
		for i, word := range f.Argv {
			if word == ";" && f.Argv[i-1] != "{}" && !searchesTunnelJournal(f, i) && f.ID != busyBoxSurvey {
				all++
			}
		}
	}
	if checked == 0 || checked != all {
		t.Errorf("%d of %d programs that find runs once have a heading", checked, all)
	}
}

func isDockerBundle(f Form) bool {
	return slices.ContainsFunc(dockerBundleCommands, func(b Form) bool { return b.ID == f.ID })
}

func TestDockerBundlesRepeatListedCommands(t *testing.T) {
	choices := map[string]argv{
		"{system,network}": {"system", "network"}, "{info,ls}": {"info", "ls"}, "{container,network}": {"container"},
		dockerSettingsTemplate: {bundledSettingsTemplate},
	}
	for _, f := range dockerBundleCommands {
		heading, calls := "", 0
		for i, word := range f.Argv {
			if id, isHeading := strings.CutPrefix(word, `\0`); isHeading {
				heading = strings.TrimSuffix(id, `\n`)
			}
			if word != "docker" {
				continue
			}
			calls++
			part, listed := f.Argv[i:i+slices.Index(f.Argv[i:], ";")], ByID(heading)
			isSame := func(own, other string) bool { return own == other || slices.Contains(choices[other], own) }
			if listed.ID == "" || !slices.EqualFunc(part, listed.commands()[1], isSame) {
				t.Errorf("%s: its part differs from %q", f.ID, heading)
			}
		}
		if calls < 2 {
			t.Errorf("%s calls Docker %d times, so it saves nothing", f.ID, calls)
		}
	}

	// Without its two further parts, qemu-docker-survey is qemu-survey. No -o lies between them and the
	// test that Docker is active.
	words := ByID("qemu-docker-survey").Argv
	first, end := slices.Index(words, partSucceeded)+1, slices.Index(words, "-false")
	if slices.Contains(words[:end], "-o") || !slices.Equal(slices.Concat(words[:first], words[end:]), ByID("qemu-survey").Argv) {
		t.Error("qemu-docker-survey differs from qemu-survey in more than the parts that follow its list")
	}
}

// readsNoMoreThan reports whether a part is a listed program, possibly for fewer containers or lines,
// or for a user's daemon.
func readsNoMoreThan(part, listed argv) bool {
	if listed[0] == "timeout" { // the bundle has its own
		listed = listed[2:]
	}
	return slices.EqualFunc(part, listed, func(own, other string) bool {
		own = strings.NewReplacer(userSocket, "/var/run/docker.sock", bundledSettingsTemplate, dockerSettingsTemplate).Replace(own)
		return own == other || own == "{cid}" && other == "{container}" || own == "{lines}" && other == "1000"
	})
}

// searchesTunnelJournal reports whether the word at end closes a search of cloudflared's messages in a
// command for tunnels. Such a search replaces no listed command, and so has no heading.
func searchesTunnelJournal(f Form, end int) bool {
	isForTunnels := slices.ContainsFunc(tunnelCommands, func(listed Form) bool { return listed.ID == f.ID })
	return isForTunnels && f.Argv[end] == ";" && f.Argv[end-2] == "--identifier=cloudflared" && strings.HasPrefix(f.Argv[end-1], "--grep=^")
}
