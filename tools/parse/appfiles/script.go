package appfiles

import (
	"regexp"
	"strings"

	"pvelens/tools/parse"
)

// An Installation is what the community scripts have left in a guest.
type Installation struct {
	// Script is the name of the one that /usr/bin/update runs, such as uptimekuma.
	Script string
	// Versions are by the name in a version file's name, in lower case. Libraries have such files too.
	Versions map[string]string
}

var (
	rootRecord    = regexp.MustCompile(`^/proc/(\d+)/root/+(.*)$`)
	scriptRecord  = regexp.MustCompile(`^usr/bin/update:(?:ct/([a-z0-9._-]+)\.sh|UPDATE_SCRIPT_NAME="([a-z0-9._-]+)")$`)
	versionRecord = regexp.MustCompile(`^(?:root/\.([\w.-]{1,60})|opt/([\w. -]{1,60})_version\.txt):v?(\d[\da-z.-]{2,40})$`)
)

// ParseInstallations reads the output of lxc-script-versions, by the PID of each guest's init process.
// Records end with NUL:
//
//	/proc/2417/root/root/.uptime-kuma:2.1.3
func ParseInstallations(out []byte) (map[string]Installation, []parse.Note, error) {
	all := map[string]Installation{}
	for record := range strings.SplitSeq(string(out), "\x00") {
		if m := rootRecord.FindStringSubmatch(record); m != nil {
			all[m[1]] = all[m[1]].with(m[2])
		}
	}
	return all, nil, nil
}

// with adds a record whose path is below the guest's root.
func (found Installation) with(record string) Installation {
	if found.Versions == nil {
		found.Versions = map[string]string{}
	}
	if m := scriptRecord.FindStringSubmatch(record); m != nil {
		found.Script = m[1] + m[2]
	} else if m := versionRecord.FindStringSubmatch(record); m != nil {
		// The scripts once wrote to /opt, and no longer update that file.
		if name, isCurrent := strings.ToLower(m[1]+m[2]), m[1] != ""; isCurrent || found.Versions[name] == "" {
			found.Versions[name] = m[3]
		}
	}
	return found
}
