package diagnosis

import (
	"slices"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/model/impact"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/symptom"
)

// A proof ties a fault to the hop that it breaks. Only prove creates one, and no fault is called the
// cause of an outage without it.
type proof struct {
	hop   Hop
	fault Fault
}

// prove requires a hop that fails, uses what has the fault, and shows a symptom that the fault produces.
// If the site can work in spite of the fault, one of the lines must point to it too. It returns nil otherwise.
func (o *Outage) prove(b Fault, lines []Line) *proof {
	h := o.hopWith(b)
	if h == nil || (b.mayBeHarmless() || o.workedInSpiteOf(b)) && !slices.ContainsFunc(lines, b.isWitnessedBy) {
		return nil
	}
	return &proof{*h, b}
}

// hopWith returns the first hop that fails as the fault would make it, or nil.
func (o *Outage) hopWith(b Fault) *Hop {
	return estate.Find(o.chain, func(h Hop) bool { return h.uses(b) && h.Shows.Has(b.produces(h)) })
}

// IsDueTo reports whether a fault is proven to cause the outage.
func (o *Outage) IsDueTo(b Fault, lines []Line) bool { return o.prove(b, lines) != nil }

// mayBeDueTo reports whether a hop that uses what has the fault may be failing at all.
func (o *Outage) mayBeDueTo(b Fault) bool {
	return o.hopWith(b) != nil || slices.ContainsFunc(o.chain, func(h Hop) bool {
		return h.Kind >= ServerHop && h.uses(b) && h.Shows.Has(symptom.NoService|symptom.ClientError)
	})
}

// workedInSpiteOf reports whether the site was seen to work well after something other than its server had failed.
func (o *Outage) workedInSpiteOf(b Fault) bool {
	const skew, betweenScans = time.Minute, time.Hour
	worked := o.Site.Front.Past.WorkedAt
	if o.Server.Fails() { // a login may have answered in its place
		worked = o.Server.Past.WorkedAt
	}
	workedAfter := func(at time.Time, margin time.Duration) bool { return !at.IsZero() && worked.Sub(at) > margin }
	isOther := b.Relation == Needed || b.Relation == Itself && b.isBehind(o.Server)
	return isOther && b.Stage == impact.Service && (workedAfter(b.Ended, skew) || workedAfter(b.LastWorked, betweenScans))
}

// HoldsData reports whether a database probably writes to a mount point. Others may hold only dumps.
func HoldsData(mountPoint string) bool {
	return mountPoint == "/" || estate.Below(mountPoint, "/var/lib")
}

func (b Fault) isOfDisk() bool { return b.Stage == impact.Mounts && !b.AboutDNS && b.Problem != nil }

// mayBeHarmless reports whether the fault is in something that many services work without, such as
// DNS. A database that cannot write its data is never harmless.
func (b Fault) mayBeHarmless() bool {
	return b.Marginal && (!b.isOfDisk() || !HoldsData(b.Problem.Key))
}

// isWitnessedBy reports whether an error is of the kind that the fault causes, or a client's error names its place.
func (b Fault) isWitnessedBy(line Line) bool {
	named := line.Gist.Mentions()
	if b.isOfDisk() && (named.Fault == logtext.NoSpace || named.Fault == logtext.ReadOnly) {
		return true
	}
	isNamed := func(s services.Service) bool {
		return line.Gist.Names(s.Name) || s.Container != nil && s.Container.Service != "" && line.Gist.Names(s.Container.Service)
	}
	isOfClient := (line.Relation == Itself || line.Relation == InFront) && (b.AboutDNS || !line.Writer.Overlaps(b.Target))
	return isOfClient && (b.AboutDNS && named.Fault == logtext.Unresolved || slices.ContainsFunc(b.Target.Services, isNamed) ||
		slices.Contains(named.Ports, uint16(b.Target.Port.Number)) && slices.ContainsFunc(named.Addresses, b.Target.Machine.Holds))
}

// First returns the index of the break at the first hop that fails. Of several there, it takes the one that
// no other explains, as a failed service does its closed port. Without a proof, it returns a break whose
// logs may supply one, or else -1. The breaks are in the order of the path, and the outage may be nil.
func First(breaks []Fault, o *Outage) int {
	const unproven = DependencyHop + 1
	place := func(b Fault) HopKind {
		if o == nil {
			return ServerHop
		}
		if p := o.prove(b, nil); p != nil {
			return min(p.hop.Kind, ServerHop) // a server fails with what it needs
		}
		return unproven
	}
	precedes := func(a, b Fault) bool {
		if place(a) != place(b) {
			return place(a) < place(b)
		}
		return a.precedence() < b.precedence()
	}
	first := -1
	for i, b := range breaks {
		if o != nil && !o.mayBeDueTo(b) {
			continue
		}
		if first < 0 || precedes(b, breaks[first]) {
			first = i
		}
	}
	return first
}
