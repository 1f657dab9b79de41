package judge

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "disk-errors",
		Title:         "Disk and filesystem errors",
		Scope:         ScopeNode,
		Uses:          []Input{journalSource, deviceJournalSource, SensorsSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkDiskErrors, Rule{
		Code:     "DISK_IO_ERRORS",
		Severity: Warning,
		Path:     impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests},
		Priority: priorityStorage,
		Keyed:    true,
		Event:    true,
		Why: "The kernel could not read or write a disk. The disk, its cable or its power supply may be " +
			"failing.",
		Detection: "Reads I/O errors, NVMe controller resets, lost NVMe paths and repeated SATA errors from the journal. Information " +
			"only for one burst from an unplugged USB disk that is no longer mounted.",
		Notes: "For SATA errors, it says whether the link or the disk is at fault.",
		Remedy: &Remedy{
			Advice:   "Make sure that the disk's data is backed up, then check its cable, power and SMART data.",
			Commands: []Command{journalLatest("-t", "kernel", "-g", "{key}")},
		},
	}, Rule{
		Code:     "FS_ERRORS",
		Severity: Warning,
		Path:     impact.Path{At: impact.Node, Effect: impact.MayBreak, Scope: impact.Guests},
		Priority: priorityStorage,
		Keyed:    true,
		Event:    true,
		Why:      "The kernel found a filesystem damaged, so files may be unreadable or lost.",
		Detection: "Reads the ext4 error counters, which fsck resets, and ext4, XFS and Btrfs errors from the " +
			"journal. An LXC guest's volume is reported for that guest.",
		Remedy: &Remedy{
			Advice: "Back up what is readable, check the disk or thin pool below it, then unmount and repair the " +
				"filesystem.",
			Commands: []Command{journalLatest("-t", "kernel", "-g", "{key}")},
		},
	})
}

// A SATA link recovers from single errors, such as a disk that is slow to wake.
const ataErrorsPerDay = 5

const nvmeTimeoutsPerDay = 3

func checkDiskErrors(t *Target) []*Finding {
	var findings []*Finding
	for disk, failures := range journalEvents(t, allowlist.EventDiskError).byName() {
		findings = append(findings, ioErrorFinding(t, disk, failures))
	}
	for namespace, failures := range deviceEvents(t, allowlist.EventNVMeNoPath).byName() {
		// The namespace of a controller that was reset or removed fails too.
		f := failures.report(t, "DISK_IO_ERRORS", "", t.Subject, "disk "+show.ID(namespace)+" had no working controller")
		findings = append(findings, f.keyed(namespace).causedBy(diskIOCause(t.Subject, namespace)))
	}
	for controller, resets := range journalEvents(t, allowlist.EventNVMeReset, allowlist.EventNVMeTimeout).byName() {
		crash := uncleanBoots(t).last().Time
		// A busy SSD recovers from an occasional timeout.
		occasional := resets.of(allowlist.EventNVMeReset).count() == 0 && resets.episodes().busiestDay() < nvmeTimeoutsPerDay
		if occasional && !resets.between(crash-3600, crash-1) {
			continue
		}
		f := resets.report(t, "DISK_IO_ERRORS", "", t.Subject, "NVMe controller "+show.ID(controller)+" stopped responding")
		explainCrash(t, f, resets)
		findings = append(findings, f.keyed(controller).explains(diskIOCause(t.Subject, controller)).remedy(Remedy{
			Advice: "Update the SSD's firmware and check its cooling. If it recurs, turn off its power saving " +
				"with the kernel parameters nvme_core.default_ps_max_latency_us=0 and pcie_aspm=off.",
		}))
	}
	for port, failures := range journalEvents(t, allowlist.EventATAError).byName() {
		if failures.busiestDay() >= ataErrorsPerDay {
			f := failures.report(t, "DISK_IO_ERRORS", "", t.Subject, "commands on SATA port "+show.ID(port)+" failed")
			findings = append(findings, explainATAErrors(t, f.keyed(port), port))
		}
	}
	return append(worstPerKey(findings), filesystemErrors(t)...)
}

// explainATAErrors tells a bad connection from a bad disk.
func explainATAErrors(t *Target, f *Finding, port string) *Finding {
	switch journalEvents(t, allowlist.EventATAReason).byName()[port].last().ATAFault() {
	case parse.ATAChecksum:
		f.detail("Data was corrupted on the link (CRC errors).").advise("Replace the SATA cable, or try another port.")
	case parse.ATALinkLost:
		f.detail("The link dropped.").advise("Check the disk's power and data cables, and turn off SATA link power management.")
	case parse.ATAUnreadable:
		f.detail("The disk has unreadable sectors.").advise("Back up the disk's data and replace it.")
	}
	return f
}

