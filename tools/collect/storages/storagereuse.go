package storages

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file decides whether a costly listing of a storage still holds. Cheap reads show most changes,
// but not a file that was renamed or a snapshot that a backup server dropped, so it also expires.

const (
	// unrelatedListingLifetime applies to a storage with nothing of the subject's. Others get followUpWithin.
	unrelatedListingLifetime = 10 * time.Minute
	// usageNoise is the change in used bytes that is put down to other files on the same filesystem.
	usageNoise = 64 << 20
)

// harmlessTasks change the contents of no storage.
var harmlessTasks = []string{"vncproxy", "vncshell", "spiceproxy", "spiceshell", "termproxy", "aptupdate", "srvreload", "srvrestart"}

// A keptListing is the contents of a storage, and the state of things just before they were read.
type keptListing struct {
	content    parse.StorageContent
	hasDisks   bool
	readAt     time.Time
	config     parse.StorageConfig
	sample     parse.RRDStorage
	configured []string // the volumes that guests refer to, if hasDisks
}

// sample is the zero value for an inactive storage.
func (l listing) sample() parse.RRDStorage {
	return model.ValueOr(l.cluster.State.RRD.Storages[parse.StorageOn{Node: l.node, Storage: l.storage.ID}], parse.RRDStorage{})
}

// stateBefore returns a keptListing without content, or nil if no later call could use it.
func stateBefore(s *session.Session, l listing) *keptListing {
	kept := &keptListing{hasDisks: wantsDisks(s, l.storage), readAt: time.Now(), config: l.storage, sample: l.sample()}
	if s.IsMonitor() || s.Reuse().IsFollowUp() || kept.sample.Time == nil || kept.sample.Used == nil {
		return nil
	}
	if kept.hasDisks {
		kept.configured = configuredNames(s, l)
	}
	return kept
}

func configuredNames(s *session.Session, l listing) []string {
	type key struct {
		cluster *inventory.Cluster
		storage string
	}
	names, _ := session.Cached(s, key{l.cluster, l.storage.ID}, func() ([]string, error) {
		return slices.Sorted(maps.Keys(configuredVolumes(s, l.cluster, l.storage.ID).byName)), nil
	})
	return names
}

// reusableContent returns an earlier call's listing if nothing suggests a change, and notes its age.
func reusableContent(s *session.Session, l listing, relevance storageRelevance) (_ parse.StorageContent, ok bool) {
	kept := l.memory().keptFor(s.Reuse().CallNumber())
	if kept == nil || s.IsMonitor() {
		return parse.StorageContent{}, false
	}
	own := FocusOf(s).archivesIn(kept.content)
	lifetime := session.FollowUpWithin
	if relevance == unrelatedStorage && len(own) == 0 {
		lifetime = unrelatedListingLifetime
	}
	quiet := s.Isolated() // a failed read only means that the storage is listed again
	switch {
	case time.Since(kept.readAt) >= lifetime,
		!reflect.DeepEqual(kept.config, l.storage),
		wantsDisks(s, l.storage) && (!kept.hasDisks || !slices.Equal(kept.configured, configuredNames(s, l))),
		hadTaskSince(quiet, l, *kept.sample.Time),
		model.HoldsBackups(l.storage) && hasUsageChanged(quiet, l, *kept.sample.Used, own),
		relevance == diskStorage && !seesVolumes(quiet, l, kept.content.Volumes):
		return parse.StorageContent{}, false
	}
	s.Reuse().NoteAge(kept.readAt)
	return kept.content, true
}

// hadTaskSince reports whether a task may have changed the storage since a time on its node's clock.
func hadTaskSince(s *session.Session, l listing, since int64) bool {
	nodes := []string{l.node}
	if l.storage.Shared {
		nodes = show.Only(l.cluster.Nodes(), func(node string) bool {
			return model.OnNode(l.storage, node) && !model.Offline(l.cluster.State, node)
		})
	}
	return slices.Contains(concurrent.Each(nodes, func(node string) bool {
		e, err := l.cluster.At(node)
		if err != nil {
			return true
		}
		log := inventory.ReadTasks(s, e)
		return !log.Ok || log.Lost || slices.ContainsFunc(log.Value.Tasks, func(t parse.Task) bool {
			return !slices.Contains(harmlessTasks, t.Type) && (t.Runs(l.cluster.Boot(node)) || model.ValueOr(t.End, 0) >= since)
		})
	}), true)
}

// hasUsageChanged reports whether an archive may have been added or removed without a task. own are the subject's.
func hasUsageChanged(s *session.Session, l listing, before int64, own []parse.Archive) bool {
	tolerance, used := int64(usageNoise), l.sample().Used
	for _, archive := range own {
		tolerance = min(tolerance, model.ValueOr(archive.Size, 0)/2)
	}
	if len(own) > 0 && l.storage.Type == "dir" {
		used = readCurrentUsage(s, l)
	}
	return used == nil || max(*used-before, before-*used) > tolerance
}

// readCurrentUsage measures a directory's filesystem, because pvestatd's sample can be ten seconds old. It
// returns that sample for a share, and nil if it cannot tell.
func readCurrentUsage(s *session.Session, l listing) *int64 {
	ctx := s.Ctx
	if !s.Whole { // nothing else needs df, which any filesystem can stall
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Second)
		defer cancel()
	}
	filesystems, err := session.HearWithin(ctx, s, l.entry, "node-df", parse.DF, nil)
	mount := model.MountOf(inventory.ReadMounts(s, l.cluster, l.node), l.storage.Path)
	if err != nil || mount == nil {
		return nil
	}
	if fs := model.Find(filesystems.Value, func(fs parse.NodeFilesystem) bool { return fs.Target == mount.Target }); fs != nil {
		return fs.Used
	}
	return l.sample().Used
}

// seesVolumes reports whether a listing without Perl shows exactly these volumes now.
func seesVolumes(s *session.Session, l listing, volumes []parse.Volume) bool {
	names := func(of []parse.Volume) []string {
		return slices.Sorted(slices.Values(show.Each(of, func(v parse.Volume) string { return v.Name })))
	}
	now, _ := readDirectContent(s, l.cluster, l.entry, l.node, l.storage, listDirectory(s, l.cluster, l.entry, l.node, l.storage))
	return len(volumes) > 0 && slices.Equal(names(now.Volumes), names(volumes))
}
