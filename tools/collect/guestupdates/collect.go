// Package guestupdates finds the pending updates of VMs and LXC containers without refreshing
// their package lists.
package guestupdates

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	// guestsPerNode limits how many copies of APT load a node at once.
	guestsPerNode = 3
	// aptMemory is the room that a container needs, so that APT cannot cause an OOM kill in it.
	// APT takes 53 MiB with the lists of Debian 12.
	aptMemory = 160 << 20
)

// errLowMemory is a limit in a list of guests, and a failure if there is no other guest to report.
var errLowMemory error = session.Errorf(show.Unsupported, "the guest has less than %s of free memory, so APT was not run", show.Size(new(int64(aptMemory))))

// otherOSTypes are the container types that do not use APT.
var otherOSTypes = []string{"alpine", "archlinux", "centos", "fedora", "gentoo", "nixos", "opensuse"}

// Rows inspects guests, and returns a row for each in their order. A guest that cannot be inspected
// by its nature only has a reason in its row; any other error also makes the result incomplete.
func Rows(s *session.Session, j judge.Judge, places []*inventory.Place, progress func()) []model.NodeUpdates {
	byNode := map[string][]int{}
	for i, p := range places {
		node := model.Subject(p.Cluster, "node", p.Node)
		byNode[node] = append(byNode[node], i)
	}
	rows := make([]model.NodeUpdates, len(places))
	concurrent.Parallel(slices.Collect(maps.Values(byNode)), func(_ int, indexes []int) {
		concurrent.Limited(guestsPerNode, indexes, func(_, i int) {
			p := places[i]
			name := cmp.Or(p.Name, show.Clean(p.Config.Current.Name)) // an offline node reports none
			row := model.NodeUpdates{Node: p.Node, Cluster: p.Cluster, VMID: p.VMID, Name: name, Type: p.Type, Reboot: model.Unknown}
			if err := inspect(s, j, p, &row); err != nil {
				row.Reason = show.Clean(session.AsError(err).Message)
				limit := session.CauseOf(err) == show.CauseNotInspectable || errors.Is(err, errLowMemory) && len(places) > 1
				if !limit {
					s.Miss(p.Node, err)
				}
			}
			rows[i] = row
			progress()
		})
	})
	return rows
}

// inspect fills in as much of the row as can be read.
func inspect(s *session.Session, j judge.Judge, p *inventory.Place, row *model.NodeUpdates) error {
	if p.Status == model.Stopped || p.Asleep() {
		return session.NotInspectable(p.Subject(), "it is "+p.Status)
	}
	e, err := p.In.At(p.Node)
	if err != nil {
		return err
	}
	row.OS = osName(s, e, p)
	if p.Type == "lxc" && slices.Contains(otherOSTypes, p.Config.Current.OSType) {
		row.OS = cmp.Or(row.OS, p.Config.Current.OSType)
		return session.NotInspectable(p.Subject(), "only guests with APT are supported")
	}
	state, err := guestos.ReadAptState(s, e, p)
	if err != nil {
		return err
	}
	setReboot(row, state)
	if len(state.Published) == 0 {
		setMissing(row, neverDownloaded)
		return nil
	}
	if lacksMemory(p.Guest) {
		return errLowMemory
	}
	packages, err := guestos.ReadAptPackages(s, e, p)
	if err != nil {
		return err
	}
	setUpdates(row, state, packages, s.Judged, j.UpdateListIsStale)
	return nil
}

// osName is empty if the release cannot be read. The commands that follow report why.
func osName(s *session.Session, e *session.Entry, p *inventory.Place) string {
	system, _ := guestos.ReadSystem(s, e, p)
	if system.OS.ID == "" {
		system.OS, _ = lxc.ReadLinkedOSRelease(s, e, p)
	}
	if support, known := model.SupportOf(system.OS); known {
		return support.Name
	}
	return show.Clean(show.Join(" ", system.OS.ID, system.OS.Version))
}

// lacksMemory applies only to containers: the usage that a node reports for a VM includes its cache.
func lacksMemory(g model.Guest) bool {
	if g.Type != "lxc" || g.MemoryTotalBytes == nil || g.MemoryUsedBytes == nil {
		return false
	}
	return *g.MemoryTotalBytes-*g.MemoryUsedBytes < aptMemory
}
