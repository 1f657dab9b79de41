package judge

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// AddressCheck is what is known of one address. Verdict is in_use, reserved, free or
// unknown; free is said only when everybody who could have the address was asked.
// Missing names who was not; where that alone stands in the way, NoSignOfUse is set
// and a person can decide. Networks is there when somebody has the address on
// another layer-2 network than the one that was asked. A verdict is an observation
// at observed_at; free is no reservation.
type AddressCheck struct {
	Address     string                  `json:"address"`
	Verdict     string                  `json:"verdict"`
	NoSignOfUse bool                    `json:"no_sign_of_use,omitempty"`
	Reason      string                  `json:"reason"`
	Network     string                  `json:"network,omitempty"`
	Networks    []NetworkVerdict        `json:"networks,omitempty"`
	Evidence    []model.AddressEvidence `json:"evidence"`
	Missing     []string                `json:"missing"`
	ObservedAt  string                  `json:"observed_at"`

	// Settled is set when no further witness can change the verdict.
	Settled bool `json:"-"`
	// Doubt names the stopped guests and the unknown DHCP range in sentences, if they are all that was not checked.
	Doubt string `json:"-"`
	// Assumption is the part of Reason that names the declared guests on which free relies.
	Assumption string `json:"-"`
}

// Brief names but the first few of those who were not asked, and counts the others.
func (c *AddressCheck) Brief() {
	const most = 9
	if n := len(c.Missing); n > most {
		c.Missing = append(slices.Clone(c.Missing[:most]), show.More(n-most, ""))
	}
}

// NetworkVerdict is the verdict for one layer-2 network.
type NetworkVerdict struct {
	Network string `json:"network"`
	Verdict string `json:"verdict"`
	Reason  string `json:"reason"`
}

// JudgeAddress weighs the evidence. In use and reserved need one good witness,
// free needs all of them.
func JudgeAddress(v model.AddressView) AddressCheck {
	c := AddressCheck{Address: v.Address.String(), Evidence: []model.AddressEvidence{}, Missing: []string{}, ObservedAt: show.At(v.At)}
	w := &weighing{v: v, c: &c}
	if len(v.Uplinks) > 0 {
		c.Network = fmt.Sprintf("%s on %s", v.Uplinks[0].Prefix.Masked(), v.Uplinks[0].Segment)
	}
	w.network()
	w.holders()
	w.neighbours()
	w.decide()
	return c
}

// weighing collects what speaks for which verdict.
type weighing struct {
	v        model.AddressView
	c        *AddressCheck
	used     string // the best reason for in_use
	running  string // a guest or container reports that it has the address
	seen     string // somebody answered before
	memory   string // somebody had it lately
	reserved string
	shared   string // why layer-2 answers prove nothing
	unsure   string // somebody may have it
	aside    string // somebody gets it with a rollback, or as a clone
	others   []NetworkVerdict
}

func (w *weighing) add(source string, found bool, strength, format string, args ...any) string {
	e := model.AddressEvidence{Source: source, Found: found, Strength: strength, Detail: show.Clean(fmt.Sprintf(format, args...))}
	if !slices.Contains(w.c.Evidence, e) {
		w.c.Evidence = append(w.c.Evidence, e)
	}
	return e.Detail
}

// network finds addresses that nobody may have: the first and last of their
// network, and the gateway.
func (w *weighing) network() {
	prefixes := slices.Concat(w.v.Networks, show.Each(w.v.Uplinks, func(u model.Uplink) netip.Prefix { return u.Prefix }))
	for _, p := range prefixes {
		if what := model.Edge(p, w.v.Address); what != "" {
			w.reserved = w.add("network", true, model.Strong, "%s address of %s", what, p.Masked())
		}
	}
	for _, r := range w.v.Ranges {
		// Half a network and more only says where machines are; a part of it is for some of them.
		isExact := r.Leased || slices.Contains([]string{"profile", "docker", "remembered"}, r.Source)
		most := !isExact && slices.ContainsFunc(prefixes, func(p netip.Prefix) bool { return p.Contains(w.v.Address) && r.Share(p) >= 0.5 })
		if r.First.Compare(w.v.Address) <= 0 && w.v.Address.Compare(r.Last) <= 0 && !most {
			w.reserved = w.add(r.Source, true, model.Configured, "in the %srange %s to %s of %s", show.If(r.Leased, "DHCP "), r.First, r.Last, r.Of)
		}
	}
}

