package addressbook

import (
	"net/netip"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
)

// A guess is a probe that a search begins before it knows its candidates. A wrong one costs a probe, and changes
// no answer.
type guess struct {
	view model.AddressView // has the probe once done is closed
	done chan struct{}
}

type guesses map[netip.Addr]*guess

// guess returns the first candidates by what is known so far. There are none while the DHCP range, and thus the
// order of the search, is unknown, and none in a recording, which must replay alike.
func (b *Book) guess(network netip.Prefix, first, last netip.Addr, count int) guesses {
	if count > mostGuesses || b.s.Via != nil || b.s.Env.Recording != "" {
		return nil
	}
	all := guesses{}
	queue, _ := b.searchQueue(network, first, last)
	for _, a := range queue {
		if len(all) == count || b.lacksRange(a) {
			break
		}
		if !b.isCandidate(a, network) {
			continue
		}
		v := b.view(a)
		if len(v.Uplinks) == 0 { // who can probe it is not known yet
			break
		}
		all[a] = &guess{v, make(chan struct{})}
	}
	return all
}

// send returns when all the probes have ended.
func (all guesses) send(b *Book) {
	var probes []func()
	for _, g := range all {
		probes = append(probes, func() {
			defer close(g.done)
			g.view = b.probe(g.view)
		})
	}
	concurrent.Together(probes...)
}

// probe is [Book.probe], which a guess may have begun.
func (all guesses) probe(b *Book) func(model.AddressView) model.AddressView {
	return func(v model.AddressView) model.AddressView {
		g := all[v.Address]
		if g == nil {
			return b.probe(v)
		}
		<-g.done
		return g.view
	}
}
