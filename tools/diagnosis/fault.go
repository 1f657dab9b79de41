package diagnosis

import (
	"slices"
	"time"

	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/model/uptime"
)

// A Role says how much a problem explains.
type Role string

// The roles.
const (
	Cause Role = "cause"
	// Symptom is a failure whose reason is not established.
	Symptom Role = "symptom"
	// Problem needs attention, but is not known to keep anything from working.
	Problem Role = "problem"
)

// A Relation says what something on the path is to the subject.
type Relation string

// The relations, nearest first.
const (
	Itself  Relation = "subject"
	Needed  Relation = "dependency"
	InFront Relation = "proxy"
	// Beside is not on the path, but in one of its machines.
	Beside Relation = "same_machine"
)

// A Fault is something on the path that is broken, or may be.
type Fault struct {
	// Target is where it is, and Relation what that is to the subject.
	Target   locate.Target
	Relation Relation
	Stage    impact.Stage
	// Role is Cause or Symptom.
	Role Role
	// Clause names its machine. Brief is a shorter one, or zero.
	Clause, Brief phrase.Clause
	// Outside is set for a tunnel, which no probe passes. It says which sites are unreachable, and why.
	Outside string
	// Detail holds sentences that explain it, if Rows do not.
	Detail string
	Rows   []Row
	// Problem is set if a finding describes it. Its remedy applies unless Next is set.
	Problem *judge.RootCause
	Next    string
	// Replaces is the container that following Next would recreate, for a fault that its log shows. It can be nil.
	Replaces *model.Container
	// Guarded is the whole remedy of Next, if that recreates containers. It can have their rescue.
	Guarded *judge.Remedy
	// Route is the key that a finding about its route would have.
	Route string
	// Obstacle is set if it keeps a connection from being made.
	Obstacle *hop.Obstacle
	// Device is set if a listed device is at fault. Target is then its client.
	Device *uptime.DeviceFault
	// Hop uses what is broken, and Produces is how that then fails. If they are zero, they follow from
	// Relation and Stage.
	Hop      HopKind
	Produces symptom.Set
	// Error is set if only that message shows the fault, and Target is then its writer. Confirmed is set if
	// a filesystem was seen to be in the state that it reports.
	Error     *Line
	Confirmed bool
	// Client is the unit that needs a broken dependency, if that is known.
	Client string
	// Accepted is set for a suspect that the owner has accepted.
	Accepted *judge.Finding
	// AboutDNS is set if it keeps the subject from resolving names.
	AboutDNS bool
	// Marginal is set if it need not stop the subject, and Outgoing if it is on the way to a dependency.
	Marginal, Outgoing bool
	// Standing is set if a scan has found it while the site worked.
	Standing bool
	// Follows is set if another fault is nearer to its reason.
	Follows bool
	// IsAbsence is set if the site shows that its route, container or guest is gone.
	IsAbsence bool
	// IsTakenDown is set if its whole stack was taken down, which is probably intended.
	IsTakenDown bool
	// DeadPort is set for a published port without a listener, if the subject has more than that port.
	DeadPort DeadPort
	// OnlySlows is set for load, which can explain a timeout but no other failure.
	OnlySlows bool
	// Began is when it first failed, Ended when its container exited, and LastWorked when a scan last saw it
	// work. All can be zero.
	Began, Ended, LastWorked time.Time
}

// A DeadPort says what it means that nothing listens behind a published port.
type DeadPort int

// The kinds.
const (
	// UnusedPort is not known to have worked. Many Compose files publish the ports of optional features.
	UnusedPort DeadPort = iota + 1
	// LostPort has lost its listener, or leads past it.
	LostPort
)

// A Row is one line of evidence for a fault.
type Row struct {
	Label RowLabel
	Text  string
}

// A RowLabel says what a [Row] shows.
type RowLabel string

// The labels.
const (
	RouteRow    RowLabel = "route"
	ChangedRow  RowLabel = "changed"
	FirewallRow RowLabel = "firewall"
	NeedsRow    RowLabel = "needs"
	AddressRow  RowLabel = "address"
	PortRow     RowLabel = "port"
	NameRow     RowLabel = "name"
	FileRow     RowLabel = "file"
	MountRow    RowLabel = "mount"
	PackageRow  RowLabel = "package"
	StackRow    RowLabel = "stack"
	UnitRow     RowLabel = "unit"
)

// Faults is what is wrong on the path to a subject.
type Faults struct {
	// Break is the one that [First] chose, or nil. OtherBreaks are independent of it.
	Break       *Fault
	OtherBreaks []Fault
	// AllBreaks also has those that [First] passed over, of which a log may still prove one.
	AllBreaks []Fault
	// Suspects could explain trouble, but are also found on healthy systems.
	Suspects []Fault
	// Replacement is that of the container with the break, or without a break, of the subject. It can be nil.
	Replacement *Replacement
}

// A Replacement says how a container was recreated since it last worked.
type Replacement struct {
	Container locate.Target
	// Predicate continues its name.
	Predicate string
	OfImage   bool
	// IsBare is set if nothing that can be seen is different.
	IsBare bool
	// IsOnlyChange is set if nothing else is known to have changed.
	IsOnlyChange bool
}

// HasLocalReason reports whether a symptom shows a fault that no dependency causes.
func (b Fault) HasLocalReason() bool {
	return b.Problem != nil && b.Problem.Findings[0].HasLocalReason()
}

// IsStoppedByHand reports whether the fault is a container that was told to stop, which no dependency explains.
func (b Fault) IsStoppedByHand() bool {
	if len(b.Target.Services) != 1 || b.Stage != impact.Service {
		return false
	}
	c := b.Target.Services[0].Container
	return c != nil && c.ManuallyStopped && c.StartError == ""
}

