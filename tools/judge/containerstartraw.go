package judge

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// ignoresCgroup2Since is the pve-container of the time of LXC 4.0.3, the first release that ignores
// lxc.cgroup2 keys on a node with cgroup v1.
const ignoresCgroup2Since = "3.2"

// customLXCLines relates a start that failed without a specific reason to the container's lxc.* lines.
func customLXCLines(t *Target, start parse.Task, causes []parse.TaskCause) *Finding {
	keys := customLXCKeys(t.Guest.Config.Current)
	if len(keys) == 0 || !parse.IsBareStartFailure(start.Status) {
		return nil
	}
	file := fmt.Sprintf("/etc/pve/lxc/%d.conf", t.Guest.Row.VMID)
	usesCgroup2 := slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(key, "lxc.cgroup2.") })
	if usesCgroup2 && (len(causes) == 0 || causes[0].Kind == allowlist.FailureCgroup) {
		version, _ := containerToolkitSource.Try(t)
		if version != "" && parse.CompareReleases(version, ignoresCgroup2Since) < 0 {
			return probablyBlocked(t, "its lxc.cgroup2 lines need cgroup v2, which Proxmox VE uses only from version 7").
				remedy(Remedy{Advice: "Change lxc.cgroup2.devices to lxc.cgroup.devices in " + file + " and remove other lxc.cgroup2 lines, or upgrade the node."})
		}
	}
	if len(causes) > 0 {
		return nil
	}
	return startLead(t, "its custom LXC settings may be related to the failed start: "+show.Few(show.IDs(keys)))
}

// customHook reports a hook of the container's own in the phase that failed. LXC does not log
// whether it was that hook or the one of Proxmox VE.
func customHook(t *Target, causes []parse.TaskCause) *Finding {
	key := parse.FailedHookKey(causes)
	if !slices.Contains(customLXCKeys(t.Guest.Config.Current), key) {
		return nil
	}
	return probablyBlocked(t, "its custom "+show.ID(key)+" command fails").
		advise("Correct or remove that line in /etc/pve/lxc/{vmid}.conf. A debug start shows the command's error.")
}

func customLXCKeys(settings parse.GuestSettings) []string {
	var keys []string
	for _, line := range settings.RawLXC.Lines {
		keys = show.AppendOnce(keys, line.Key)
	}
	for _, key := range settings.SetKeys {
		if strings.HasPrefix(key, "lxc.") {
			keys = show.AppendOnce(keys, key)
		}
	}
	return keys
}
