package judge

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var containerMountsSource = NewSource("lxc-mountinfo", parse.GuestMounts)

func init() {
	registerCheck(Check{ID: "nested-bind-mounts", Title: "Filesystems below bind mounts", Scope: ScopeGuest, Running: true}, checkNestedMounts, Rule{
		Code:     "CT_BIND_MOUNT_EMPTY",
		Severity: Warning,
		Path:     impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		Why: "A bind mount does not include the datasets, disks and shares that are mounted below its source. The guest " +
			"sees empty directories, and what it writes there is hidden on the node.",
		Detection: "The source of a bind mount holds nothing but other mounts, and the guest's mount table has none of them.",
		Remedy: &Remedy{
			Advice: "Add a bind mount for each of these filesystems and restart the guest. First move away any files that " +
				"the guest has written to their directories.",
		},
		Priority: priorityGuest,
		Keyed:    true,
	})
}

var containerSubvolume = regexp.MustCompile(`^(sub|base)vol-\d+-`)

// nestedMounts returns the mount points of data filesystems below a bind mount's source.
func nestedMounts(t *Target, b boundDirectory) []string {
	var nested []string
	for _, m := range MountsSource.Get(t) {
		holdsData := m.Type == "zfs" || m.Address != "" || strings.HasPrefix(m.Source, "/dev/")
		if holdsData && m.Target != b.source && model.Below(m.Target, b.source) && !containerSubvolume.MatchString(path.Base(m.Target)) {
			nested = show.AppendOnce(nested, m.Target)
		}
	}
	return nested
}

// holdsOnlyMountPoints reports whether a bind mount's source has no files of its own.
func holdsOnlyMountPoints(t *Target, b boundDirectory) bool {
	if b.mount.Target == "/" {
		return slices.Contains([]string{"/mnt", "/mnt/pve", "/media"}, b.source)
	}
	const emptyDataset = 1 << 20 // bytes
	return slices.ContainsFunc(FilesystemsSource.Get(t), func(fs parse.NodeFilesystem) bool {
		return fs.Target == b.mount.Target && model.ValueOr(fs.Used, emptyDataset) < emptyDataset
	})
}

func checkNestedMounts(t *Target) []*Finding {
	bound := boundDirectoriesOf(t)
	if len(bound) == 0 {
		t.NotApplicable("the guest has no bind mount")
		return nil
	}
	var out []*Finding
	for _, b := range bound {
		nested := nestedMounts(t, b)
		boundSeparately := slices.ContainsFunc(bound, func(o boundDirectory) bool { return model.BelowAny(o.source, nested) })
		if len(nested) == 0 || boundSeparately || !holdsOnlyMountPoints(t, b) {
			continue
		}
		if !lacksMountsBelow(t, b.target) {
			continue
		}
		summary := "the bind mount " + show.ID(b.target) + " is empty: it does not include " + show.Few(show.IDs(nested)) + ", mounted below its source"
		out = append(out, t.Judge.Find("CT_BIND_MOUNT_EMPTY", "", t.Subject, summary, fact("source", b.source)).keyed(b.target))
	}
	return out
}

// lacksMountsBelow reads the container's mount table. It has the nested mounts after rbind, or
// if the node mounted them after the container had started.
func lacksMountsBelow(t *Target, dir string) bool {
	args, ok := containerArguments(t)
	if !ok {
		return false
	}
	mounts := show.Only(containerMountsSource.Get(t, args...), func(m parse.GuestMount) bool { return model.Below(m.Target, dir) })
	return len(mounts) > 0 && !slices.ContainsFunc(mounts, func(m parse.GuestMount) bool { return m.Target != dir })
}