// holders weighs who has the address by configuration, or was seen with it.
func (w *weighing) holders() {
	best := 0
	use := func(state, reason string) {
		if rank := useRank(state); rank >= best {
			best, w.used = rank, reason
		}
	}
	for _, h := range w.v.Holders {
		other, unsure := w.placeOf(h)
		switch {
		case h.Aside != "":
			w.aside = w.add(h.Source, true, model.Weak, "%s: only in its %s", h.Detail, h.Aside)
		case h.Source == "memory":
			if other == "" {
				w.memory = show.Clean(h.Detail)
			}
		case other != "":
			w.add(h.Source, true, model.Weak, "%s, but on %s: another network", h.Detail, other)
			w.elsewhere(other, show.ID(h.Detail)+" uses it")
		case unsure != "":
			w.unsure = w.add(h.Source, true, model.Weak, "%s; %s", h.Detail, unsure)
		case slices.Contains([]string{"sdn", "storage", "network", "file", "profile", "dhcp", "docker", "remembered"}, h.Source):
			w.reserved = w.add(h.Source, true, model.Configured, "%s", h.Detail)
		case h.Source == "config" || h.Source == "cloudinit":
			state := cmp.Or(h.State, model.Stopped)
			use(state, w.add(h.Source, true, model.Configured, "%s (%s)", h.Detail, state))
		default: // it tells itself, or its container's runtime does
			reason := w.add(h.Source, true, show.Either(h.Source == "container", model.Strong, model.Proof), "%s", h.Detail)
			use(h.State, reason)
			if h.State == model.Running {
				w.running = reason
			}
		}
	}
}

// useRank orders the holders of one address by how likely they are to use it.
func useRank(state string) int {
	switch state {
	case model.Stopped:
		return 0
	case model.Unknown:
		return 1
	}
	return 2
}

// placeOf names a holder's network where it is another one than that of the address, and
// says why where that cannot be told.
func (w *weighing) placeOf(h model.Holder) (other, unsure string) {
	unsure = h.Maybe
	if h.Segment == nil {
		return "", unsure
	}
	for _, u := range w.v.Uplinks {
		switch model.Relate(*h.Segment, h.Cluster, u, w.v.Nodes) {
		case model.Same:
			return "", ""
		case model.Unsure:
			unsure = fmt.Sprintf("%s may be the same network as %s on %s", h.Segment, u.Dev, u.Node)
		}
	}
	asked := w.v.On != nil && !w.v.On.Same(*h.Segment) || w.v.On == nil && len(w.v.Uplinks) > 0
	if unsure != "" || !asked {
		return "", unsure
	}
	return show.Either(h.Segment.Bridge == "", "no bridge", h.Segment.String()), ""
}

// elsewhere notes that the address is taken on another network. That counts unless
// the question named one.
func (w *weighing) elsewhere(network, who string) {
	if w.v.On == nil && !slices.ContainsFunc(w.others, func(o NetworkVerdict) bool { return o.Network == network }) {
		w.others = append(w.others, NetworkVerdict{Network: network, Verdict: model.InUse, Reason: who})
	}
}

// neighbours weighs what the nodes' tables know, and then what asking for the address
// brought.
func (w *weighing) neighbours() {
	seen := slices.SortedStableFunc(slices.Values(w.v.Seen), func(a, b model.NeighbourSeen) int { return cmp.Compare(a.Node, b.Node) })
	for _, n := range seen { // they were read side by side
		w.neighbour(n)
	}
	// A probe's entries replace those in Seen.
	hasEntry := slices.ContainsFunc(w.v.Probes, func(p *model.AddressProbe) bool {
		return slices.ContainsFunc(p.After, model.NeighbourSeen.Answered)
	})
	if len(w.v.Seen) == 0 && !hasEntry && w.memory == "" && len(w.v.Uplinks) > 0 && w.v.Uplinks[0].Guest == "" {
		w.add("neighbour", false, model.Weak, "not in any node's neighbour table")
	}
	for _, reason := range w.v.NotAsked {
		w.add("probe", false, model.Weak, "%s", reason)
	}
	for _, p := range w.v.Probes {
		if p.Answered {
			w.used = w.add("probe", true, model.Proof, "%s to a ping from %s", show.Join(" ", w.responder(p), "replied"), p.Node)
		} else {
			w.add("probe", false, model.Weak, "no reply to a ping from %s", p.Node)
		}
		for _, n := range p.After {
			w.neighbour(n)
		}
	}
}

