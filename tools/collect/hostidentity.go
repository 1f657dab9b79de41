package collect

import (
	"context"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file decides which guest an entry of docker_hosts is, if any, and remembers that.

// updateIdentity asks a host that is new, or whose guest is gone. With renews, it also checks an old answer.
func updateIdentity(s *Session, inv *Inventory, e *Entry, renews bool) {
	var last hostIdentity
	patience := s.Profile.Deadline / 4
	if known := knownIdentity(s, e); known != nil {
		patience = min(patience, identityPatience)
		switch guest, isGone := known.guestIn(inv); {
		case isGone:
		case !renews, known.isCurrent(s.Begun), known.isGuest() && guest == nil:
			return
		default:
			last = *known
		}
	}
	next := identifyHost(s, inv, e, last, patience)
	if s.Ctx.Err() == nil {
		storeIdentity(s, e, next)
	}
}

// identifyHost looks for the one running guest that has the host's MAC address and no other containers.
// The last answer stands unless something contradicts it.
func identifyHost(s *Session, inv *Inventory, e *Entry, last hostIdentity, patience time.Duration) hostIdentity {
	ctx, cancel := context.WithTimeout(s.Ctx, patience)
	defer cancel()
	heard, err := Anew(ctx, s, e, identityCommand, parseIdentity, nil)
	if !last.CheckedAt.IsZero() || !isUnanswered(err) {
		last.CheckedAt = s.Begun
	}
	if err != nil {
		return last
	}
	known, _ := last.guestIn(inv)
	claimed := show.Only(slices.Concat(show.Each(inv.Clusters, inv.Places)...), func(p *Place) bool { return heard.Value.matches(p.ForSession()) })
	running := show.Only(claimed, mayRun)
	isKnown := func(p *Place) bool { return known != nil && p.Subject() == known.Subject() }
	if slices.ContainsFunc(running, isKnown) && last.permitsRoute(known) {
		if gotAgent := last.Evidence == noAgent && known.HasAgent() && known.Routes(s).AgentSeenBefore(); !gotAgent {
			return last // which spares a Perl start
		}
	}
	var matches []hostIdentity
	for _, p := range running {
		switch evidence := compareContainers(s, e, p); {
		case evidence == hostUnread && isKnown(p):
			return last
		case evidence != hostUnread && evidence != otherContainers:
			matches = append(matches, hostIdentity{
				Cluster: p.In.Name, VMID: p.VMID, MACs: p.ForSession().MACs(), Evidence: evidence, CheckedAt: s.Begun,
			})
		}
	}
	switch {
	case len(matches) == 1:
		return matches[0]
	case len(running) == 0 && len(claimed)+len(inv.Unplaced) > 0: // it may have just started, or its node is silent
		return hostIdentity{}
	}
	return hostIdentity{CheckedAt: s.Begun}
}

func isUnanswered(err error) bool {
	codes := []show.Code{show.HostUnreachable, show.Timeout, show.Cancelled, show.AuthFailed, show.HostKey, show.Config}
	return err != nil && slices.Contains(codes, AsError(err).Code)
}

func mayRun(p *Place) bool { return p.Status != model.Stopped && !p.Template }

func compareContainers(s *Session, e *Entry, p *Place) comparison {
	host, guest := NewDockerHost(e), NewDockerPlace(p)
	var onHost, inGuest [][]containerRun
	Together(func() { onHost = readContainerRuns(s, host) }, func() { inGuest = readContainerRuns(s, guest) })
	// The host's login may have a rootless runtime of its own, which a merge would hide.
	isForeign := func(runs []containerRun) bool { return !overlaps(runs, slices.Concat(inGuest...)) }
	switch _, err := readGuestRuntimes(s, p); {
	case err != nil && lacksAgent(s, guest, err):
		return noAgent
	case err != nil, guest.Err != nil && inGuest == nil:
		return guestUnread
	case onHost == nil && inGuest == nil:
		return noContainers
	case onHost == nil && host.Err != nil:
		return hostUnread
	case onHost == nil, slices.ContainsFunc(onHost, isForeign):
		return otherContainers
	}
	return sameContainers
}

func lacksAgent(s *Session, p *DockerPlace, err error) bool {
	status, _ := AgentAllowed(p.Guest.Config)
	return p.Guest.Type == "qemu" && (status == model.PlaceAgentOff || p.Guest.Routes(s).IsUselessAgent(p.Entry, AgentTroubleOf(err)))
}

// A containerRun tells a container from its copy in a cloned guest, which has the same ID.
type containerRun struct{ id, startedAt string }

// readContainerRuns returns the running containers of each runtime that has any.
func readContainerRuns(s *Session, p *DockerPlace) (byRuntime [][]containerRun) {
	p.Brief, p.OnlyRoot = true, true // a user's daemon could claim any container
	for _, runtime := range ReadContainers(s, []*DockerPlace{p}) {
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

// identifyHosts finds out which guests the entries of docker_hosts are. That needs the guests' configurations.
func identifyHosts(s *Session, inv *Inventory, n Need) {
	if n&NeedConfigs == 0 || slices.ContainsFunc(inv.Clusters, func(c *Cluster) bool { return !c.Has(NeedConfigs) }) {
		return
	}
	Parallel(possibleGuests(s), func(_ int, e *Entry) {
		updateIdentity(s.ForCheck().Isolated(), inv, e, n&NeedContainers == NeedContainers)
	})
}
