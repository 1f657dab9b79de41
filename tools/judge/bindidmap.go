package judge

import (
	"fmt"
	"strings"

	"pvelens/tools/parse"
)

// overflowID is shown as the owner of a file whose real owner a mount's ID map does not cover.
const overflowID = 65534

// A mountIDMap is the idmap option of a mount point: "passthrough", or ranges such as
// "u:1000:1005:1;g:100:50:5" that give the IDs on disk of a container's users and groups.
type mountIDMap string

func mountIDMapOf(d parse.GuestDisk) mountIDMap {
	for _, o := range d.Options {
		if o.Key == "idmap" {
			return mountIDMap(o.Value)
		}
	}
	return ""
}

// ownerOnDisk returns the user and group that a process's files have on the mounted filesystem.
func (m mountIDMap) ownerOnDisk(ids containerIDs, p parse.AppProcess) (uid, gid int64, ok bool) {
	uid, userKnown := m.onDisk('u', ids.users, p.UID)
	gid, groupKnown := m.onDisk('g', ids.groups, p.Groups[0])
	return uid, gid, userKnown && groupKnown
}

func (m mountIDMap) onDisk(kind rune, container idMapping, onNode int64) (id int64, ok bool) {
	if m == "" {
		return onNode, true
	}
	inside, mapped := container.inside(onNode)
	if m == "passthrough" || !mapped {
		return inside, mapped
	}
	for entry := range strings.SplitSeq(string(m), ";") {
		var entryKind rune
		var first, firstOnDisk, count int64
		if _, err := fmt.Sscanf(entry, "%c:%d:%d:%d", &entryKind, &first, &firstOnDisk, &count); err != nil {
			return 0, false
		}
		if entryKind == kind && inside >= first && inside-first < count {
			return firstOnDisk + inside - first, true
		}
	}
	return onNode, true
}
