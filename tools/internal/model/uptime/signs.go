package uptime

import (
	"slices"
	"time"

	"pvelens/tools/internal/decode/probe"
	"pvelens/tools/show"
)

// A sign is one thing that a scan has seen of a site. An alert stores the signs that its site has lost,
// and ends when a scan has them all. It therefore needs no other record of what used to work. Signs are
// stored, so their text must not change.
type sign string

const (
	listed  sign = "listed" // the scan knows the site, in whatever state
	retired sign = "retired"
	// waived precedes a sign that can no longer be expected.
	waived sign = "waived"

	answers  sign = "answers"
	succeeds sign = "succeeds" // with a page or a redirect
	prompt   sign = "prompt"   // it is not slow
	resolves sign = "resolves"
	leads    sign = "leads" // its name resolves to its own machine, or to a public address

	certified sign = "certified"
	fits      sign = "fits"
	trusted   sign = "trusted"
)

func (s sign) of(subject string) string { return string(s) + " " + subject }

// signsOf returns the signs that hold, in a fixed order.
func (s *Site) signsOf(holds map[sign]bool) (signs []string) {
	for name, isSet := range holds {
		if isSet {
			signs = append(signs, name.of(s.URL()))
		}
	}
	slices.Sort(signs)
	return signs
}

// Signs returns what the probes of the site prove.
func (s *Site) Signs(now time.Time) []string {
	front := s.Front
	state, _ := s.Certificate(now)
	served := show.Either(front.Result.Certificate == nil, &probe.Certificate{}, front.Result.Certificate)
	// A handshake is the most that a limited site can show. A postponed request is waited for.
	wasRequested := front.Result.Outcome == probe.Answered || !front.Postponed
	signs := s.signsOf(map[sign]bool{
		listed:    true,
		answers:   s.Answers() && !front.Doubted && (wasRequested || front.Past.Usual == 0 || IsRefusal(front.Past.Usual)),
		succeeds:  wasRequested && front.Works() && front.Past.Succeeded() || s.Delivery.OnlyListens,
		prompt:    s.Answers() && s.timed().Past.Speed.Run.Count == 0,
		resolves:  s.Lookup == OtherMachine || s.Lookup == OwnOrPublic,
		leads:     s.Lookup == OwnOrPublic,
		certified: state == Valid,
		fits:      served.FitsName,
		trusted:   served.Trusted,
	})
	hasLogin := front.Past.Usual == unauthorized || front.Result.Outcome == probe.NeedsCertificate && !front.Fails()
	moot := s.signsOf(map[sign]bool{succeeds: hasLogin, resolves: s.Lookup == LookupOff, leads: s.Lookup == LookupOff})
	return slices.Concat(signs, s.Checks.signs(s.URL()), show.Each(moot, waived.of))
}

// Awaited returns the signs that end an outage of the site.
func (s *Site) Awaited() []string {
	return s.signsOf(map[sign]bool{
		answers:  true,
		succeeds: s.Front.Past.Succeeded(),
		resolves: s.NameInDoubt,
		leads:    s.NameInDoubt && !s.NameLedHereAt.IsZero(),

		sign(s.Checks.Failed): s.Checks.Failed != "",
	})
}

// AwaitedCertificate returns the signs that end a fault of its certificate.
func (s *Site) AwaitedCertificate() []string {
	return s.signsOf(map[sign]bool{certified: true, fits: s.Front.Past.Fitted && s.Front.Request.Name != "", trusted: s.Front.Past.Trusted})
}

// ListedSign says no more than that the site with a URL is known.
func ListedSign(url string) string { return listed.of(url) }

// RetiredSign says that the site with a URL is no longer watched, by its owner's choice.
func RetiredSign(url string) string { return retired.of(url) }

// A Progress is what a scan shows of an open alert about a site.
type Progress int

// The values of [Progress].
const (
	// Unlisted means that the scan does not know the site, as when probing is off.
	Unlisted Progress = iota
	Unproven
	// Withdrawn means that the alert no longer applies, although nothing was repaired.
	Withdrawn
	Recovered
)

// ProgressOf compares the signs that the alert about a URL awaits with those of a scan.
func ProgressOf(url string, awaited, present []string) Progress {
	has := func(s string) bool { return slices.Contains(present, s) }
	missing := slices.DeleteFunc(slices.Clone(awaited), has)
	switch {
	case len(missing) == 0:
		return Recovered
	case has(retired.of(url)), !slices.ContainsFunc(missing, func(s string) bool { return !has(waived.of(s)) }):
		return Withdrawn
	case has(listed.of(url)):
		return Unproven
	}
	return Unlisted
}
