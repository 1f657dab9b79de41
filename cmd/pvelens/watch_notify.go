package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"pvelens/profiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/history"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// targets are the notification targets of a profile. The demo and recordings have none.
func (a *app) targets(f *session.Fleet) ([]notify.Target, error) {
	if f.Source != "" {
		return nil, nil
	}
	return a.profileTargets(f.Profile)
}

// profileTargets returns those that can be read, also with an error.
func (a *app) profileTargets(p *profiles.Profile) ([]notify.Target, error) {
	all, err := notify.Targets(a.expandHome(p.Notify), a.getenv)
	for i, t := range all {
		all[i] = t.Using(a.addressBook(p.Name))
	}
	if err != nil {
		return all, session.Errorf(show.Config, "%s", err)
	}
	return all, nil
}

func (a *app) addressBook(profile string) *notify.AddressBook {
	a.mu.Lock()
	defer a.mu.Unlock()
	if file := show.If(profile != "", filepath.Join(a.deliveryPath(profile), addressesFile)); a.addresses == nil || a.addresses.File != file {
		a.addresses = &notify.AddressBook{File: file}
	}
	return a.addresses
}

func isHeartbeat(t notify.Target) bool { return t.Kind == notify.Switch }

func receivesAlerts(t notify.Target) bool { return !isHeartbeat(t) }

// send records a notification in the audit log and then delivers it.
func send(ctx context.Context, f *session.Fleet, t notify.Target, m notify.Message) error {
	if err := f.Connections.Tells(f.Profile.Name, t.Kind); err != nil {
		return err
	}
	return t.Send(ctx, m)
}

// inheritStates keeps a changed URL from repeating alerts.
func inheritStates(f *session.Fleet, outboxes []*outbox) error {
	byKind := map[string][]string{}
	for _, o := range outboxes {
		byKind[o.target.Kind] = append(byKind[o.target.Kind], o.target.ID())
	}
	for kind, ids := range byKind {
		if err := history.Folder(f.History).Inherit(kind, ids); err != nil {
			return err
		}
	}
	return nil
}

// deliver sends each target what it has not received yet. It returns the failed deliveries, and
// separately a failure to save state.
func deliver(ctx context.Context, f *session.Fleet, outboxes []*outbox, tell teller) (undelivered []error, unsaved error) {
	for _, err := range concurrent.Each(outboxes, func(o *outbox) error { return o.deliver(ctx, f, tell) }) {
		if isUndelivered(err) {
			undelivered = append(undelivered, err)
		} else if err != nil {
			unsaved = err
		}
	}
	return undelivered, unsaved
}

// sendUnrecorded is for a message that must arrive even if the audit log cannot be written. f is nil if
// the profile could not be opened.
func sendUnrecorded(ctx context.Context, f *session.Fleet, t notify.Target, m notify.Message) error {
	if f != nil {
		_ = f.Connections.Tells(f.Profile.Name, t.Kind)
	}
	return t.Send(ctx, m)
}

// joinFailures combines errors into one that has the first one's code and all of their messages.
func joinFailures(errs []error) error {
	var joined *session.Error
	for _, err := range errs {
		if err == nil {
			continue
		}
		e := *session.AsError(err)
		if failure, ok := errors.AsType[*notify.Error](err); ok {
			e = *session.Errorf(failure.Code, "could not notify %s", failure)
		}
		if joined == nil {
			joined = &e
		} else {
			joined.Message += "; " + e.Message
		}
	}
	if joined == nil {
		return nil
	}
	return joined
}

// testTargets sends a test message to each target and pings each heartbeat monitor.
func (a *app) testTargets(ctx context.Context, f *session.Fleet, targets []notify.Target) error {
	if f.Source != "" {
		return usage("the demo and recordings send no notifications").WithHint("run watch --test with a profile of your own")
	}
	if len(targets) == 0 {
		return usage("no notification targets configured").WithHint("see pvelens watch --help")
	}
	m := notify.Message{Title: "Test notification", Body: "pvelens can send alerts here.", Type: "success", News: []notify.Item{}}
	results := concurrent.Each(targets, func(t notify.Target) error { return send(ctx, f, t, m) })
	for i, t := range targets {
		switch {
		case results[i] != nil:
		case isHeartbeat(t):
			fmt.Fprintf(a.out, "%s: ping accepted.\n", t.Name())
		default:
			fmt.Fprintf(a.out, "%s: test message accepted; check that it arrives.\n", t.Name())
		}
	}
	return joinFailures(results)
}
