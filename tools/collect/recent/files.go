package recent

import (
	"path"
	"regexp"
	"slices"
	"time"

	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// churn matches files that the system rewrites by itself, and the copies that tools leave behind.
var churn = regexp.MustCompile(`^/etc(/(resolv\.conf.*|mtab|ld\.so\.cache|adjtime|machine-id|mailcap|` +
	`blkid\.tab.*|aliases\.db|fake-hwclock\.data|motd|issue|(passwd|group|g?shadow|sub[ug]id)-|\.[^/]*|` +
	`(lvm/(archive|backup|cache)|zfs/zfs-list\.cache|apparmor\.d/libvirt)(/.*)?|zfs/zpool\.cache|` +
	`cups/subscriptions\.conf.*|udev/hwdb\.bin))?$` +
	`|(~|\.(sw[op]|bak|tmp|lock|pid|log|db|db-wal|db-shm|dpkg-[a-z]+|ucf-[a-z]+))$`)

// startFiles matches what Proxmox VE writes into a container just before it starts.
var startFiles = regexp.MustCompile(`^/etc/(hostname|hosts|inittab|timezone|securetty|network(/interfaces)?|` +
	`(systemd/(network|system-preset)|sysconfig/network-scripts|NetworkManager/system-connections)(/.*)?)$`)

// moment is the time within which changes count as one.
const moment = 2 * time.Second

func (h History) files(sub subjects, runs []packageRun) (leads []Lead) {
	projects := h.projectDirectories()
	children := map[string][]entry{}
	for _, f := range h.listing.entries {
		children[path.Dir(f.path)] = append(children[path.Dir(f.path)], f)
	}
	var kept []entry
	for _, f := range h.listing.entries {
		inProject := slices.ContainsFunc(projects, func(dir string) bool { return below(f.path, dir) })
		switch {
		case !inProject && !below(f.path, "/etc") && !sub.owns(f.path):
		case churn.MatchString(f.path), h.writtenAtBoot(f, sub):
		case changeOf(f) == Entries && slices.ContainsFunc(children[f.path], f.explainedBy):
		case !inProject && slices.ContainsFunc(runs, func(r packageRun) bool { return r.wrote(f, sub) }):
		default:
			f.hasNewerChild = slices.ContainsFunc(children[f.path], func(child entry) bool { return child.changed.Sub(f.changed) > moment })
			kept = append(kept, f)
		}
	}
	for len(kept) > 0 {
		n := 1
		for n < len(kept) && kept[n].changed.Sub(kept[n-1].changed) <= moment {
			n++
		}
		for _, related := range []bool{true, false} {
			files := show.Only(kept[:n], func(f entry) bool { return sub.owns(f.path) == related })
			leads = append(leads, burst(files, related)...)
		}
		kept = kept[n:]
	}
	return leads
}

// explainedBy reports whether a directory changed because child was created or renamed. A file that
// was renamed to a backup is no lead itself, so its directory has to be.
func (dir entry) explainedBy(child entry) bool {
	setAside := changeOf(child) == Attributes && churn.MatchString(child.path)
	return dir.changed.Sub(child.changed).Abs() <= moment && !setAside
}

// writtenAtBoot is false for a file of the service, which somebody may have edited just then.
func (h History) writtenAtBoot(f entry, sub subjects) bool {
	switch since := f.changed.Sub(h.host.BootedAt); {
	case h.host.BootedAt.IsZero():
		return false
	case since < 0:
		return since > -time.Minute && h.host.Kind == services.LXC && startFiles.MatchString(f.path)
	default:
		return since < time.Minute && !sub.owns(f.path)
	}
}

func changeOf(f entry) Change {
	switch {
	case f.changed.Sub(f.modified).Abs() > time.Second:
		return Attributes
	case f.mode.IsDir():
		return Entries
	}
	return Written
}

func (f entry) lead(related bool) Lead {
	l := Lead{
		Kind: File, At: f.changed, Related: related, MaybeAdded: f.hasNewerChild,
		Path: show.Clean(f.path), Change: changeOf(f), Owner: f.owner, Mode: f.mode,
	}
	if l.Change == Attributes && f.changed.Equal(f.directoryModified) {
		l.Change = Placed
	}
	return l
}

// Files returns the last change of each file and directory, including those that are no lead of
// their own. It leaves out what the system wrote by itself, and what was installed with it.
func (h History) Files(focus []services.Service) (files []Lead) {
	sub, installed := subjects(show.Each(focus, subjectOf)), h.installedAt()
	for _, f := range slices.Backward(h.listing.entries) {
		if f.path != "/" && f.changed.After(installed) && h.now.Sub(f.changed) <= Window && !churn.MatchString(f.path) {
			if isRoutine := changeOf(f) != Attributes && h.writtenAtBoot(f, sub); !isRoutine {
				files = append(files, f.lead(sub.owns(f.path)))
			}
		}
	}
	return files
}

// burst returns the leads for files that changed together. Many, as after chown -R or a restore,
// make one lead.
func burst(files []entry, related bool) []Lead {
	const mostFiles = 5
	if len(files) <= mostFiles {
		return show.Each(files, func(f entry) Lead {
			return f.lead(related)
		})
	}
	common := files[0].path
	for _, f := range files {
		for !below(f.path, common) {
			common = path.Dir(common)
		}
	}
	return []Lead{{
		Kind: File, At: files[len(files)-1].changed, Related: related,
		Path: show.Clean(common), Change: Many, Files: len(files),
	}}
}

func (h History) projectDirectories() (directories []string) {
	for _, s := range h.host.Services {
		if s.Container != nil && s.Container.WorkingDir != "" {
			directories = append(directories, s.Container.WorkingDir)
		}
	}
	slices.Sort(directories)
	return slices.Compact(directories)
}

// unsearched names the directories that the search did not reach: /etc, and that of the focused
// Compose project, or else of all.
func (h History) unsearched(focus []services.Service) (gaps []string) {
	if h.listing.entries == nil {
		return nil
	}
	directories := h.projectDirectories()
	if len(focus) > 0 {
		directories = show.Only(directories, func(dir string) bool {
			return slices.ContainsFunc(focus, func(s services.Service) bool { return subjectOf(s).directory == dir })
		})
	}
	missed := show.Only(append([]string{"/etc"}, directories...), func(dir string) bool {
		return dir != "" && !h.listing.reaches(dir)
	})
	for _, dir := range missed[:min(len(missed), 3)] {
		gaps = append(gaps, "the search for changed files did not reach "+pathText(show.Clean(dir)))
	}
	return gaps
}
