package docker

import (
	"errors"

	"pvelens/allowlist"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/model"
	"pvelens/tools/session"
)

// This file keeps readable what only a guest's entry in docker_hosts can show, as behind that host's
// gate, with allow = "node", or while the guest's node does not answer.

// FindFallbackHost returns a guest's entry in docker_hosts if the guest must be read with the commands of a
// Docker host, or else nil. guest may be nil.
func FindFallbackHost(s *session.Session, guest *inventory.Place) *session.Entry {
	if !mayFallBackToHost(s, guest) {
		return nil
	}
	host, quiet := guest.MergedHosts()[0], s.Isolated()
	isExcluded := !s.Permits(session.SurveyCommand)
	isOnlyWay := isExcluded || guest.Type == "lxc" && host.Evidence == inventory.GuestUnread || host.Evidence == inventory.NoAgent && !hasRootRoute(s, guest)
	if isOnlyWay && !model.Offline(guest.In.State, guest.Node) {
		return host.Entry
	}
	if _, err := guestos.ReadGuestRuntimes(quiet, guest); err == nil {
		return nil
	}
	if _, err := guestos.ReadRuntimes(quiet, machines.At(host.Entry, nil)); err != nil {
		return nil // the guest's own error says more
	}
	return host.Entry
}

// mayFallBackToHost sends nothing. Alerts wait for a lock to end, as for any VM.
func mayFallBackToHost(s *session.Session, guest *inventory.Place) bool {
	if len(guest.MergedHosts()) == 0 || guest.Status != model.Running && guest.Status != model.Unknown {
		return false
	}
	status, _ := session.AgentAllowed(guest.Config)
	return guest.Type == "lxc" || status != model.PlaceLocked || !inventory.RaisesAlerts(s)
}

func hasRootRoute(s *session.Session, guest *inventory.Place) bool {
	if guest.Route() == nil {
		return false
	}
	if guest.Route().DockerHost == nil {
		return true // the owner has chosen its login in vms
	}
	host, err := s.HostOf(s.Ctx, guest.Route().DockerHost)
	if err == nil && host.Become == allowlist.Sudo && guest.Routes(s).TriesSSH() {
		_, err = guest.Routes(s).LogIn()
		return !errors.Is(err, session.ErrOnlyHostCommands)
	}
	return err == nil && (host.Target.User == "root" || host.Become == allowlist.Sudo)
}

// WithFallback returns the place itself, or its [FindFallbackHost] under the guest's name.
func WithFallback(s *session.Session, p *DockerPlace) *DockerPlace {
	e := FindFallbackHost(s, p.Guest)
	if e == nil {
		return p
	}
	host := NewDockerHost(e)
	host.Place.Where, host.Place.Node, host.Brief = p.Place.Where, p.Place.Node, p.Brief
	host.OnlyRoot = p.OnlyRoot
	host.Place.Runtime, host.Place.User, host.Place.UID = p.Place.Runtime, p.Place.User, p.Place.UID
	return host
}

// readAsHost is readPlace for a guest that is read as host.
func readAsHost(s *session.Session, p, host *DockerPlace) (second []*DockerPlace) {
	_ = p.MayAsk() // sets the entry of its node, if that answers
	asGuest := func(answer *DockerPlace) *DockerPlace {
		guest := *answer
		guest.Guest, guest.Entry, guest.Config, guest.Place.Type, guest.Fallback = p.Guest, p.Entry, p.Config, p.Place.Type, host
		return &guest
	}
	for _, podman := range readPlace(s, host) {
		second = append(second, asGuest(podman))
	}
	*p = *asGuest(host)
	return second
}
