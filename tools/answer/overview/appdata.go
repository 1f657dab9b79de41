package overview

import (
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mounted returns the disks and shares that the survey has found in the machine.
func (m *appMachine) mounted() []parse.SystemMount {
	return show.Each(m.Mounts, func(mount services.Mount) parse.SystemMount {
		return parse.SystemMount{Target: mount.Target, Type: mount.Type}
	})
}

// needsOwnTable reports whether the machine is an LXC guest whose verdicts depend on the devices of its mounts.
func (m *appMachine) needsOwnTable() bool {
	if m.Kind != services.LXC {
		return false
	}
	config := m.place.Guest.Config
	return len(m.Runtimes) > 0 || config != nil && len(model.UnconfiguredDisks(config.Current, m.mounted())) > 0
}

func (m *appMachine) findLaterInstallations(s *session.Session, natives []apps.Native) {
	if m.files.Backup == nil || m.files.Backup.Newest == nil || !m.Has(services.ProcessesPart) {
		return
	}
	for _, n := range natives {
		if len(n.Services) > 0 && appread.MayBeInstalledAfter(s, m.place, n.Services[0], *m.files.Backup.Newest) {
			m.installedLater = append(m.installedLater, n.Name)
		}
	}
}

// containerGroups returns the containers of each stack, and each other container alone.
func (m *appMachine) containerGroups() (groups [][]model.Container) {
	for _, item := range m.children[topology.ID(m.Subject)] {
		if item.Kind == topology.Stack {
			groups = append(groups, m.builder.containersOf(m.children[item.ID]))
		} else if m.builder.services[item.ID].Container != nil {
			groups = append(groups, m.builder.containersOf([]*topology.Item{item}))
		}
	}
	return groups
}

// ownData judges the whole guest for one of its services, or for the guest itself.
func (m *appMachine) ownData(name string) []judge.GuestData {
	all := m.files.OwnData(m.mounted())
	if slices.Contains(m.installedLater, name) {
		return show.Each(all, judge.GuestData.AsInstalledLater)
	}
	return all
}
