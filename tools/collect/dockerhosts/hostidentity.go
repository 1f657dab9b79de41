package dockerhosts

import (
	"context"
	"slices"
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file decides which guest an entry of docker_hosts is, if any, and remembers that.

// updateIdentity asks a host that is new, or whose guest is gone. With renews, it also checks an old answer.
func updateIdentity(s *session.Session, inv *inventory.Inventory, e *session.Entry, renews bool) {
	var last inventory.HostIdentity
	patience := s.Profile.Deadline / 4
	if known := inventory.KnownIdentity(s, e); known != nil {
		patience = min(patience, inventory.IdentityPatience)
		switch guest, isGone := known.GuestIn(inv); {
		case isGone:
		case !renews, known.IsCurrent(s.Begun), known.IsGuest() && guest == nil:
			return
		default:
			last = *known
		}
	}
	next := identifyHost(s, inv, e, last, patience)
	if s.Ctx.Err() == nil {
		inventory.StoreIdentity(s, e, next)
	}
}

// identifyHost looks for the one running guest that has the host's MAC address and no other containers.
// The last answer stands unless something contradicts it.
func identifyHost(s *session.Session, inv *inventory.Inventory, e *session.Entry, last inventory.HostIdentity, patience time.Duration) inventory.HostIdentity {
	ctx, cancel := context.WithTimeout(s.Ctx, patience)
	defer cancel()
	heard, err := session.Anew(ctx, s, e, session.IdentityCommand, session.ParseIdentity, nil)
	if !last.CheckedAt.IsZero() || !isUnanswered(err) {
		last.CheckedAt = s.Begun
	}
	if err != nil {
		return last
	}
	known, _ := last.GuestIn(inv)
	claimed := show.Only(slices.Concat(show.Each(inv.Clusters, inv.Places)...), func(p *inventory.Place) bool { return heard.Value.Matches(p.ForSession()) })
	running := show.Only(claimed, mayRun)
	isKnown := func(p *inventory.Place) bool { return known != nil && p.Subject() == known.Subject() }
	if slices.ContainsFunc(running, isKnown) && last.PermitsRoute(known) {
		if gotAgent := last.Evidence == inventory.NoAgent && known.HasAgent() && known.Routes(s).AgentSeenBefore(); !gotAgent {
			return last // which spares a Perl start
		}
	}
	var matches []inventory.HostIdentity
	for _, p := range running {
		switch evidence := compareContainers(s, e, p); {
		case evidence == inventory.HostUnread && isKnown(p):
			return last
		case evidence != inventory.HostUnread && evidence != inventory.OtherContainers:
			matches = append(matches, inventory.HostIdentity{
				Cluster: p.In.Name, VMID: p.VMID, MACs: p.ForSession().MACs(), Evidence: evidence, CheckedAt: s.Begun,
			})
		}
	}
	switch {
	case len(matches) == 1:
		return matches[0]
	case len(running) == 0 && len(claimed)+len(inv.Unplaced) > 0: // it may have just started, or its node is silent
		return inventory.HostIdentity{}
	}
	return inventory.HostIdentity{CheckedAt: s.Begun}
}

func isUnanswered(err error) bool {
	codes := []show.Code{show.HostUnreachable, show.Timeout, show.Cancelled, show.AuthFailed, show.HostKey, show.Config}
	return err != nil && slices.Contains(codes, session.AsError(err).Code)
}

func mayRun(p *inventory.Place) bool { return p.Status != model.Stopped && !p.Template }

func compareContainers(s *session.Session, e *session.Entry, p *inventory.Place) inventory.Comparison {
	host, guest := docker.NewDockerHost(e), docker.NewDockerPlace(p)
	var onHost, inGuest [][]containerRun
	concurrent.Together(func() { onHost = readContainerRuns(s, host) }, func() { inGuest = readContainerRuns(s, guest) })
	// The host's login may have a rootless runtime of its own, which a merge would hide.
	isForeign := func(runs []containerRun) bool { return !overlaps(runs, slices.Concat(inGuest...)) }
	switch _, err := guestos.ReadGuestRuntimes(s, p); {
	case err != nil && lacksAgent(s, guest, err):
		return inventory.NoAgent
	case err != nil, guest.Err != nil && inGuest == nil:
		return inventory.GuestUnread
	case onHost == nil && inGuest == nil:
		return inventory.NoContainers
	case onHost == nil && host.Err != nil:
		return inventory.HostUnread
	case onHost == nil, slices.ContainsFunc(onHost, isForeign):
		return inventory.OtherContainers
	}
	return inventory.SameContainers
}

func lacksAgent(s *session.Session, p *docker.DockerPlace, err error) bool {
	status, _ := session.AgentAllowed(p.Guest.Config)
	return p.Guest.Type == "qemu" && (status == model.PlaceAgentOff || p.Guest.Routes(s).IsUselessAgent(p.Entry, vm.AgentTroubleOf(err)))
}

// A containerRun tells a container from its copy in a cloned guest, which has the same ID.
type containerRun struct{ id, startedAt string }

// readContainerRuns returns the running containers of each runtime that has any.
func readContainerRuns(s *session.Session, p *docker.DockerPlace) (byRuntime [][]containerRun) {
	p.Brief, p.OnlyRoot = true, true // a user's daemon could claim any container
	for _, runtime := range docker.ReadContainers(s, []*docker.DockerPlace{p}) {
		var runs []containerRun
		for _, c := range runtime.Containers {
			if c.State == parse.StateRunning && c.StartedAt != "" {
				runs = append(runs, containerRun{c.ID, c.StartedAt})
			}
		}
		if runs != nil {
			byRuntime = append(byRuntime, runs)
		}
	}
	return byRuntime
}

func overlaps[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(v T) bool { return slices.Contains(b, v) })
}

// Identify finds out which guests the entries of docker_hosts are. That needs the guests' configurations.
func Identify(s *session.Session, inv *inventory.Inventory, n inventory.Need) {
	if n&inventory.NeedConfigs == 0 || slices.ContainsFunc(inv.Clusters, func(c *inventory.Cluster) bool { return !c.Has(inventory.NeedConfigs) }) {
		return
	}
	concurrent.Parallel(inventory.PossibleGuests(s), func(_ int, e *session.Entry) {
		updateIdentity(s.ForCheck().Isolated(), inv, e, n&inventory.NeedContainers == inventory.NeedContainers)
	})
}
