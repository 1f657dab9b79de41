package judge

import (
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "GUEST_SHARE_NOT_MOUNTED",
		Severity: Warning,
		Path:     impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		During:   impact.Teardown,
		Why: "Applications see an empty directory instead of the share, and what they write there fills the guest's own " +
			"disk.",
		Detection: "The guest's fstab lists a network share, without noauto or an automount, that is not in its mount table; " +
			"or an LXC guest's bind mount predates the node's mount of the share.",
		Remedy: &Remedy{
			Advice:   "Check that the file server is up, mount the share, and restart the services that use it.",
			Commands: []Command{inGuest("mount", "{key}")},
		},
		Priority: priorityGuest,
		Keyed:    true,
	}, Rule{
		Code:     "GUEST_FS_READONLY",
		Severity: Critical,
		Path:     impact.Path{At: impact.Mounts, Effect: impact.Breaks, Produces: symptom.NoService | symptom.Dropped},
		During:   impact.Teardown,
		Why:      "The kernel makes a filesystem read-only after a disk error, and nothing in the guest can write to it.",
		Detection: "An LXC guest's volume or a filesystem in a VM's fstab is ext4 or XFS and is read-only, although it is configured " +
			"as writable.",
		Notes: "Linux 6.12 to 6.14 show no flag when ext4 stops writing. The error is then reported only from the kernel log.",
		Remedy: &Remedy{
			Advice: "Check that the guest's storage is healthy and has free space. Then shut the guest down and run a " +
				"filesystem check.",
			Commands: []Command{pvelens("disks", "{node}")},
		},
		Priority: priorityGuestDisk,
		Keyed:    true,
	}, Rule{
		Code:     "GUEST_OS_EOL",
		Severity: Warning,
		Why:      "The guest's distribution no longer publishes security updates for this release.",
		Detection: "The release of a guest is compared with its support period, including Debian LTS. A release that a paid " +
			"extension such as Ubuntu Pro still covers is information.",
		Notes: "The dates cover AlmaLinux, Alpine, Amazon Linux, CentOS, Debian, Devuan, Fedora, " +
			"Linux Mint, NixOS, openSUSE Leap, Oracle Linux, RHEL, Rocky Linux, SLES and " +
			"Ubuntu. An LXC guest of a Debian derivative is judged by its Debian base.",
		Remedy: &Remedy{
			Advice: "Back up the guest, then upgrade it to a supported release.",
		},
	})
}

// GuestSystem evaluates a running guest's mounts and OS release.
func (j Judge) GuestSystem(l model.GuestLook, system parse.GuestSystem, journal GuestJournal) []*Finding {
	return slices.Concat(j.unmountedShares(l, system, &unitLog{journal: journal}), j.readOnlyGuestFilesystems(l, system), []*Finding{j.guestOS(l, system.OS)})
}

func (j Judge) unmountedShares(l model.GuestLook, system parse.GuestSystem, log *unitLog) []*Finding {
	const mountTimeout = 120 // seconds; systemd gives up after 90
	if booting := model.ValueOr(l.Row.UptimeS, mountTimeout) < mountTimeout; booting {
		return nil
	}
	var out []*Finding
	for _, share := range system.Unmounted() {
		if share.OnDemand || !share.IsShare() {
			continue
		}
		summary := "the " + share.Type + " share at " + show.ID(share.Target) + " is not mounted"
		f := j.Find("GUEST_SHARE_NOT_MOUNTED", "", l.Row.Subject(), summary, fact("mount_point", share.Target)).keyed(share.Target)
		if l.Config.Current.Unprivileged && !strings.HasPrefix(share.Type, "fuse.") {
			f.detail("An unprivileged container cannot mount network shares.").
				remedy(Remedy{Advice: "Mount the share on the node and pass it to the guest as a bind mount, in place of its fstab entry."})
		} else if f != nil {
			explainGuestMount(f, share.Target, log)
		}
		out = append(out, f.explains(shareCause(l.Row.Subject())))
	}
	return out
}

