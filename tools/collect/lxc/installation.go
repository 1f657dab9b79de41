package lxc

import (
	"slices"

	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadInstallation returns what the community scripts have left in a running container. One command reads all
// containers of its node that mount nothing on demand.
func ReadInstallation(s *session.Session, p machines.Machine) (appfiles.Installation, error) {
	pid, batch, err := FindInits(s, p.Entry, p.Guest.VMID)
	if err != nil {
		return appfiles.Installation{}, err
	}
	systems, _, err := readSystems(s, p.Entry, "lxc-mount-tables", p.Guest.VMID)
	if err != nil {
		return appfiles.Installation{}, err
	}
	batch = show.Only(batch, func(pid string) bool {
		automounts := systems.ByInit[pid].Automounts()
		return automounts != nil && len(automounts) == 0
	})
	if !slices.Contains(batch, pid) {
		batch = []string{pid} // the session then says why it cannot be read
	}
	all, err := batches.HearInBatch(s, p.Entry, "lxc-script-versions", appfiles.ParseInstallations, batch, pid, p.Guest.VMID)
	return all[pid], err
}
