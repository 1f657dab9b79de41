package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The files in a profile's [app.deliveryPath], beside its [announcements].
const (
	addressesFile = "addresses.json"
	// notifyNote has two lines: the profiles file, and the notify file that it last named.
	notifyNote = "notify-file"
	// errorNote tells init why the monitor or its page has last failed to start.
	errorNote = "last-error"
)

// deliveryPath holds what it takes to reach the owner when something else is broken. It is "" without a name.
func (a *app) deliveryPath(profile string) string {
	return show.If(profile != "", filepath.Join(a.historyPath(profile), "delivery"))
}

// readNote returns "" for a file that cannot be read.
func readNote(dir, name string) string {
	const largestNote = 1 << 20
	path := filepath.Join(dir, name)
	if info, err := os.Stat(path); dir == "" || err != nil || !info.Mode().IsRegular() || info.Size() > largestNote {
		return ""
	}
	text, _ := os.ReadFile(path)
	return string(text)
}

// writeNote ignores a failure, because the scan reports a state directory that cannot be written.
func writeNote(dir, name, text string) {
	if os.MkdirAll(dir, 0o700) == nil {
		_ = profiles.ReplaceFile(filepath.Join(dir, name), "", func(file *os.File) error {
			_, err := file.WriteString(text)
			return err
		})
	}
}

func (a *app) profilesPath() string { return profiles.Path(a.getenv, home(a.getenv)) }

// profileMistake returns what other commands refuse in the selected profile or its file.
func (a *app) profileMistake() error { return a.mistakeIn(profiles.Load(a.profilesPath())) }

func (a *app) mistakeIn(cfg *profiles.Config, unreadable error) error {
	if unreadable != nil {
		return unreadable
	}
	p, err := cfg.Select(a.profile)
	if err != nil {
		return err
	}
	return cfg.Locate(p.Name, tools.CheckProfile(p))
}

// describeMistake says where a mistake is, without any value, host or path.
func describeMistake(err error) string {
	place := ""
	if e, ok := errors.AsType[*profiles.Error](err); ok {
		place = show.If(e.Setting != "", fmt.Sprintf(" at the key %q", e.Setting)) + show.If(e.Line > 0, fmt.Sprint(" in line ", e.Line))
	}
	return "The profiles file has an error" + place + "."
}

// readTargets keeps the earlier ones too while the notify file has an error. f is nil if the profile
// cannot be opened.
func (al *alerter) readTargets(f *session.Fleet) error {
	if f != nil && f.Source != "" || f == nil && (al.replay != "" || al.isBuiltIn(al.profile)) {
		return nil
	}
	al.targetsMu.Lock()
	defer al.targetsMu.Unlock()
	p := al.notifyingProfile(f)
	al.announced.keepIn(al.deliveryPath(p.Name))
	targets, err := al.profileTargets(p)
	for _, earlier := range al.targets {
		if err != nil && !slices.ContainsFunc(targets, func(t notify.Target) bool { return t.ID() == earlier.ID() }) {
			targets = append(targets, earlier)
		}
	}
	al.targets = targets
	return err
}

func (al *alerter) currentTargets() []notify.Target {
	al.targetsMu.Lock()
	defer al.targetsMu.Unlock()
	return al.targets
}

// notifyingProfile has at least the name and the notify file. Those of a broken profile come from its
// readable lines, or else from its last good run.
func (a *app) notifyingProfile(f *session.Fleet) *profiles.Profile {
	origin := a.profilesPath() + "\n"
	if f != nil {
		if dir, note := a.deliveryPath(f.Profile.Name), origin+f.Profile.Notify; readNote(dir, notifyNote) != note {
			writeNote(dir, notifyNote, note)
		}
		return f.Profile
	}
	if p := a.selectedProfile(); p != nil {
		return p
	}
	name, file := profiles.FindNotify(a.profilesPath(), a.profile)
	folders, _ := os.ReadDir(a.historyPath("")) // without them, nothing is remembered
	var remembered []*profiles.Profile
	for _, folder := range folders {
		last, isOurs := strings.CutPrefix(readNote(a.deliveryPath(folder.Name()), notifyNote), origin)
		if isOurs && cmp.Or(a.profile, folder.Name()) == folder.Name() {
			remembered = append(remembered, &profiles.Profile{Name: folder.Name(), Notify: last})
		}
	}
	for _, p := range remembered {
		if file == "" && (p.Name == name || len(remembered) == 1) {
			return p
		}
	}
	return &profiles.Profile{Name: name, Notify: file}
}

// checkSettings reads the targets, and announces the mistakes that watch can work around.
func (al *alerter) checkSettings(ctx context.Context, f *session.Fleet) error {
	failures := []error{al.track(ctx, f, badTarget, targetRepaired, al.readTargets(f))}
	if mistake := al.profileMistake(); f.Source == "" && al.mistakeIn(al.config()) == nil {
		failures = append(failures, al.track(ctx, f, badEntry, entryRepaired, mistake))
	}
	return joinFailures(failures)
}

// failToStart announces that the profile or its state cannot be opened.
func (al *alerter) failToStart(ctx context.Context, err error) error {
	_ = al.readTargets(nil) // the first error is the one to report
	return al.announce(ctx, nil, show.Either(al.mistakeIn(al.config()) != nil, badProfile, cannotSave), err)
}

// announceBadCommand covers a monitor or a single watch that has failed over its arguments, where nobody reads along.
func (a *app) announceBadCommand(ctx context.Context, c *cobra.Command, args []string, err error) {
	flagAt := func(name string) int {
		return slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg+"=", "--"+name+"=") })
	}
	sendsAlerts := recordOf(c).sendsAlerts
	if sendsAlerts == nil || !sendsAlerts(func(flag string) bool { return flagAt(flag) >= 0 }) || flagAt("replay") >= 0 || a.keepsWatching || terminal(a.err) {
		return
	}
	if i := flagAt("profile"); i >= 0 { // the flags after a mistake were not parsed
		_, name, _ := strings.Cut(args[i], "=")
		a.profile = cmp.Or(name, cmp.Or(args[i+1:]...))
	}
	al := &alerter{app: a}
	_ = al.readTargets(nil)
	_ = al.announce(ctx, nil, badCommand, err) // the caller prints err
}
