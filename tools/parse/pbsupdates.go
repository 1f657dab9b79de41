package parse

import (
	"encoding/json"
	"errors"
	"slices"
)

// A PBSUpdateList is what a backup server knows about its updates.
type PBSUpdateList struct {
	// Updates is nil if the server has never listed them.
	Updates []Update
	Stamps  []Stamp
	// Fetched names the server's own repositories of which APT has an index.
	Fetched []string
}

// PBSUpdates reads the output of pbs-updates (Proxmox Backup Server 4.2):
//
//	1795919461:42:/var/lib/proxmox-backup/pkg-state.json
//	pbs-no-subscription
//	==> /var/lib/proxmox-backup/pkg-state.json <==
//	{"notified":null,"package_status":[]}
func PBSUpdates(out []byte) (list PBSUpdateList, notes []Note, err error) {
	var state struct {
		Packages json.RawMessage `json:"package_status"`
	}
	for line := range lines(out) {
		switch m := stampLine.FindStringSubmatch(line); {
		case m != nil:
			list.Stamps = append(list.Stamps, Stamp{Path: m[2], Modified: *parseInt(m[1])})
		case slices.Contains([]string{"pbs-enterprise", "pbs-no-subscription", "pbs-test"}, line):
			list.Fetched = append(list.Fetched, line)
		case line == "==> /var/lib/proxmox-backup/pkg-state.json <==":
		case json.Unmarshal([]byte(line), &state) != nil:
			return PBSUpdateList{}, nil, errors.New("backup server updates: expected a file time, a repository or JSON")
		}
	}
	if list.Stamps == nil || len(list.Stamps) > 1 && state.Packages == nil {
		return PBSUpdateList{}, nil, errors.New("backup server updates: the output is incomplete")
	}
	if state.Packages != nil {
		list.Updates, notes, err = updateRows("backup server updates", state.Packages)
	}
	return list, notes, err
}
