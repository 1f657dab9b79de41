package parse

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

// A SystemdUnit is the state of one unit on a node.
type SystemdUnit struct {
	Name      string `key:"Id"`
	Load      string `key:"LoadState"`
	Active    string `key:"ActiveState"`
	Sub       string `key:"SubState"`
	FileState string `key:"UnitFileState"`
	Result    string `key:"Result"`
	Where     string `key:"Where"` // the mount point of a mount unit
	// StartedUS is when its process started, in microseconds after boot, or 0 if it never did.
	StartedUS *int64 `key:"ExecMainStartTimestampMonotonic"`
}

// Failed reports whether systemd gave up on the unit.
func (u SystemdUnit) Failed() bool { return u.Active == "failed" }

// Crashed reports whether the unit has failed or is waiting to be restarted.
func (u SystemdUnit) Crashed() bool { return u.Failed() || u.Sub == "auto-restart" }

// Running reports whether the unit is up, or is starting or stopping normally.
func (u SystemdUnit) Running() bool {
	return u.Name != "" && !u.Failed() && u.Active != "inactive" && u.Active != "maintenance" && u.Sub != "auto-restart"
}

// Installed reports whether the unit exists on the node.
func (u SystemdUnit) Installed() bool { return u.Name != "" && u.Load != "not-found" }

// Disabled reports whether an administrator turned the unit off.
func (u SystemdUnit) Disabled() bool { return u.Load == "masked" || u.FileState == "disabled" }

// Transient reports whether the unit was created at run time, as by systemd-run.
func (u SystemdUnit) Transient() bool { return u.FileState == "transient" }

// SystemdUnits are a node's failed units and its Proxmox and time services.
type SystemdUnits []SystemdUnit

// Service returns the unit NAME.service, or the zero unit.
func (units SystemdUnits) Service(name string) SystemdUnit {
	for _, u := range units {
		if u.Name == name+".service" {
			return u
		}
	}
	return SystemdUnit{}
}

// NodeUnits parses node-units, sorted by name. Blank lines separate the units,
// and the order of their properties is not fixed:
//
//	Result=exit-code
//	Id=pveproxy.service
//	ActiveState=failed
func NodeUnits(out []byte) (SystemdUnits, []Note, error) {
	var units SystemdUnits
	var notes []Note
	for block := range strings.SplitSeq(strings.TrimSpace(string(out)), "\n\n") {
		var unit SystemdUnit
		for line := range lines([]byte(block)) {
			key, value, _ := strings.Cut(line, "=")
			setField(&unit, key, value)
		}
		if unit.Name == "" || unit.Active == "" {
			return nil, nil, errors.New("systemctl show: expected Id and ActiveState for each unit")
		}
		unit.Sub = mergeRestartStates(unit.Sub)
		notes = append(notes, unitStateNotes(unit.Name, unit.Active, unitStates)...)
		if strings.HasSuffix(unit.Name, ".service") {
			notes = append(notes, unitStateNotes(unit.Name, unit.Sub, serviceStates)...)
		}
		units = append(units, unit)
	}
	sortRows(units, func(a, b SystemdUnit) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(units, func(a, b SystemdUnit) bool { return a.Name == b.Name }), notes, nil
}

// Exited reports whether the unit counts as active although its process has ended.
func (u SystemdUnit) Exited() bool { return u.Sub == "exited" }

var ptpUnit = regexp.MustCompile(`^(timemaster|phc2sys|ptp4l|ptpd)[.@]`)

// RunsPTP reports whether the unit is a running service of the Precision Time Protocol.
func (u SystemdUnit) RunsPTP() bool { return ptpUnit.MatchString(u.Name) && u.Running() && !u.Exited() }
