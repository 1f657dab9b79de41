package allowlist

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func init() {
	const cronJob = "the boot time in `/proc/stat`, and the schedule of each job with "
	maps.Copy(filterMeanings, map[string]string{
		cpuCounterPattern: "the uptime and counters of CPU time",
		usagePattern:      "the memory usage and limits of a cgroup, and the cgroup, user IDs and resident memory of a process",
		accountPattern:    "the name and ID of each user, and whether `/var/spool` or its crontabs are mounted separately",
		userCronPattern:   cronJob + "the first word of its command, if that is a plain path",
		systemCronPattern: cronJob + "its user and the first word of its command, if that is a plain path",
	})
	maps.Copy(pathMeanings, map[string]string{
		systemCrontabs:      "`/etc/crontab` or in `/etc/cron.d`",
		userCrontabs:        "a crontab in `/etc/crontabs` or below `/var/spool/cron`",
		startedEntries:      "in a directory of cron's or OpenRC's scripts, runlevels or states, or is `/var/run/systemd/system`",
		unitFiles:           "a service or timer in `/etc/systemd/system` or `/usr/lib/systemd/system`",
		usageFiles:          "the `status` or `cgroup` of a process, or a cgroup's file of memory usage or of a limit",
		workloadDirectories: "on the way to one of those",
		mountPlaces: "within two levels of the root, `/etc`, `/app`, `/home`, `/var/lib`, `/var/log`, `/var/opt`, `/var/run`, `/var/www`, `/usr/src`, " +
			"`/usr/local/etc`, `/usr/share/nginx` or `/usr/share/caddy`, within three of `/opt`, `/srv`, `/docker` or `/stacks`, or a Docker volume",
		MountedFiles: "named like a configuration file, database, certificate, key or socket",
	})
	conditionMeanings["-type d"] = "it is a directory"
	conditionMeanings["-perm -100"] = "it is executable or a symlink"
	directiveMeanings["find %G"] = "group's ID"
}

func isWorkloadCommand(f Form) bool {
	return slices.ContainsFunc(workloadCommands, func(listed Form) bool { return listed.ID == f.ID })
}

func TestDockerSettingsAreFilteredAlikeOnEachRoute(t *testing.T) {
	request := func(f Form) argv { return f.Argv[slices.Index(f.Argv, "docker"):] }
	for _, f := range dockerSettingsCommands {
		if f.variantOf != "" && !slices.Equal(request(f), request(ByID(f.variantOf))) {
			t.Errorf("%s differs from %s", f.ID, f.variantOf)
		}
	}
}

func TestWorkloadVariantsSearchAlike(t *testing.T) {
	onlyOnHosts := regexp.MustCompile(`(/usr)?/bin/|--include=\S+ |--exclude-dir=lxc |-o -path /sys/fs/cgroup/lxc -prune `)
	search := func(f Form) string {
		_, expression, found := strings.Cut(strings.Join(f.Argv, " "), "find ")
		if !found {
			t.Fatalf("%s does not run find", f.ID)
		}
		return onlyOnHosts.ReplaceAllString(expression, "")
	}
	for _, f := range slices.Concat(workloadCommands, directoryCommands) {
		if f.variantOf != "" && search(f) != search(ByID(f.variantOf)) {
			t.Errorf("%s differs from %s", f.ID, f.variantOf)
		}
	}
}
