package parse

import (
	"bytes"
	"errors"
	"regexp"
	"strings"
)

// A GuestUnit is a systemd service in a guest that is running, has failed or is waiting to
// restart.
type GuestUnit struct {
	Name       string `key:"Id"`
	SubState   string `key:"SubState"`      // running, failed, auto-restart
	LoadState  string `key:"LoadState"`     // loaded, not-found, masked
	FileState  string `key:"UnitFileState"` // enabled, disabled, static, transient
	Type       string `key:"Type"`          // simple, forking, oneshot
	Result     string `key:"Result"`        // exit-code, oom-kill, timeout, success
	ExitStatus *int   `key:"ExecMainStatus"`
	Restarts   *int   `key:"NRestarts"`
}

// GuestUnits parses lxc-failed-units and qemu-failed-units: one block of systemctl show
// per unit, separated by blank lines. No output means that there is no such unit.
//
//	Result=exit-code
//	Id=nginx.service
//	SubState=failed
func GuestUnits(out []byte) ([]GuestUnit, []Note, error) {
	units := []GuestUnit{}
	if len(bytes.TrimSpace(out)) == 0 {
		return units, nil, nil
	}
	var notes []Note
	for block := range bytes.SplitSeq(bytes.TrimSpace(out), []byte("\n\n")) {
		var unit GuestUnit
		for line := range lines(block) {
			key, value, isProperty := strings.Cut(line, "=")
			if valid, _ := setField(&unit, key, value); !valid || !isProperty {
				return nil, nil, errors.New("systemctl show: expected PROPERTY=VALUE")
			}
		}
		if unit.Name == "" || unit.SubState == "" {
			return nil, nil, errors.New("systemctl show: expected Id and SubState for each unit")
		}
		unit.SubState = mergeRestartStates(unit.SubState)
		if notes == nil { // a guest must not be able to flood the result
			notes = unitStateNotes(unit.Name, unit.SubState, serviceStates)
		}
		units = append(units, unit)
	}
	return units, notes, nil
}

var noSystemd = regexp.MustCompile(`failed to exec "|not been booted with systemd`)

// WithoutSystemd reports whether systemctl failed because the guest has another init system.
func WithoutSystemd(exit int, stderr []byte) bool {
	return exit == 127 || exit != 0 && noSystemd.MatchString(failureText(stderr))
}

var vmBackupLog = regexp.MustCompile(`^/var/log/vzdump/qemu-(\d{1,9})\.log$`)

// AgentsUsedByBackups parses qemu-agent-log: the VMs whose last backup reached the guest
// agent. vzdump logs the freeze only after the agent has answered a ping.
//
//	/var/log/vzdump/qemu-102.log
func AgentsUsedByBackups(out []byte) ([]int, []Note, error) {
	return eachMatch("backup logs", "the path of a VM's log", out, vmBackupLog, func(m []string) int { return int(*parseInt(m[1])) })
}
