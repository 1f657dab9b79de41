package scan

import (
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Target is a [judge.Target] with access to the collectors of package collect.
type Target struct {
	judge.Target
	// Session attributes whatever it misses to this run of the check.
	Session *session.Session
	Result  *Result
	// Cluster is nil in profile scope and for a host without cluster data.
	Cluster *Cluster
	// Entry is the SSH destination of Node. It is nil in profile scope, and in an Offline check
	// whose node cannot be reached.
	Entry *session.Entry
	// Place is set together with Guest, and Docker together with Runtime.
	Place  *inventory.Place
	Docker *docker.DockerPlace

	unreachable    error // why Entry is nil
	readsLogs      bool  // see Focus.Logs
	focused        bool  // only one machine is examined
	notApplicable  string
	notJudged      string
	decidesNothing bool // as if the check had not run
	settled        map[judge.FindingRef]bool
	listed         []string      // see judge.CheckTrace.Listed
	surveyed       *surveyedHost // set in host scope

	focusedGuest *inventory.Place // see Focus.Guest
}

// fork returns a copy of the target with an empty record of gaps.
func (t Target) fork() *Target {
	t.Session = t.Session.ForCheck()
	t.Session.Deep = t.Deep
	t.Reader = &t
	return &t
}

// Site returns the target's node as package collect names it.
func (t *Target) Site() inventory.Site { return inventory.Site{Cluster: t.Cluster.Of, Node: t.Node} }

// On returns a target that reads sources from another node of the same cluster.
func (t *Target) On(node string) *Target {
	other := *t
	other.Reader = &other
	other.Node = node
	other.Entry, other.unreachable = t.Cluster.Of.At(node)
	return &other
}

// Fetch implements [judge.Reader].
func (t *Target) Fetch(source judge.Input, args ...string) (any, error) {
	if t.Entry == nil {
		return nil, t.unreachable
	}
	value, err := session.HearAs(t.Session, t.Entry, source, source.Command(), source.Decode, args...)
	if err == nil && t.Place != nil {
		err = t.Session.Omitted(t.Entry, source.Command(), t.Place.VMID)
	}
	return value, err
}

// Miss implements [judge.Reader].
func (t *Target) Miss(err error) { t.Session.Miss(t.Node, err) }

// NotApplicable implements [judge.Reader].
func (t *Target) NotApplicable(reason string) { t.notApplicable = reason }

// NotJudged records that the check has not passed, although it has no finding and no read failed.
func (t *Target) NotJudged(reason string) { t.notJudged = reason }

// Zone implements [judge.Reader].
func (t *Target) Zone() *time.Location {
	if t.Entry == nil {
		return time.UTC
	}
	return inventory.ReadZone(t.Session, t.Entry)
}

// NotInspected records a permanent limit of the target, such as "guest-exec is disabled".
// The scan lists the subject once and stays complete.
func (t *Target) NotInspected(reason string) { t.Miss(session.NotInspectable(t.Subject, reason)) }

// LeftToDeepScan records that a routine scan skipped the check for this target.
func (t *Target) LeftToDeepScan() {
	t.Miss(session.Errorf(show.Unsupported, "left to a deep scan").WithCause(show.CauseDeepOnly))
}

// Settle states whether the check could decide the codes for a subject, whatever its gaps were.
// It must not be called concurrently.
func (t *Target) Settle(subject string, decided bool, codes ...string) {
	if t.settled == nil {
		t.settled = map[judge.FindingRef]bool{}
	}
	for _, code := range codes {
		t.settled[judge.FindingRef{Code: code, Subject: subject}] = decided
	}
}

// A Fact is data that several checks share and that takes more than one command to collect.
// Keep it in a package variable.
type Fact[T any] struct {
	// Scope says how often Collect runs: once per profile, cluster, node or guest. Collect must
	// use only the fields of the target that belong to that scope.
	Scope   judge.Scope
	Collect func(*Target) T
}

// Get returns the fact and adds the gaps of its collection to the calling check.
func (f *Fact[T]) Get(t *Target) T {
	result := f.collect(t)
	t.Session.Inherit(result.by)
	return result.value
}

// Peek is Get for a check whose outcome does not depend on the fact being complete.
func (f *Fact[T]) Peek(t *Target) T {
	result := f.collect(t)
	t.Session.InheritReads(result.by)
	return result.value
}

type collected[T any] struct {
	value T
	by    *session.Session
}

type factKey[T any] struct {
	fact    *Fact[T]
	cluster *Cluster
	name    string
}

func (f *Fact[T]) collect(t *Target) collected[T] {
	key := factKey[T]{fact: f, cluster: t.Cluster}
	switch f.Scope {
	case judge.ScopeProfile:
		key.cluster = nil
	case judge.ScopeNode:
		key.name = t.Node
	case judge.ScopeGuest, judge.ScopeContainer:
		key.name = t.Subject
	}
	result, _ := session.Once(t.Session, key, func() (collected[T], error) {
		collector := t.fork()
		return collected[T]{f.Collect(collector), collector.Session}, nil
	})
	return result
}
