package addressbook

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// maxSteps bounds the walk through a large network.
const maxSteps = 70000

// A SearchResult lists the candidates that Search probed.
type SearchResult struct {
	Free    []string
	Items   []judge.AddressCheck
	Skipped int    // addresses that are in use or reserved
	Reason  string // why fewer free addresses were found than requested
}

// mostGuesses is how many candidates are probed while the guests, which may rule them out, are being asked.
const mostGuesses = 4

// SearchUpTo walks through a network from its address first. If that is the zero value, it starts at the
// beginning or, while the subnet there or its DHCP range is unknown, near the guests with static addresses.
// It ends with the address last, unless that is the zero value.
//
// What is known to be taken costs nothing; as many candidates as are still wanted are probed at once.
func (b *Book) SearchUpTo(network netip.Prefix, first, last netip.Addr, count int) (out SearchResult) {
	defer b.directory.Save()
	early := b.guess(network, first, last, count)
	_, unheard := b.heardThere(b.view(network.Addr()))
	concurrent.Together(
		func() { early.send(b) },
		func() { b.surveyVMs(unheard) },
		func() { out = b.search(network, first, last, count, early) },
	)
	return out
}

func (b *Book) search(network netip.Prefix, first, last netip.Addr, count int, early guesses) SearchResult {
	b.readFromNodes()
	if count > mostGuesses {
		b.askOnce(b.view(network.Addr()))
	}
	queue, isRanked := b.searchQueue(network, first, last)
	out := SearchResult{Free: []string{}, Items: []judge.AddressCheck{}}
	for found := 0; found < count; { // free, or without a sign of use
		var candidates []netip.Addr
		for ; len(queue) > 0 && len(candidates) < min(count-found, b.probesLeft(queue[0], len(out.Items))) && b.s.Ctx.Err() == nil; queue = queue[1:] {
			if b.isCandidate(queue[0], network) {
				candidates = append(candidates, queue[0])
			} else {
				out.Skipped++
			}
		}
		for _, c := range show.Each(b.askWith(early.probe(b), 0, candidates), b.conclude) { // a search ends with a silent address, so it needs the guests
			switch {
			case c.Settled || len(c.Networks) > 0:
				out.Skipped++
				continue
			case c.Verdict == model.Free:
				out.Free = append(out.Free, c.Address)
				found++
			case c.NoSignOfUse:
				found++
			}
			out.Items = append(out.Items, c)
		}
		b.s.Progress(len(out.Items), session.MaxProbes, "%s", network)
		if found < count {
			if out.Reason = b.reasonToStop(queue, isRanked, out.Items); out.Reason != "" {
				if len(queue) == 0 && last.IsValid() {
					out.Reason = "the range has no further candidates"
				}
				break
			}
		}
	}
	if len(out.Free) < count && out.Reason == "" {
		out.Reason = "some guests or nodes could not be checked"
		if len(out.Items) > 0 && b.RangeDoubt(netip.MustParseAddr(out.Items[0].Address)) != nil {
			out.Reason = "the DHCP range is unknown"
		}
	}
	promise := func(c judge.AddressCheck) int {
		return 2*model.BoolInt(c.Verdict == model.Free) + model.BoolInt(c.NoSignOfUse)
	}
	byAddress := func(x, y string) int { return netip.MustParseAddr(x).Compare(netip.MustParseAddr(y)) }
	show.Sort(out.Free, byAddress)
	show.Sort(out.Items, func(x, y judge.AddressCheck) int {
		return cmp.Or(promise(y)-promise(x), byAddress(x.Address, y.Address))
	})
	return out
}

func (b *Book) searchQueue(network netip.Prefix, first, last netip.Addr) (queue []netip.Addr, isRanked bool) {
	queue, isRanked = b.searchOrder(network, first)
	if last.IsValid() {
		queue = slices.DeleteFunc(queue, last.Less)
	}
	queue = b.withoutLeasedGaps(queue, network)
	if isRanked && b.s.Env.Recording != "" && !b.hasRecordedProbe(queue, network) {
		if plain, _ := b.searchQueue(network, network.Addr().Next(), last); b.hasRecordedProbe(plain, network) {
			return plain, false // older releases probed the first addresses
		}
	}
	return queue, isRanked
}

// hasRecordedProbe reports whether the recording that is replayed has a probe of the first candidate.
func (b *Book) hasRecordedProbe(queue []netip.Addr, network netip.Prefix) bool {
	first := slices.IndexFunc(queue, func(a netip.Addr) bool { return b.isCandidate(a, network) })
	return first >= 0 && slices.ContainsFunc(b.nodes, func(n *nodeNet) bool {
		_, err := b.s.Isolated().Exec(b.s.Ctx, n.entry, "ping", queue[first].String())
		return err == nil
	})
}