func ioErrorFinding(t *Target, disk string, failures eventSeries) *Finding {
	severity := Warning
	if unplugged(t, disk, failures) {
		severity = Info
	}
	f := failures.report(t, "DISK_IO_ERRORS", severity, t.Subject, "disk "+show.ID(disk)+" returned an I/O error").keyed(disk)
	if followsUSBDisconnect(t, failures) {
		f.detail("The errors began when a USB device disconnected.").mayFollowFrom(usbCause(t))
	}
	if failures.last().Time < nodeBootTime(t) {
		f.detail("That was before the last boot, so the disk may have another name now.")
	}
	return f.causedBy(diskIOCause(t.Subject, disk))
}

// unplugged reports whether errors are one burst from a USB disk that nothing uses any more.
func unplugged(t *Target, device string, failures eventSeries) bool {
	if failures.span() > 2*time.Minute || !followsUSBDisconnect(t, failures) {
		return false
	}
	return !slices.ContainsFunc(MountsSource.Get(t), func(m parse.Mount) bool { return strings.HasPrefix(m.Source, "/dev/"+device) })
}

func filesystemErrors(t *Target) []*Finding {
	hardware := SensorsSource.Get(t)
	logged := journalEvents(t, allowlist.EventFSError, allowlist.EventFSShutdown).byName()
	var findings []*Finding
	for device, count := range hardware.Ext4Errors {
		if count == 0 || logged[device].of(allowlist.EventFSShutdown).count() > 0 {
			continue
		}
		delete(logged, device)
		summary := fmt.Sprintf("%s has recorded %s since its last fsck", filesystemLabel(t, device), show.Many(int(count), "error"))
		f := t.Judge.Find("FS_ERRORS", "", subjectOnNode(t, hardware.GuestOfDevice(device)), summary, measured("errors", &count, "errors")...)
		findings = append(findings, aboutFilesystem(t, f.countingErrors(count), device))
	}
	for device, failures := range logged {
		findings = append(findings, loggedFilesystemErrors(t, device, failures))
	}
	return findings
}

func loggedFilesystemErrors(t *Target, device string, failures eventSeries) *Finding {
	hardware := SensorsSource.Get(t)
	subject := t.Subject
	label := "the filesystem on " + show.ID(device) + " (as named before the last boot)"
	if failures.last().Time >= nodeBootTime(t) {
		subject = subjectOnNode(t, hardware.GuestOfDevice(device))
		label = filesystemLabel(t, device)
	}
	severity := Warning
	what := label + " reported an error"
	// vzdump mounts a temporary snapshot without replaying its journal.
	temporary := strings.HasPrefix(device, "dm-") && len(hardware.BlockBacking) > 0 && hardware.BlockBacking[device] == ""
	if temporary || unplugged(t, device, failures) {
		severity = Info
	}
	if shutdowns := failures.of(allowlist.EventFSShutdown); shutdowns.count() > 0 {
		failures = shutdowns
		what = label + " went read-only or shut down after an error"
	}
	return aboutFilesystem(t, failures.report(t, "FS_ERRORS", severity, subject, what), device)
}

// mountOfDevice returns where a kernel device is mounted on the node, or "".
func mountOfDevice(t *Target, device string) string {
	backing := SensorsSource.Get(t).BlockBacking[device]
	for _, m := range MountsSource.Get(t) {
		if m.Source == "/dev/"+device || m.Source == "/dev/mapper/"+backing {
			return m.Target
		}
	}
	return ""
}

// filesystemLabel names a filesystem by its mount point or volume, where known.
func filesystemLabel(t *Target, device string) string {
	if target := mountOfDevice(t, device); target != "" {
		return fmt.Sprintf("filesystem %s (%s)", show.ID(target), show.ID(device))
	}
	return "the filesystem on " + show.ID(path.Base(cmp.Or(SensorsSource.Get(t).BlockBacking[device], device)))
}

// aboutFilesystem keys a finding and joins it with the others about its disk and mount point.
func aboutFilesystem(t *Target, f *Finding, device string) *Finding {
	if target := mountOfDevice(t, device); target != "" {
		f.causedBy(nodeMountCause(t.Subject, target))
	}
	return f.keyed(device).causedBy(diskIOCause(t.Subject, device))
}
