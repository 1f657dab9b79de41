package collect

import (
	"errors"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

const withoutAPT = "only guests with APT are supported"

// ReadAptState reads the files of APT and dpkg inside a running guest.
func ReadAptState(s *Session, e *Entry, p *Place) (parse.AptState, error) {
	out, err := runAptCommand(s, e, p, "state")
	if err != nil {
		return parse.AptState{}, err
	}
	const grepCouldNotRead = 2 // as when no reboot is required, or BusyBox rejects an option
	if out.Exit > grepCouldNotRead || out.Exit == 1 && p.Type == "lxc" && len(out.Stderr) > 0 {
		return parse.AptState{}, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject())
	}
	state, notes, err := parse.ReadAptState(out.Stdout, out.Stderr, out.Exit)
	if err == nil && notes != nil {
		err = errors.New(string(notes[0]))
	}
	switch {
	case err != nil:
		return parse.AptState{}, Unread(out.Form.ID, err)
	case state.Packages == 0:
		return parse.AptState{}, NotInspectable(p.Subject(), withoutAPT)
	}
	return state, nil
}

// ReadAptPackages has APT list the installed packages of a running guest. It costs the guest
// up to a few seconds of CPU.
func ReadAptPackages(s *Session, e *Entry, p *Place) ([]parse.AptPackage, error) {
	out, err := runAptCommand(s, e, p, "list")
	if err != nil {
		return nil, err
	}
	if out.Exit != 0 {
		return nil, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject()).WithHint("run `apt list --upgradable` in the guest to see why")
	}
	packages, _, err := parse.AptPackages(out.Stdout)
	if err != nil {
		return nil, Unread(out.Form.ID, err)
	}
	return packages, nil
}

func runAptCommand(s *Session, e *Entry, p *Place, verb string) (Output, error) {
	if p.Type == "lxc" {
		if err := lookInto(s, MachineAt(e, p)); err != nil {
			return Output{}, err
		}
	}
	out, err := runInGuest(s, e, p, "apt", verb)
	switch {
	case err != nil:
		return out, err
	case out.Exit == exitNotInstalled:
		return out, NotInspectable(p.Subject(), withoutAPT)
	case out.Exit == exitTimedOut:
		return out, Errorf(show.Timeout, "%s: reading its package lists timed out", p.Who()).About(p.Subject())
	}
	return out, nil
}