// couldNotStart reports whether a program has failed for a reason of its own, or before it ran.
func (b Fault) couldNotStart() bool {
	hasStartError := func(s services.Service) bool { return s.Container != nil && s.Container.StartError != "" }
	return b.HasLocalReason() || slices.ContainsFunc(b.Target.Services, hasStartError)
}

// Remedy has the commands of the fault's finding, unless the path gave other advice.
func (b Fault) Remedy() *judge.Remedy {
	if b.Guarded != nil {
		return b.Guarded
	}
	if c := b.Problem; c != nil && b.Next == "" {
		return c.Remedy
	}
	return Advice(b.Next)
}

// Advice is that of its remedy, or "".
func (b Fault) Advice() string { return model.ValueOr(b.Remedy(), judge.Remedy{}).Advice }

// withoutErrorBefore drops what a check has cited from an earlier run. Unlike a full log, the search of a
// check does not show when a unit was restarted. The fault may be nil.
func (b *Fault) withoutErrorBefore(run time.Time) *Fault {
	if b == nil || b.Problem == nil || !b.Clause.CitesLog {
		return b
	}
	cited := b.Problem.Findings[0].Wording().Citation
	if cited.LoggedAt == 0 || cited.LoggedAt >= run.Unix() {
		return b
	}
	plain := *b
	plain.Clause.Predicate, plain.Clause.CitesLog, plain.Next = cited.Predicate, false, cited.Advice
	return &plain
}

// isOnTheWay reports whether the fault keeps requests from arriving at a service that may be in order.
func (b Fault) isOnTheWay() bool {
	return b.Stage == impact.Proxy || b.Stage == impact.Network || b.Stage == impact.Firewall
}

func (b Fault) isInFront() bool { return b.Relation == InFront || b.Stage == impact.Proxy }

// A precedence decides between the breaks of one hop. An earlier one can be the reason for a later one.
type precedence int

const (
	rootCause precedence = iota
	ownReason
	failedDependency
	ownFailure
	possiblyHarmless
	consequence
)

func (b Fault) precedence() precedence {
	switch isOwn := b.Relation == Itself; {
	case b.Follows:
		return consequence
	case b.Marginal, b.Standing:
		return possiblyHarmless
	case isOwn && b.Outgoing:
		return ownReason
	case b.isInFront(), isOwn && (b.Role == Cause || b.Stage == impact.Node):
		return rootCause
	case isOwn && b.Stage == impact.Service && (b.HasLocalReason() || b.IsStoppedByHand()):
		return ownReason
	case !isOwn, b.Stage == impact.Dependency:
		return failedDependency
	}
	return ownFailure
}

// Independent returns the breaks that would remain after the repair of the first, which may be nil.
func Independent(breaks []Fault, first *Fault) []Fault {
	var found []Fault
	if first != nil {
		found = append(found, *first)
	}
	known := len(found)
	if first == nil && len(breaks) > 0 {
		found = append(found, breaks[First(breaks, nil)])
	}
	for _, b := range breaks {
		if !b.Follows && !slices.ContainsFunc(found, b.mayFollowFrom) {
			found = append(found, b)
		}
	}
	return found[known:]
}

// IsSame reports whether two faults are one, seen on different paths.
func (b Fault) IsSame(other Fault) bool {
	switch {
	case b.Problem != nil && other.Problem != nil:
		return SameProblem(*b.Problem, *other.Problem)
	case b.Device != nil || other.Device != nil:
		return b.Device != nil && other.Device != nil && b.Device.Host == other.Device.Host && b.Device.Port == other.Device.Port
	}
	isOfMachine := b.Stage == impact.Node || b.Stage == impact.Guest || len(b.Target.Services) == 0 || len(other.Target.Services) == 0
	isSamePlace := b.Target.Machine == other.Target.Machine && (isOfMachine || b.Target.Overlaps(other.Target))
	return isSamePlace && b.Stage == other.Stage && b.Role == other.Role && b.Outgoing == other.Outgoing
}

// mayFollowFrom reports whether another break could explain this one.
func (b Fault) mayFollowFrom(other Fault) bool {
	together := b.Target.Machine == other.Target.Machine
	switch {
	case b.IsSame(other):
		return true
	case together && b.Obstacle != nil && other.Obstacle != nil:
		return b.Obstacle.Kind == other.Obstacle.Kind && (b.Obstacle.Kind == hop.Routing || b.Obstacle.AtServer == other.Obstacle.AtServer)
	case b.Role == Cause, b.HasLocalReason():
		return false
	}
	return together || b.Relation == Itself && !other.isInFront()
}

// SameProblem reports whether two problems have the same cause.
func SameProblem(a, b judge.RootCause) bool {
	return a.Code == b.Code && a.Subject == b.Subject && a.Key == b.Key
}

// PathOf is the zero value for a code whose findings are not placed on the path.
func PathOf(code string) impact.Path {
	p := judge.RuleOf(code).Path
	if p.Scope == impact.Connections {
		return impact.Path{}
	}
	return p
}

// RoleOf says whether a problem may be called a cause.
func RoleOf(c judge.RootCause) Role {
	if len(c.Findings) > 0 && c.Findings[0].IsLatent() {
		return Problem
	}
	switch PathOf(c.Code).Effect {
	case impact.Symptom:
		return Symptom
	case impact.Breaks:
		return Cause
	}
	explains := slices.ContainsFunc(c.Members, func(f judge.FindingRef) bool { return PathOf(f.Code).Effect == impact.Symptom })
	if explains {
		return Cause
	}
	return Problem
}