// responder names the guest or node to whose MAC address a ping went, or returns "".
func (w *weighing) responder(p *model.AddressProbe) string {
	for _, n := range p.After {
		if owner := w.v.Owners[strings.ToLower(n.MAC)]; !n.MayBeProxy(owner) {
			return owner
		}
	}
	return ""
}

func (w *weighing) neighbour(n model.NeighbourSeen) {
	if !slices.ContainsFunc(w.v.Uplinks, func(u model.Uplink) bool { return u.Cluster == n.Cluster && u.Asker() == n.Node && u.Dev == n.Dev }) {
		w.add("neighbour", true, model.Weak, "%s has an entry on %s: another network", n.Node, n.Dev)
		if n.MAC != "" {
			w.elsewhere(show.ID(n.Dev)+" of "+n.Node, show.ID(n.MAC)+" replied for it")
		}
		return
	}
	owner := w.v.Owners[strings.ToLower(n.MAC)]
	who := show.Join(" with MAC ", owner, n.MAC)
	switch n.Grade() {
	case parse.GradeStatic:
		w.reserved = w.add("neighbour", true, model.Configured, "%s has a permanent entry on %s (%s)", n.Node, n.Dev, who)
	case parse.GradeAnswered, parse.GradeSeen:
		if n.MayBeProxy(owner) {
			w.shared = w.add("neighbour", true, model.Weak, "%s answers for %d addresses on %s: one machine, or proxy ARP, which proves nothing", n.MAC, n.Shared, n.Dev)
			return
		}
		if n.Grade() == parse.GradeAnswered {
			w.used = w.add("neighbour", true, model.Proof, "%s replied to %s on %s", who, n.Node, n.Dev)
			return
		}
		w.seen = w.add("neighbour", true, model.Weak, "%s was seen earlier by %s on %s", who, n.Node, n.Dev)
	case parse.GradeSilent:
		w.add("neighbour", false, model.Weak, "no ARP/NDP reply to %s on %s", n.Node, n.Dev)
	default:
		w.add("neighbour", false, model.Weak, "%s is still waiting for an ARP/NDP reply on %s", n.Node, n.Dev)
	}
}

func (w *weighing) decide() {
	c := w.c
	if w.seen == "" && w.used == "" && w.memory != "" {
		w.seen = w.add("neighbour", true, model.Weak, "%s", w.memory)
	}
	c.Settled = w.used != "" || w.reserved != ""
	switch {
	case w.used != "":
		c.Verdict, c.Reason = model.InUse, cmp.Or(w.running, w.used)
	case w.reserved != "":
		c.Verdict, c.Reason = model.Reserved, w.reserved
	case w.seen != "" && len(w.v.Probes) == 0:
		c.Verdict, c.Reason = model.InUse, w.seen
	default:
		c.Verdict, c.Reason = model.Unknown, w.unproven()
		w.missing()
	}
	if c.Reason == "" {
		c.Verdict, c.Reason = model.Free, "it is not configured anywhere and did not reply to a probe"+show.If(w.aside != "", "; but "+w.aside)
	}
	w.perNetwork()
}

// unproven is the first reason why the address is not proven free, or "".
func (w *weighing) unproven() string {
	switch {
	case w.shared != "":
		return w.shared
	case w.seen != "":
		return w.seen + " but does not reply now"
	case w.unsure != "":
		return w.unsure
	case w.v.Unprobed != "":
		return "it was not probed: " + w.v.Unprobed
	case w.isRouted():
		return ""
	case len(w.v.NotAsked) > 0:
		return "no node is on its network, and there was " + w.v.NotAsked[0]
	case len(w.v.Uplinks) == 0 && w.v.On != nil:
		return "no reachable node is on its network through " + w.v.On.String() + ", so it cannot be probed"
	case len(w.v.Uplinks) == 0:
		return "no reachable node is on its network or has a route to it, so it cannot be probed"
	case len(w.v.Probes) == 0:
		return "it has not been probed yet"
	case !silent(w.v.Probes):
		return "the probe is still pending; try again"
	}
	return ""
}

