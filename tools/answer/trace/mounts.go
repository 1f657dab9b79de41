package trace

import (
	"slices"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/vm"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func (w *walk) checkMounts() {
	m := w.target.Machine
	w.checkReadOnlySources()
	isUsedShare := func(mount services.Mount) bool { return mount.Server.IsValid() && w.mayUseMount(mount.Target) }
	switch {
	case w.has(impact.Mounts, Broken, Suspect, Unknown), m.Kind == services.DockerHost:
	case slices.ContainsFunc(w.target.Services, mayHaveFailedToMount):
		w.addLimit(impact.Mounts, "the sources of a container's mounts are not checked")
	case w.unreadMounts && w.subject.Failing && w.subject.LastResolved.IsZero() && w.firstBreak() == nil:
		w.addLimit(impact.Mounts, "a mount whose source was deleted would not be seen")
	case m.Guest != nil && w.isFailing() && slices.ContainsFunc(m.Mounts, isUsedShare):
		w.addLimit(impact.Mounts, "its shares are mounted, but no file on them was read")
	case m.Guest == nil && w.covers("MOUNT_STALE", "STORAGE_INACTIVE"),
		m.Guest != nil && m.Has(services.ProcessesPart) && w.covers("GUEST_FS_FULL", "GUEST_FS_READONLY", "CT_BIND_MOUNT_DENIED"):
		w.addf(impact.Mounts, OK, "the mount checks found nothing")
	default:
		w.addf(impact.Mounts, Unknown, "not all mounts could be checked")
	}
}

func mayHaveFailedToMount(s services.Service) bool {
	return s.Container != nil && s.Container.StartError != "" && len(s.Container.Mounts) > 0
}

// checkReadOnlySources observes a read-only filesystem that a failing container mounts as writable.
func (w *walk) checkReadOnlySources() {
	if !w.isFailing() || w.has(impact.Mounts, Broken, Suspect) {
		return
	}
	for _, disk := range w.target.Machine.Mounts {
		writesThere := func(s services.Service) bool {
			return s.Container != nil && slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool {
				return !m.ReadOnly && model.Below(m.Source, disk.Target)
			})
		}
		if disk.ReadOnly && slices.ContainsFunc(w.target.Services, writesThere) {
			w.addf(impact.Mounts, Suspect, "%s is mounted read-only", show.ID(disk.Target))
		}
	}
}

// mayUseMount is false if the target has only containers, and none with anything from a mount point.
func (w *walk) mayUseMount(mountPoint string) bool {
	return slices.ContainsFunc(w.scope(), func(s services.Service) bool { return s.MayUse(mountPoint) })
}

// checkUnmountedSources observes the entries of a guest's fstab that are not mounted, and that no check reports:
// disks, and shares with noauto or an automount. Those are no fault unless something uses them.
func (w *walk) checkUnmountedSources() {
	system := w.world.systemOf(w.target.Machine)
	all := system.Mounts
	system.Mounts = slices.DeleteFunc(slices.Clone(all), func(m parse.SystemMount) bool { return m.Type == "autofs" })
	if slices.ContainsFunc(system.Unmounted(), func(m parse.SystemMount) bool { return w.mayUseMount(m.Target) }) {
		system.Links = w.world.symlinksOf(w.target.Machine)
	}
	withoutAutomount := parse.GuestSystem{Mounts: all, Fstab: system.Fstab, Links: system.Links}.Unmounted()
	for _, entry := range system.Unmounted() {
		isReported := slices.ContainsFunc(w.seen, func(o observation) bool { return o.finding != nil && o.finding.Key == entry.Target })
		if !isReported && w.mayUseMount(entry.Target) {
			w.addUnmounted(entry.Target, !slices.Contains(withoutAutomount, entry))
		}
	}
}

func (w *walk) addUnmounted(mountPoint string, hasAutomount bool) {
	name := show.ID(show.Clean(mountPoint))
	user := model.Find(w.scope(), func(s services.Service) bool {
		return s.Container != nil && slices.ContainsFunc(s.Container.Mounts, func(m parse.ContainerMount) bool { return model.Below(m.Source, mountPoint) })
	})
	if user == nil || hasAutomount && !w.isFailing() { // a container can hold a share that has expired outside it
		w.add(observation{stage: impact.Mounts, state: Unknown, limit: true, text: name + " is in fstab, but not mounted", part: name + " (not mounted)"})
		return
	}
	w.add(observation{
		stage: impact.Mounts, state: Suspect, produces: symptom.NoService | symptom.ClientError,
		clause: w.about(*user, "uses "+name+", which is in fstab but not mounted"),
		next:   "Mount " + name + ", and then restart " + locate.Label(*user) + ".",
	})
}

func (w *World) symlinksOf(guest *locate.Machine) parse.Symlinks {
	node, err := guest.Guest.In.At(guest.Node)
	if err != nil {
		return nil
	}
	return guestos.ReadSymlinks(w.Session, node, guest.Guest)
}

// systemOf returns what the checks have read of a guest's own files. They also report any failure.
func (w *World) systemOf(m *locate.Machine) (system parse.GuestSystem) {
	if m.Guest == nil {
		return system
	}
	switch node, err := m.Guest.In.At(m.Node); {
	case err != nil:
	case m.Kind == services.VM:
		system = vm.ReadOverview(w.Session.Isolated(), node, m.Guest).System
	default:
		system, _ = guestos.ReadSystem(w.Session.Isolated(), node, m.Guest)
	}
	return system
}
