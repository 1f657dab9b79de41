// Package appread reads what a survey does not show of applications: the versions of those outside containers,
// the disks behind a VM's mounts, and databases that a container would lose.
package appread

import (
	"cmp"
	"regexp"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadNatives returns the applications of a guest or Docker host that are not in containers. guest may be nil.
func ReadNatives(s *session.Session, guest *inventory.Place, h services.Host) []apps.Native {
	if guest == nil || !h.Has(services.ProcessesPart) {
		return apps.Natives(h, appfiles.Installation{})
	}
	place := docker.NewDockerPlace(guest)
	if place.Reach() != nil { // as for a guest that is read as a Docker host
		return apps.Natives(h, appfiles.Installation{})
	}
	natives := apps.Natives(h, ReadInstallation(s, guest))
	concurrent.Parallel(natives, func(i int, n apps.Native) {
		if program := n.Program(); isName(program) {
			s.Tolerate(guest.Node, readPackage(s, place, program, &natives[i]))
		}
	})
	return apps.JoinPackages(natives)
}

// Prefetch reads what a list of applications needs of each LXC guest, whatever runs there.
func Prefetch(s *session.Session, inv *inventory.Inventory) {
	guests := slices.Concat(show.Each(inv.Clusters, inv.Places)...)
	concurrent.Together(
		func() { survey.Prefetch(s, guests) },
		func() { concurrent.Parallel(guests, func(_ int, p *inventory.Place) { ReadInstallation(s, p) }) },
	)
}

// ReadInstallation is zero for all but a running LXC guest whose node answers.
func ReadInstallation(s *session.Session, guest *inventory.Place) appfiles.Installation {
	node, err := guest.In.At(guest.Node)
	if err != nil || guest.Type != "lxc" || guest.Status != model.Running {
		return appfiles.Installation{}
	}
	installed, err := lxc.ReadInstallation(s, machines.At(node, guest))
	s.Tolerate(guest.Node, err)
	return installed
}

// isName reports whether a program's name can be a command's parameter.
var isName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`).MatchString

func readPackage(s *session.Session, place *docker.DockerPlace, program string, n *apps.Native) error {
	type key struct{ subject string }
	var owner session.Output
	var packages []machine.Package
	var ownerErr, listErr error
	concurrent.Together(
		func() { owner, ownerErr = docker.RunOn(s, place, "program-owner", program) },
		func() {
			packages, listErr = session.Once(s, key{place.Guest.Subject()}, func() ([]machine.Package, error) {
				out, err := docker.RunOn(s, place, string(machine.PackageVersions))
				listed, _ := machine.GuestPackages(out.Stdout) // a system without dpkg lists none
				return listed, err
			})
		},
	)
	name := appfiles.Owner(owner.Stdout, program)
	if p := model.Find(packages, func(p machine.Package) bool { return p.Name == name }); p != nil {
		n.SetPackage(show.Clean(p.Name), show.Clean(p.Version))
	}
	return cmp.Or(ownerErr, listErr)
}