// explainGuestMount adds the error with which the last attempt to mount a share failed.
func explainGuestMount(f *Finding, target string, log *unitLog) {
	failures := log.failuresOf(parse.MountUnit(target))
	if failures == nil {
		return
	}
	last := failures[len(failures)-1]
	f.Evidence = append(f.Evidence, fact("at", show.At(last.Time)))
	f.failingSince(last.Time)
	if logged, found := log.errorBehind(last); found {
		f.withLoggedError(logged)
	} else if last.Result == "timeout" {
		f.because("the file server did not answer in time")
	}
}

// StaleBindMounts finds bind mounts that were made before the node mounted the share behind
// them. The container then keeps the directory underneath.
func (j Judge) StaleBindMounts(l model.GuestLook, inside []parse.SystemMount, onNode []parse.Mount) []*Finding {
	var out []*Finding
	for _, d := range l.Config.Current.Disks {
		if d.Kind != parse.DiskBind {
			continue
		}
		var source parse.SystemMount
		for _, m := range onNode {
			if model.Below(path.Clean(d.Source), m.Target) && len(m.Target) >= len(source.Target) {
				source = parse.SystemMount{Target: m.Target, Type: m.Type}
			}
		}
		target := path.Join("/", d.MountPoint)
		mounts := show.Only(inside, func(m parse.SystemMount) bool { return m.Target == target })
		connected := slices.ContainsFunc(mounts, func(m parse.SystemMount) bool { return m.IsShare() || m.Type == "autofs" })
		if !source.IsShare() || len(mounts) == 0 || connected {
			continue
		}
		summary := show.ID(target) + " shows a local directory instead of the share at " + show.ID(source.Target)
		out = append(out, j.Find("GUEST_SHARE_NOT_MOUNTED", "", l.Row.Subject(), summary, fact("mount_point", target)).
			keyed(target).
			detail("The guest started before the node had mounted the share.").
			remedy(Remedy{
				Advice:       "Restart the guest to pick up the share.",
				Precondition: "Save any files written to that directory since the start; the share will hide them.",
				Commands:     []Command{guestTool("reboot")},
			}).
			unlessLocked(l))
	}
	return out
}

func (j Judge) readOnlyGuestFilesystems(l model.GuestLook, system parse.GuestSystem) []*Finding {
	var writable []string
	for _, d := range l.ContainerVolumes() {
		writable = append(writable, path.Join("/", d.MountPoint))
	}
	for _, m := range system.Fstab {
		if l.Row.Type == "qemu" && !m.ReadOnly && !m.OnDemand {
			writable = append(writable, m.Target)
		}
	}
	var out []*Finding
	for _, m := range system.Mounts {
		// Immutable systems keep a Btrfs or ZFS root read-only on purpose.
		conventional := strings.HasPrefix(m.Type, "ext") || m.Type == "xfs"
		if m.ReadOnly && conventional && slices.Contains(writable, m.Target) {
			f := j.Find("GUEST_FS_READONLY", "", l.Row.Subject(), show.ID(m.Target)+" has become read-only", fact("mount_point", m.Target))
			if l.Row.Type == "lxc" || m.Target == "/" {
				f.explains(noWritesCause(l.Row.Subject()))
			}
			out = append(out, f.keyed(m.Target).explains(readOnlyMountCause(l.Row.Subject(), m.Target)))
		}
	}
	return out
}

func (j Judge) guestOS(l model.GuestLook, os parse.OSRelease) *Finding {
	support, known := model.SupportOf(os)
	over := func(lastDay time.Time) bool { return !l.Now.Before(lastDay.AddDate(0, 0, 1)) }
	if !known || !over(support.End) {
		return nil
	}
	summary := support.Name + " reached its end of life in " + support.End.Format("January 2006")
	f := j.Find("GUEST_OS_EOL", "", l.Row.Subject(), summary, fact("release", support.Name))
	if !over(support.ExtendedEnd) {
		f.asInformation("It gets security updates only with " + support.Extension + ".")
	}
	return f
}