// isRouted reports whether the address was pinged through a router, where silence proves less than on layer 2.
func (w *weighing) isRouted() bool { return len(w.v.Uplinks) == 0 && len(w.v.Probes) > 0 }

// silent reports whether nobody answered on any network that was asked, and no answer is
// still awaited.
func silent(probes []*model.AddressProbe) bool {
	return !slices.ContainsFunc(probes, func(p *model.AddressProbe) bool {
		return len(p.After) == 0 || slices.ContainsFunc(p.After, func(n model.NeighbourSeen) bool { return n.Grade() != parse.GradeSilent })
	})
}

// missing names who could not be asked. Where nothing else stands against free,
// nobody showed a sign of the address.
func (w *weighing) missing() {
	c := w.c
	if c.Missing = show.Each(w.v.Missing, show.Clean); c.Reason != "" {
		c.Missing = append(c.Missing, show.Each(w.v.Unheard, show.Clean)...)
		return
	}
	if w.isRouted() {
		const doubt = "devices that ignore pings or are behind a firewall, because the ping had to pass a router"
		c.Missing = slices.Concat([]string{doubt}, c.Missing, show.Each(w.v.Unheard, show.Clean))
	}
	if len(c.Missing) == 0 {
		return
	}
	c.NoSignOfUse = len(w.others) == 0
	c.Reason = "no sign of use; not checked: " + c.firstMissing()
}

func (c AddressCheck) firstMissing() string {
	if len(c.Missing) < 2 {
		return strings.Join(c.Missing, "")
	}
	return fmt.Sprintf("%s (and %d more)", c.Missing[0], len(c.Missing)-1)
}

// perNetwork takes in that others have the address on other networks: which of
// them is meant, the question did not say.
func (w *weighing) perNetwork() {
	c := w.c
	if len(w.others) == 0 {
		return
	}
	if len(w.v.Uplinks) > 0 {
		c.Networks = append(c.Networks, NetworkVerdict{Network: w.v.Uplinks[0].Segment.String(), Verdict: c.Verdict, Reason: c.Reason})
	}
	c.Networks = append(c.Networks, w.others...)
	if c.Verdict == model.Free || c.Verdict == model.Unknown {
		c.Verdict, c.Reason = model.InUse, fmt.Sprintf("on another network, %s: %s", w.others[0].Network, w.others[0].Reason)
	}
}

// sentence is the verdict in words.
func (c AddressCheck) sentence() string {
	switch {
	case c.NoSignOfUse:
		return c.Address + " shows no sign of use. " + cmp.Or(c.Doubt, "Not checked: "+c.firstMissing()+".")
	case c.Verdict == model.Unknown:
		return "Cannot determine whether " + c.Address + " is free: " + c.Reason + "."
	}
	return c.Address + " is " + strings.ReplaceAll(c.Verdict, "_", " ") + ": " + c.Reason + "."
}

// Tables shows the check to people: the verdict, and what else was found or not.
func (c AddressCheck) Tables() []show.Table {
	var evidence []string
	for _, e := range c.Evidence {
		if e.Detail != c.Reason {
			evidence = append(evidence, e.Detail)
		}
	}
	t := show.Table{Title: c.sentence()}.Noted(show.Beside("Evidence", evidence...)...)
	if !c.NoSignOfUse {
		t = t.Noted(show.Beside("Not checked", c.Missing...)...)
	} else if c.Doubt == "" && len(c.Missing) > 1 { // the title has the first
		t = t.Noted(show.Beside("Also unchecked", c.Missing[1:]...)...)
	}
	for _, n := range c.Networks {
		t = t.Noted(fmt.Sprintf("on %s: %s (%s)", n.Network, strings.ReplaceAll(n.Verdict, "_", " "), n.Reason))
	}
	return []show.Table{t.Noted(show.If(len(c.Networks) > 0, "Select a network with --bridge vmbr0, or --bridge vmbr0.20 for VLAN 20.")).
		Noted(show.If(c.Verdict == model.Free, "Checked at "+c.ObservedAt+". This does not reserve the address."))}
}
