package main

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

// findNetworks proposes those of the nodes to a profile that has none.
func (m *monitorSetup) findNetworks(ctx context.Context) error {
	m.networks = m.current.PermittedNetworks
	if len(m.networks) > 0 || m.offline || !m.probe && !m.asksAccess {
		return nil
	}
	noPeers := func(_, _ string) []string { return nil }
	found, err := setup.Discover(ctx, m.current.Nodes, noPeers, func([]string) (*session.Backend, error) { return openForSetup(m.app, m.current) })
	if err != nil {
		return err
	}
	for _, text := range found.Networks {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			return err
		}
		m.networks = append(m.networks, network)
	}
	return nil
}

// findWatchable goes on after a failure to read, so that alerts can be set up while a node is down.
func (m *monitorSetup) findWatchable(ctx context.Context) error {
	if !m.asksAccess {
		return nil
	}
	fmt.Fprintln(m.err, "Looking for your sites and devices…")
	proposed := *m.current
	proposed.PermittedNetworks = m.networks
	backend, err := openForSetup(m.app, &proposed)
	if err != nil {
		return err
	}
	if m.found, err = setup.DiscoverWatchable(ctx, backend); err != nil && ctx.Err() == nil {
		m.introduce("They could not be read: " + show.Sentence(show.Clean(session.AsError(err).Message)))
	}
	return nil
}

// setUpProbing turns probing on for --probe, or for what the owner accepts of the list.
func (m *monitorSetup) setUpProbing(ctx context.Context) error {
	p := m.current
	u := profiles.Update{Probe: true}
	if len(p.PermittedNetworks) == 0 {
		u.Networks = show.Texts(m.networks)
	}
	switch {
	case m.probe && !p.Probe:
		if err := m.update(u); err != nil {
			return err
		}
		m.tell("Probing is on, for your machines in " + strings.Join(show.Texts(m.networks), ", ") + ".")
		return nil
	case !m.asksAccess:
		return nil
	case len(m.networks) == 0:
		m.warn("No network was found in which sites could be probed. Add yours to permitted_networks in " + m.path + ".")
		return nil
	}
	if len(m.devices) > 0 { // --device says which
		m.found.Devices = nil
	}
	o := newOffer(p, m.found)
	if p.Probe && len(o.items) == 0 {
		return nil
	}
	m.showOffer(o)
	if accepted, err := m.acceptsOffer(ctx, o); !accepted {
		return err
	}
	u.ProbeExclude, u.ProbeDomains = extended(p.ProbeExclude, o.entries(offeredSite)), extended(p.ProbeDomains, o.entries(offeredDomain))
	if err := m.update(u); err != nil { // in one step, so that no monitor probes a site that was left out
		return err
	}
	if err := m.addOfferedDevices(ctx, o.entries(offeredDevice)); err != nil || len(o.entries(offeredResolving)) == 0 {
		return err
	}
	return m.turnOnResolving(ctx)
}

// extended returns a list of the profile with more entries, or nil if none of them is new.
func extended(list, entries []string) []string {
	longer := slices.Clone(list)
	for _, entry := range entries {
		longer = show.AppendOnce(longer, entry)
	}
	return show.Either(len(longer) > len(list), longer, nil)
}

func (m *monitorSetup) showOffer(o *offer) {
	s := m.narrowPage()
	if m.assistant {
		s.say(0, "With probes, pvelens can tell an assistant whether a site answers.")
	} else if m.asks && !m.current.Probe {
		s.say(0, "With probes, pvelens can tell whether a site answers, and alert you if not.")
	}
	if m.current.Probe {
		s.say(0, "Your sites are probed already. pvelens can probe these too.")
	} else if len(m.found.Sites) == 0 {
		s.say(0, "No site was found yet.")
	}
	s.offer(o)
	fmt.Fprint(m.err, "\n"+s.String())
	m.introduce(show.Join(" ",
		show.If(!m.current.Probe, "A yes also covers sites that appear later, but only on your own machines in "+strings.Join(show.Texts(m.networks), ", ")+"."),
		show.If(len(o.entries(offeredDomain))+len(o.entries(offeredDevice)) > 0, "Guests can name any domain or device, so check that these are yours."),
		show.If(len(o.items) > 1, "To leave some out, type their numbers, such as 1 3-5.")))
}

// acceptsOffer takes only a typed yes for one.
func (m *monitorSetup) acceptsOffer(ctx context.Context, o *offer) (bool, error) {
	const aboutAll = "Probe all of these?"
	question := show.Either(len(o.items) > 0, aboutAll, "Probe sites once they appear?")
	replies := " [y/N" + show.If(len(o.items) > 0, "/numbers") + "]"
	for {
		typed, err := m.readAnswer(ctx, question+replies)
		switch {
		case err != nil, replyNo.matches(typed), typed == "":
			return false, err
		case replyYes.matches(typed):
			return true, nil
		case len(o.items) == 0:
			fmt.Fprintln(m.err, "Please type y to allow the probes, or n to probe no site.")
		case o.toggle(typed):
			question = aboutAll
			if leftOut := show.Only(o.items, func(item offerItem) bool { return item.isLeftOut }); len(leftOut) > 0 {
				s := m.narrowPage()
				s.offerItems(leftOut)
				fmt.Fprint(m.err, "These are left out. To take one back, type its number again.\n"+s.String())
				question = "Probe all the others?"
			}
		default:
			fmt.Fprintf(m.err, "Please type y or n, or the numbers to leave out, from 1 to %d.\n", len(o.items))
		}
	}
}