func (b *Book) searchOrder(network netip.Prefix, first netip.Addr) (order []netip.Addr, isRanked bool) {
	if !first.IsValid() {
		if first = network.Addr(); !network.IsSingleIP() {
			first = first.Next() // the first one is the network's own name
		}
		if first.Is4() && (b.lacksRange(first) || !b.hasKnownSubnet(first)) {
			order = b.likelyStatic(network)
		}
	}
	ranked := model.Index(order, func(a *netip.Addr) netip.Addr { return *a })
	for a := first; network.Contains(a) && len(order) < maxSteps; a = a.Next() {
		if ranked[a] == nil {
			order = append(order, a)
		}
	}
	return order, len(ranked) > 0
}

// isCandidate passes over what a snapshot or template has: a rollback or a clone would bring it back.
func (b *Book) isCandidate(a netip.Addr, searched netip.Prefix) bool {
	if model.Edge(searched, a) != "" && !b.hasKnownSubnet(a) { // the searched network may be its subnet
		return false
	}
	v := b.view(a)
	return judge.JudgeAddress(v).Verdict == model.Unknown && !slices.ContainsFunc(b.holders[a], func(h model.Holder) bool { return h.Aside != "" })
}

// reasonToStop returns "" if the search can go on.
func (b *Book) reasonToStop(queue []netip.Addr, isRanked bool, items []judge.AddressCheck) string {
	if len(queue) == 0 {
		return "the network has no further candidates"
	}
	next := show.Either(isRanked, "choose where to start with after=ADDRESS", "continue with after="+queue[0].Prev().String())
	switch {
	case b.s.Ctx.Err() != nil:
		return "the deadline passed; " + next
	case b.pingDenied.Load() != nil:
		return "no address here can be proven free: " + b.pingDenied.Load().Message
	case len(items) > 0 && !b.canProbe(queue[0]):
		return "no address here can be proven free: " + items[len(items)-1].Reason
	case b.probed.Load() >= session.MaxProbes, b.probesLeft(queue[0], len(items)) <= 0:
		return fmt.Sprintf("reached the limit of %d probes per call; %s", session.MaxProbes, next)
	}
	return ""
}

// probesLeft is how many further addresses a search may probe after listing some. From a guest, one probe is
// kept for its gateway.
func (b *Book) probesLeft(next netip.Addr, listed int) int {
	if len(b.uplinks(next)) == 0 && !b.reserved("node", next) && len(b.vantagesFor(next)) > 0 {
		return session.MaxProbes - max(listed, int(b.probed.Load()), 1)
	}
	return session.MaxProbes - listed
}

func (b *Book) canProbe(a netip.Addr) bool {
	isOnLink := len(b.uplinks(a)) > 0 || b.reserved("node", a) // a node's own address has no uplink
	hasProbed := func(v *vantage) bool { return v.hasProbed.Load() }
	return isOnLink || len(b.routingNodes(a)) > 0 && !b.isUnrecorded.Load() || slices.ContainsFunc(b.vantagesFor(a), hasProbed)
}

// MainNetwork chooses where a new guest most likely belongs: the IPv4 network with the most guests, on the
// selected bridge if there is one. Of equal networks, it takes the first.
func (b *Book) MainNetwork(networks []netip.Prefix) netip.Prefix {
	links := slices.Clone(b.guestLinks)
	for _, n := range b.nodes {
		for _, r := range show.Only(n.routes, func(r parse.Route) bool { return r.Gateways == nil && len(r.Devs) == 1 }) {
			link := n.uplinks[r.Devs[0]]
			link.Prefix = r.Dst
			links = append(links, link)
		}
	}
	score := func(network netip.Prefix) []int {
		own := show.Only(links, func(u model.Uplink) bool { return u.Prefix.Overlaps(network) })
		isOn := func(s model.Segment) bool {
			return slices.ContainsFunc(own, func(u model.Uplink) bool { return s.Same(u.Segment) })
		}
		guests := show.Only(b.places, func(p *inventory.Place) bool {
			return slices.ContainsFunc(show.Each(p.Config.Current.AllNICs(), model.SegmentOf), isOn)
		})
		return []int{model.BoolInt(b.On != nil && isOn(*b.On)), model.BoolInt(network.Addr().Is4()), len(guests), len(b.known(network))}
	}
	return slices.MaxFunc(networks, func(x, y netip.Prefix) int { return slices.Compare(score(x), score(y)) })
}
