package parse

import (
	"errors"
	"regexp"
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

var pbsUpdateField = regexp.MustCompile(`^"(\w+)":"(.*)"$`)

// PBSUpdates reads the output of pbs-updates (Proxmox Backup Server 4.2). Package starts an update.
//
//	1795919461:42:/var/lib/proxmox-backup/pkg-state.json
//	pbs-no-subscription
//	"package_status":[
//	"Package":"openssl"
//	"Version":"3.5.9-1~deb13u2"
func PBSUpdates(out []byte) (PBSUpdateList, []Note, error) {
	var list PBSUpdateList
	for line := range lines(out) {
		switch stamp, field := stampLine.FindStringSubmatch(line), pbsUpdateField.FindStringSubmatch(line); {
		case stamp != nil:
			list.Stamps = append(list.Stamps, Stamp{Path: stamp[2], Modified: *parseInt(stamp[1])})
		case slices.Contains([]string{"pbs-enterprise", "pbs-no-subscription", "pbs-test"}, line):
			list.Fetched = append(list.Fetched, line)
		case line == `"package_status":[`:
			list.Updates = []Update{}
		case field != nil && field[1] == "Package":
			list.Updates = append(list.Updates, Update{Package: field[2]})
		case field != nil && len(list.Updates) > 0:
			last := &list.Updates[len(list.Updates)-1]
			setField(last, field[1], field[2])
			last.setSecurity()
		default:
			return PBSUpdateList{}, nil, errors.New("backup server updates: expected a file time, a repository or a package")
		}
	}
	if list.Stamps == nil || len(list.Stamps) > 1 && list.Updates == nil {
		return PBSUpdateList{}, nil, errors.New("backup server updates: the output is incomplete")
	}
	return list, nil, nil
}
