package inspect

import (
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
)

func (r *reader) packages() {
	switch {
	case r.entry == nil:
	case r.Guest == nil:
		r.out.Packages = session.Tell(r.s, r.entry, "package-states", machine.NodePackages).Value
	default:
		packages, err := r.guestPackages()
		r.miss(err)
		r.out.Packages = packages
	}
}

func (r *reader) guestPackages() ([]machine.Package, error) {
	const fileMissing = 2 // a guest has at most one of the two databases
	out, err := r.runInGuest(machine.PackageVersions)
	switch {
	case err != nil:
		return nil, err
	case out.Exit > fileMissing, len(out.Stdout) == 0 && len(out.Stderr) > 0:
		return nil, r.failure(out, "grep")
	case len(out.Stdout) == 0:
		return nil, r.notInspectable("it has no package database of dpkg or apk")
	}
	packages, err := machine.GuestPackages(out.Stdout)
	if err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	return packages, nil
}
