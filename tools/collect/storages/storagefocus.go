package storages

import (
	"context"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A storageFocus is what a question is about. Without one, every storage is listed again and waited for.
type storageFocus struct {
	guest    *inventory.Place
	storages []string
	// IsService is set if the subject only runs in the machine, so that backups are beside the point.
	IsService bool
}

type storageFocusKey struct{}

// FocusedOn is [session.Session.Isolated] for a question about a guest, which may be nil, and about some storages.
// Other storages do not delay it: their listings can be reused, or skipped if they are slow.
func FocusedOn(s *session.Session, guest *inventory.Place, storages ...string) *session.Session {
	outer := FocusOf(s)
	return withFocus(s, &storageFocus{guest: guest, storages: storages, IsService: outer != nil && outer.IsService})
}

// ForService is [FocusedOn] for the question whether a service works, which no backup decides.
func ForService(s *session.Session) *session.Session {
	return withFocus(s, &storageFocus{IsService: true})
}

func withFocus(s *session.Session, focus *storageFocus) *session.Session {
	view := s.Isolated()
	view.Ctx = context.WithValue(s.Ctx, storageFocusKey{}, focus)
	return view
}

func FocusOf(s *session.Session) *storageFocus {
	focus, _ := s.Ctx.Value(storageFocusKey{}).(*storageFocus)
	return focus
}

// A storageRelevance is what a storage means to the subject of a question.
type storageRelevance int

const (
	unrelatedStorage storageRelevance = iota
	backupTarget                      // a job backs the guest up to it
	diskStorage                       // it holds a disk of the guest
	askedStorage
)

func relevanceOf(s *session.Session, c *inventory.Cluster, st parse.StorageConfig) storageRelevance {
	focus := FocusOf(s)
	if focus == nil || s.Via != nil { // a recording needs every output
		return askedStorage
	}
	guest := focus.guest
	switch {
	case slices.ContainsFunc(focus.storages, func(id string) bool { return strings.EqualFold(id, st.ID) }):
		return askedStorage
	case guest == nil:
		return unrelatedStorage
	case guest.Config == nil:
		return askedStorage
	case wantsDisks(s, st) && slices.ContainsFunc(guest.Config.Current.Disks, func(d parse.GuestDisk) bool { return d.Storage == st.ID && d.Kind != parse.DiskCDROM }):
		return diskStorage
	case focus.IsService:
		return unrelatedStorage
	}
	for _, job := range c.Cluster.BackupJobs {
		mayUsePool := job.Pool != "" && !c.Has(inventory.NeedPools)
		mayWriteHere := job.Storage == st.ID || job.Storage == "" && model.HoldsBackups(st)
		if mayWriteHere && (backsUp(job, guest) || mayUsePool) {
			return backupTarget
		}
	}
	return unrelatedStorage
}

func backsUp(job parse.BackupJob, guest *inventory.Place) bool {
	isSelected, _ := model.Chooses(job, guest.Guest)
	return isSelected && job.Enabled && job.Schedule != "" && (job.Node == "" || job.Node == guest.Node)
}

// archivesIn returns the archives that can bear on the answer: the guest's, or without one all.
func (f *storageFocus) archivesIn(content parse.StorageContent) []parse.Archive {
	return show.Only(content.Archives, func(a parse.Archive) bool { return f.guest == nil || model.ValueOr(a.VMID, 0) == f.guest.VMID })
}

// IsSettledBy reports whether the storages that were read decide the guest's backup verdict: it has
// jobs, and an archive on the target of each.
func (f *storageFocus) IsSettledBy(v *model.Backups) bool {
	if f.guest == nil {
		return false
	}
	jobs := show.Only(v.Jobs, func(job parse.BackupJob) bool { return backsUp(job, f.guest) })
	for _, job := range jobs {
		target, _ := v.Target(job, f.guest.Node)
		if !slices.ContainsFunc(v.Sources, func(src model.BackupSource) bool {
			return src.Storage == target && src.Whole() && len(f.archivesIn(*src.Content)) > 0
		}) {
			return false
		}
	}
	return len(jobs) > 0
}

// A listing names the contents of one storage on one node.
type listing struct {
	cluster *inventory.Cluster
	entry   *session.Entry
	node    string
	storage parse.StorageConfig
}

// readFocusedContent is readContent, except that it can reuse an earlier call's listing, or skip a slow storage.
// The error of a skipped storage is a limit.
func readFocusedContent(s *session.Session, l listing) (parse.StorageContent, error) {
	if relevance := relevanceOf(s, l.cluster, l.storage); relevance != askedStorage {
		if content, ok := reusableContent(s, l, relevance); ok {
			return content, nil
		}
		if relevance != diskStorage && !awaitListing(s, l, relevance) {
			return parse.StorageContent{}, session.Errorf(show.Timeout, "storage %s is slow to respond and was not listed", show.ID(l.storage.ID)).
				WithCause(show.CauseNotInspectable).
				WithHint("storage_health shows its state")
		}
	}
	return ReadContent(s, l.cluster, l.entry, l.node, l.storage)
}

// storagePatience is how long a question waits for an unrelated storage.
func storagePatience(s *session.Session) time.Duration { return s.Profile.Deadline / 4 }

// awaitListing brings a listing into the call's cache. It returns false if the call should go on without it.
func awaitListing(s *session.Session, l listing, relevance storageRelevance) bool {
	type key struct {
		memory    *storageMemory
		relevance storageRelevance
		withDisks bool
	}
	memory := l.memory()
	arrived, _ := session.Cached(s, key{memory, relevance, wantsDisks(s, l.storage)}, func() (bool, error) {
		pace, isBusy := memory.status()
		if pace == timedOut || pace == overdue && relevance == unrelatedStorage {
			return !isBusy && retryListing(s, l), nil
		}
		var limit <-chan time.Time
		if relevance == unrelatedStorage {
			limit = time.After(storagePatience(s))
		}
		select {
		case <-listInBackground(s, l):
			return true, nil
		case <-limit:
			memory.markOverdue()
			return false, nil
		}
	})
	return arrived
}

// retryListing tries a slow storage again, and reports whether it answered at once. It waits briefly,
// because a call that has been answered sends no further command.
func retryListing(s *session.Session, l listing) bool {
	const headStart = 100 * time.Millisecond
	select {
	case <-listInBackground(s, l):
		return true
	case <-time.After(headStart):
		return false
	}
}

// listInBackground starts a listing that may outlast the answer, for the benefit of later calls. The
// command's own time limit ends it.
func listInBackground(s *session.Session, l listing) <-chan struct{} {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(s.Ctx))
	callCtx, view := s.Ctx, s.Isolated()
	stop := context.AfterFunc(callCtx, func() {
		if !view.IsAnswered() {
			cancel(context.Cause(callCtx))
		}
	})
	view.Ctx = ctx
	memory, begun, done := l.memory(), time.Now(), make(chan struct{})
	memory.begin()
	go func() {
		defer close(done)
		defer cancel(nil)
		defer stop()
		err := concurrent.ErrCallOver
		defer func() {
			switch {
			case err == nil || time.Since(begun) < storagePatience(view):
				memory.end(responsive)
			case session.AsError(err).Code == show.Timeout:
				memory.end(timedOut)
			default:
				memory.end(overdue)
			}
		}()
		defer concurrent.LogPanic()
		_, err = ReadContent(view, l.cluster, l.entry, l.node, l.storage)
	}()
	return done
}
