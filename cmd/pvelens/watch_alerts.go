package main

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"pvelens/tools/concurrent"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// An alerter is the one path of all alerts. The page may read the targets and announce its faults at any time.
type alerter struct {
	*app
	// follows is set for a running monitor, which leaves the heartbeat to Beat.
	follows    bool
	background *background
	introduced sync.Once
	// onChange is called before anyone is notified of an alert.
	onChange func()

	targetsMu sync.Mutex
	targets   []notify.Target
	outboxes  map[string]*outbox // by the target's ID
	announced announcements

	// hasScanned is set if the last scan was saved, and watches if it was also complete.
	hasScanned, watches bool
	// unsaved is what the targets were last told, while that cannot be stored.
	unsaved *history.Look
	// hasSpace is set while the file that would keep it is ready and empty.
	hasSpace bool
}

// Report notifies, and saves the scan.
func (al *alerter) Report(ctx context.Context, f *session.Fleet, look *history.Look) error {
	al.clearProgress()
	unreadable := al.readTargets(f) // checkSettings reports it
	folder := history.Folder(f.History)
	before := cmp.Or(al.unsaved, folder.Last())
	state := look.After(before)
	news := history.News(before, state, judge.Warning)
	if len(news) > 0 {
		al.onChange()
	}
	failures, unsaved := al.deliver(ctx, f, look, state, news)
	al.hasScanned, al.watches = false, false
	al.keepUnsaved(folder)
	if err := cmp.Or(unsaved, folder.Add(look)); err != nil {
		failures = append(failures, al.announce(ctx, f, cannotSave, session.Errorf(show.Config, "cannot save the scan history: %s", err)))
	} else if problem := look.Unsaved(); problem != nil {
		failures = append(failures, al.announce(ctx, f, cannotSave, (*session.Error)(problem)))
	} else {
		al.hasScanned, al.watches = true, look.Watches()
	}
	if al.follows {
		return joinFailures(append(failures, al.showNews(before, look, news)))
	}
	if len(failures) == 0 && al.watches {
		failures = append(failures, al.ping(ctx, f, cmp.Or(unreadable, al.profileMistake())))
	}
	if len(look.Clusters) == 0 && !look.Complete {
		al.code = exitFailed
	}
	return joinFailures(append(failures, al.showNews(before, look, news)))
}

// keepUnsaved lets the next monitor know what this one has sent, if it is killed while the disk is full.
func (al *alerter) keepUnsaved(folder history.Folder) {
	if al.follows && (al.unsaved != nil || !al.hasSpace) {
		al.hasSpace = folder.KeepUnsaved(al.unsaved) == nil && al.unsaved == nil
	}
}

// deliver returns the failed deliveries, and separately a failure to save state. A running monitor that
// cannot save what it has sent remembers that instead, so that a full disk hides no outage.
func (al *alerter) deliver(ctx context.Context, f *session.Fleet, look, state *history.Look, news []history.Piece) (undelivered []error, unsaved error) {
	outboxes := al.currentOutboxes()
	tell := func(t notify.Target, say func([]history.Piece) error) error {
		return history.Folder(f.History).Tell(t.ID(), look, judge.Warning, say)
	}
	if al.unsaved == nil {
		if unsaved = inheritStates(f, outboxes); unsaved == nil {
			undelivered, unsaved = deliver(ctx, f, outboxes, tell)
		}
		if unsaved == nil || !al.follows {
			return undelivered, unsaved
		}
	}
	unsaved = nil
	for _, o := range outboxes {
		if len(news) > 0 {
			o.hold(notify.Compose(news, f.Profile.Share))
		}
		unsaved = cmp.Or(unsaved, tell(o.target, func([]history.Piece) error { return nil }), f.Connections.Tells(f.Profile.Name, o.target.Kind))
	}
	al.unsaved = show.Either(unsaved != nil, state, nil)
	undelivered, _ = deliver(ctx, f, outboxes, onlyBacklog)
	return undelivered, unsaved
}

func onlyBacklog(notify.Target, func([]history.Piece) error) error { return nil }

func (al *alerter) currentOutboxes() []*outbox {
	if al.outboxes == nil {
		al.outboxes = map[string]*outbox{}
	}
	return show.Each(show.Only(al.currentTargets(), receivesAlerts), func(t notify.Target) *outbox {
		if al.outboxes[t.ID()] == nil {
			al.outboxes[t.ID()] = &outbox{target: t, background: al.background}
			al.outboxes[t.ID()].hasFailed.Store(true) // it may have missed alerts while its line could not be read
		}
		return al.outboxes[t.ID()]
	})
}

// Beat repeats the deliveries that have failed, and pings the heartbeat monitors if all is in order.
func (al *alerter) Beat(ctx context.Context, f *session.Fleet, fault error) {
	mistake := al.checkSettings(ctx, f)
	_ = al.background.start(ctx, al.resolveTargets) // it does not fail
	failed := show.Only(al.currentOutboxes(), func(o *outbox) bool { return o.hasFailed.Load() })
	if len(failed) > 0 {
		_ = inheritStates(f, al.currentOutboxes()) // the delivery then fails to save too
	}
	failures, unsaved := deliver(ctx, f, failed, show.Either(al.unsaved == nil, retell(f), onlyBacklog))
	if fault != nil {
		failures = append(failures, al.announce(ctx, f, faultOf(fault, badProfile), fault))
	} else if failures = append(failures, al.announceWorking(ctx, f)); al.watches {
		failures = append(failures, al.ping(ctx, f, mistake))
	}
	logFailure(ctx, joinFailures(append(failures, unsaved, mistake)))
}

// resolveTargets prepares for a failure of DNS.
func (al *alerter) resolveTargets(ctx context.Context) error {
	concurrent.Parallel(al.currentTargets(), func(_ int, t notify.Target) { t.Resolve(ctx) })
	return nil
}

// ping stays silent while an alert is undelivered, or if no target is left to hear of a mistake in the settings.
func (al *alerter) ping(ctx context.Context, f *session.Fleet, mistake error) error {
	outboxes := al.currentOutboxes()
	return al.background.start(ctx, func(ctx context.Context) error {
		if mistake != nil && len(outboxes) == 0 || slices.ContainsFunc(outboxes, (*outbox).lacksNews) {
			return nil
		}
		return joinFailures(concurrent.Each(show.Only(al.currentTargets(), isHeartbeat), func(t notify.Target) error { return send(ctx, f, t, notify.Message{}) }))
	})
}

// Fail announces a scan that has failed.
func (al *alerter) Fail(ctx context.Context, f *session.Fleet, err error) error {
	al.clearProgress()
	_ = al.readTargets(f) // the first error is the one to report
	al.hasScanned, al.watches = false, false
	return al.announce(ctx, f, faultOf(err, cannotScan), err)
}
