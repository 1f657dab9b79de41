package main

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"pvelens/tools/concurrent"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A fault is a way in which pvelens itself fails. Its words are fixed, because errors name files and hosts.
// Only the line and the key of a mistake in the profile are added.
type fault struct {
	id, title, text string
	// stopsAlerts makes the message a failure, which is repeated daily.
	stopsAlerts bool
}

// A repair is the end of some faults. Those who have heard of any of them get one message.
type repair struct {
	title, text string
	ends        []fault
}

func stoppingFault(id, text string) fault {
	return fault{id, "Monitoring is not working", text, true}
}

const seeTheError = " Alerts may be missed. Run pvelens watch to see the error."

var (
	cannotSave = stoppingFault("state", "pvelens cannot save its state. Check the free space and permissions of its state directory."+seeTheError)
	cannotScan = stoppingFault("scan", "The scan failed."+seeTheError)
	badProfile = stoppingFault("profile", "No site is probed while it cannot be read."+seeTheError)
	badCommand = stoppingFault("command", "pvelens cannot start, because its command line has an error. See the log of its service or cron job.")

	badEntry  = fault{id: "entry", title: "Part of the profile is left out", text: "Monitoring goes on without that entry. Run pvelens doctor to see it."}
	badTarget = fault{id: "target", title: "A notification target cannot be read", text: "Alerts still arrive here. Run pvelens watch --test to see the error."}
	badPage   = fault{id: "page", title: "The page is not working", text: "Alerts go on. Check the page's token, port and certificate; the monitor's log has the error."}
)

var (
	monitorRepaired = repair{"Monitoring works again", "The error is gone, and alerts are sent as usual.", []fault{cannotSave, cannotScan, badProfile, badCommand}}
	entryRepaired   = repair{"The whole profile is in use again", "Its error is corrected, and nothing is left out.", []fault{badEntry}}
	targetRepaired  = repair{"All notification targets can be read again", "Alerts are sent to each of them.", []fault{badTarget}}
	pageRepaired    = repair{"The page works again", "Its error is gone.", []fault{badPage}}
)

// repeatFailureAfter is how often pvelens says that it does not work.
const repeatFailureAfter = 24 * time.Hour

func faultOf(err error, otherwise fault) fault {
	if session.CauseOf(err) == show.CauseStateUnsaved {
		return cannotSave
	}
	return otherwise
}

// announcements remembers which target has heard of which fault. Each is also an empty file, which
// outlasts a restart and fits on a full disk.
type announcements struct {
	mu     sync.Mutex
	dir    string // "" if the profile has no name
	toldAt map[string]time.Time
}

func (f fault) markerPrefix() string { return "announced-" + f.id + "-" }

func (an *announcements) keepIn(dir string) {
	an.mu.Lock()
	defer an.mu.Unlock()
	an.dir = dir
}

// claim reports whether the caller has to tell a target. It must then call finish.
func (an *announcements) claim(f fault, t notify.Target) bool {
	an.mu.Lock()
	defer an.mu.Unlock()
	isKnown := func(f fault) bool {
		at := an.toldAt[f.markerPrefix()+t.ID()]
		if info, err := fs.Stat(os.DirFS(an.dir), f.markerPrefix()+t.ID()); err == nil && info.ModTime().After(at) {
			at = info.ModTime()
		}
		return !at.IsZero() && (!f.stopsAlerts || time.Since(at).Abs() < repeatFailureAfter)
	}
	if isKnown(f) || f == cannotScan && isKnown(cannotSave) { // a full disk causes both
		return false
	}
	if an.toldAt == nil {
		an.toldAt = map[string]time.Time{}
	}
	an.toldAt[f.markerPrefix()+t.ID()] = time.Now()
	return true
}

func (an *announcements) finish(f fault, t notify.Target, wasTold bool) {
	an.mu.Lock()
	defer an.mu.Unlock()
	if marker := f.markerPrefix() + t.ID(); !wasTold {
		delete(an.toldAt, marker)
	} else if !an.toldAt[marker].IsZero() { // unless it was repaired meanwhile
		writeNote(an.dir, marker, "")
	}
}

// forget makes the next occurrence of a fault news to a target, and reports whether that had heard of it.
func (an *announcements) forget(f fault, t notify.Target) bool {
	an.mu.Lock()
	defer an.mu.Unlock()
	marker := f.markerPrefix() + t.ID()
	_, wasTold := an.toldAt[marker]
	delete(an.toldAt, marker)
	wasMarked := an.dir != "" && os.Remove(filepath.Join(an.dir, marker)) == nil // after a failure, the next call tries again
	return wasTold || wasMarked
}

// announce tells each target of a fault once, and returns err with any delivery failures. f is nil if
// the profile could not be opened.
func (al *alerter) announce(ctx context.Context, f *session.Fleet, what fault, err error) error {
	if ctx.Err() != nil {
		return err
	}
	m := notify.Message{Title: what.title, Body: what.text, Type: show.Either(what.stopsAlerts, "failure", "warning"), News: []notify.Item{}}
	if what == badProfile || what == badEntry {
		m.Body = describeMistake(al.profileMistake()) + " " + m.Body
	}
	untold := show.Only(al.currentTargets(), func(t notify.Target) bool { return receivesAlerts(t) && al.announced.claim(what, t) })
	return joinFailures(append([]error{err}, concurrent.Each(untold, func(t notify.Target) error {
		return al.background.start(ctx, func(ctx context.Context) error {
			err := sendUnrecorded(ctx, f, t, m)
			al.announced.finish(what, t, err == nil)
			return err
		})
	})...))
}

// announceRepair tells each target that has heard of a fault that it is over. If that fails, the next call tries again.
func (al *alerter) announceRepair(ctx context.Context, f *session.Fleet, r repair) error {
	m := notify.Message{Title: r.title, Body: r.text, Type: "success", News: []notify.Item{}}
	return joinFailures(concurrent.Each(al.currentTargets(), func(t notify.Target) error {
		heard := show.Only(r.ends, func(what fault) bool { return al.announced.forget(what, t) })
		if len(heard) == 0 {
			return nil
		}
		return al.background.start(ctx, func(ctx context.Context) error {
			err := sendUnrecorded(ctx, f, t, m)
			if err != nil && al.announced.claim(heard[0], t) {
				al.announced.finish(heard[0], t, true)
			}
			return err
		})
	}))
}

// announceWorking is called when the profile is in use, and waits for a scan that has worked. A single
// watch in a terminal shows nothing about the service or cron job that has failed.
func (al *alerter) announceWorking(ctx context.Context, f *session.Fleet) error {
	if !al.hasScanned || !al.follows && terminal(al.err) {
		return nil
	}
	r := monitorRepaired
	if !al.watches { // a guest that cannot be read must not hold back the news of a corrected setting
		r.ends = []fault{badProfile, badCommand}
	}
	return al.announceRepair(ctx, f, r)
}

// track announces a fault while there is an error, and its repair afterwards.
func (al *alerter) track(ctx context.Context, f *session.Fleet, what fault, end repair, err error) error {
	if err == nil {
		return al.announceRepair(ctx, f, end)
	}
	return al.announce(ctx, f, what, err)
}
