package guestos

import (
	"errors"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const withoutAPT = "only guests with APT are supported"

// ReadAptState reads the files of APT and dpkg inside a running guest.
func ReadAptState(s *session.Session, e *session.Entry, p *inventory.Place) (parse.AptState, error) {
	out, err := runAptCommand(s, e, p, "state")
	if err != nil {
		return parse.AptState{}, err
	}
	const grepCouldNotRead = 2 // as when no reboot is required, or BusyBox rejects an option
	if out.Exit > grepCouldNotRead || out.Exit == 1 && p.Type == "lxc" && len(out.Stderr) > 0 {
		return parse.AptState{}, session.Wrapf(session.FailureOf(out), "%s", p.Who()).About(p.Subject())
	}
	state, notes, err := parse.ReadAptState(out.Stdout, out.Stderr, out.Exit)
	if err == nil && notes != nil {
		err = errors.New(string(notes[0]))
	}
	switch {
	case err != nil:
		return parse.AptState{}, session.Unread(out.Form.ID, err)
	case state.Packages == 0:
		return parse.AptState{}, session.NotInspectable(p.Subject(), withoutAPT)
	}
	return state, nil
}

// ReadAptPackages has APT list the installed packages of a running guest. It costs the guest
// up to a few seconds of CPU.
func ReadAptPackages(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.AptPackage, error) {
	out, err := runAptCommand(s, e, p, "list")
	if err != nil {
		return nil, err
	}
	if out.Exit != 0 {
		return nil, session.Wrapf(session.FailureOf(out), "%s", p.Who()).About(p.Subject()).WithHint("run `apt list --upgradable` in the guest to see why")
	}
	packages, _, err := parse.AptPackages(out.Stdout)
	if err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	return packages, nil
}

func runAptCommand(s *session.Session, e *session.Entry, p *inventory.Place, verb string) (session.Output, error) {
	if p.Type == "lxc" {
		if err := lxc.LookInto(s, machines.At(e, p)); err != nil {
			return session.Output{}, err
		}
	}
	out, err := RunInGuest(s, e, p, "apt", verb)
	switch {
	case err != nil:
		return out, err
	case out.Exit == session.ExitNotInstalled:
		return out, session.NotInspectable(p.Subject(), withoutAPT)
	case out.Exit == session.ExitTimedOut:
		return out, session.Errorf(show.Timeout, "%s: reading its package lists timed out", p.Who()).About(p.Subject())
	}
	return out, nil
}
