package allowlist

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func init() {
	maps.Copy(pathMeanings, map[string]string{
		dockerStartedPaths:     "systemd's or OpenRC's record that Docker has been started",
		openRCStatePaths:       pathMeanings[openRCStatePattern],
		surveyedDirectoryPaths: "a directory that leads to OpenRC's records or to the files of the next rule",
		processFilePaths:       "the `stat`, `cgroup`, `comm`, `fdinfo` or a table of TCP or UDP sockets of a process",
		unsearchedPaths:        "a large or busy tree such as `/etc/ssl/certs`, `node_modules`, `cache` or `logs`",
		searchedPaths:          "among the files of the rules below and the directories that can lead to them",
		landmarkPaths:          "`/`, `/etc/passwd`, or a Compose file in visible directories below " + composePlaces,
		changedFilePaths:       strings.Replace(pathMeanings[changedFilePattern], " or RPM", "", 1),
		proxyEntryPaths:        pathMeanings[configEntries],
		containerRecordPaths:   pathMeanings[containerFiles],
		caddyPaths:             caddyPlaces,
		nginxPaths:             nginxPlaces,
		traefikYAMLPaths:       strings.Replace(traefikPlaces, " or TOML", "", 1),
	})
	maps.Copy(filterMeanings, map[string]string{
		processFilesPattern: "the name, counters and cgroup of a process, the inode numbers of its open files, " +
			"listening sockets, and TCP connections with private addresses",
		containerFragments: "host names and aliases, the version label, and the routers, ports, entry points and " +
			"providers in Traefik's labels, arguments and variables",
		caddyFragments: "site names, ports, the start of paths, upstream addresses, kinds of handler, " +
			"and every bracket, colon, quote and escaped backslash",
		nginxFragments: "site names, ports, the start of paths, upstream addresses and the names of variables and " +
			"included files where they begin a line; elsewhere only fixed keywords and the characters `{}$;#@\"'\\`",
		traefikSections: "one of Traefik's sections",
		traefikFragments: "site names, ports, the start of paths, upstream addresses, the path of the file provider, " +
			"the names of sections, and one-word services and list items that are indented by 4 to 9 spaces",
	})
	maps.Copy(directiveMeanings, map[string]string{
		"stat %N": "path with any link target", "stat %Z": "change time", "stat %a": "mode",
		"stat %u": "owner's ID", "stat %U": "owner's name",
	})
	maps.Copy(conditionMeanings, map[string]string{
		"-type d": "it is a directory", "-not -ctime -7": "it did not change in the last 7 days",
	})
}

const busyBoxSurvey = "qemu-busybox-survey"

func TestBusyBoxSurveyAsksDockerOnlyIfItRuns(t *testing.T) {
	words := ByID(busyBoxSurvey).Argv
	guarded := slices.Concat(
		argv{"-regex", dockerStartedPaths, "-exec", "printf", `\0qemu-docker-ps\n`, ";", "-exec", "timeout", "2"},
		ByID("qemu-docker-ps").commands()[1], argv{";"},
	)
	start := slices.Index(words, "-regex")
	end := start + len(guarded)
	if !slices.Equal(words[start:end], guarded) || slices.Contains(words[end:], "docker") {
		t.Errorf("its only use of Docker must be qemu-docker-ps, at the record of its start: %q", words)
	}
}

func TestOnlyASilentGrepMayLeaveTheFoundPath(t *testing.T) {
	for line, accepted := range map[string]bool{
		"find /proc -exec grep -q x {}/../status ;":  true,
		"find /proc -exec grep -o x {}/../status +":  false,
		"find /proc -exec grep -q x {}/../environ ;": false,
	} {
		if _, err := unwrap(strings.Fields(line)); (err == nil) != accepted {
			t.Errorf("%s: got the error %v", line, err)
		}
	}
}
