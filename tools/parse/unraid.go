package parse

import (
	"cmp"
	"strconv"
)

// The slots between these two hold data disks.
const (
	unraidParity       = 0
	unraidSecondParity = 29
)

// unraidArrays reads the keys and values that Unraid has in /proc/mdstat, and reports whether they
// were Unraid's. A server has one array, or none if it uses only pools.
//
//	mdState=STARTED
//	rdevStatus.1=DISK_DSBL
func unraidArrays(settings map[string]string) (_ []Array, ok bool) {
	a := Array{Name: "unraid", Unraid: true, Want: new(int64), Have: new(int64)}
	switch state := settings["mdState"]; state {
	case "":
		return nil, false
	case "STARTED":
		a.Active = true
	case "STOPPED", "NEW_ARRAY", "RECON_DISK", "DISABLE_DISK", "SWAP_DSBL",
		"ERROR:INVALID_EXPANSION", "ERROR:PARITY_NOT_BIGGEST", "ERROR:NEW_DISK_TOO_SMALL", "ERROR:NO_DATA_DISKS":
	case "ERROR:TOO_MANY_MISSING_DISKS":
		a.Fault = ArrayBroken
	default:
		a.Fault = state
	}
	isSyncing := positive(parseInt(settings["mdResync"])) != nil
	for slot := unraidParity; slot <= unraidSecondParity; slot++ {
		if status := settings["rdevStatus."+strconv.Itoa(slot)]; status != "" {
			a.addUnraidSlot(slot, status, isSyncing)
			ok = true
		}
	}
	if *a.Want == 0 && a.Fault == "" {
		return nil, ok
	}
	return []Array{a}, ok
}

func (a *Array) addUnraidSlot(slot int, status string, isSyncing bool) {
	parity := map[int]string{unraidParity: "parity", unraidSecondParity: "parity2"}[slot]
	if parity != "" && status == "DISK_NP_DSBL" { // parity is optional
		return
	}
	switch status {
	case "DISK_NP", "DISK_NEW": // an empty slot, or a disk that has yet to join
		return
	case "DISK_OK":
		*a.Have++
	case "DISK_INVALID", "DISK_DSBL_NEW", "DISK_WRONG": // a replacement
		a.Rebuilding = isSyncing
	case "DISK_DSBL", "DISK_NP_DSBL", "DISK_NP_MISSING":
		a.Failed = append(a.Failed, cmp.Or(parity, "disk"+strconv.Itoa(slot)))
	default:
		a.Fault = cmp.Or(a.Fault, status)
		return
	}
	*a.Want++
}
