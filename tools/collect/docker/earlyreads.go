package docker

import (
	"slices"
	"sync"

	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/session"
)

// An EarlyRead is something that a call will need of each machine with Docker, and that can begin while
// [ReadContainers] is still at work there. It only fills the session's cache, so it changes no result.
// The steps are in their order, and any may be nil.
type EarlyRead struct {
	// WithList has a VM's containers inspected by the command that lists them, whoever sends that first.
	WithList bool
	// OnReached runs before the machine's runtimes are looked for.
	OnReached EarlyStep
	// OnRunning runs once root's Docker is seen to run.
	OnRunning EarlyStep
	// OnListed runs once that Docker has been asked for its containers.
	OnListed EarlyStep
}

// An EarlyStep starts reads with [ReadAhead], and does not wait for them.
type EarlyStep func(*session.Session, *DockerPlace)

// EarlyInspection is for a call that will inspect containers, although something else may search their guests
// first. A scan need not declare it.
var EarlyInspection = &EarlyRead{WithList: true}

// earlyReads are those that a call has declared.
type earlyReads struct {
	mu       sync.Mutex
	declared []*EarlyRead
}

// Declare applies early reads to every machine that the call or one of its views asks from now on.
func Declare(s *session.Session, reads ...*EarlyRead) {
	all := session.Kept[earlyReads](s.CallMemory())
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, read := range reads {
		if !slices.Contains(all.declared, read) {
			all.declared = append(all.declared, read)
		}
		if read.WithList {
			vm.InspectWithSurveys(s)
		}
	}
}

// startEarlyReads runs one step of each declared read.
func startEarlyReads(s *session.Session, p *DockerPlace, stepOf func(*EarlyRead) EarlyStep) {
	all := session.Kept[earlyReads](s.CallMemory())
	all.mu.Lock()
	declared := all.declared
	all.mu.Unlock()
	for _, read := range declared {
		if step := stepOf(read); step != nil {
			step(s, p)
		}
	}
}

func onReached(r *EarlyRead) EarlyStep { return r.OnReached }
func onRunning(r *EarlyRead) EarlyStep { return r.OnRunning }
func onListed(r *EarlyRead) EarlyStep  { return r.OnListed }

// ReadAhead runs a read in the background, on a copy of the place.
func ReadAhead(s *session.Session, p *DockerPlace, read func(*session.Session, *DockerPlace)) {
	view, own := s.ForCheck().Isolated(), *p
	own.Listed = slices.Clone(p.Listed)
	go func() {
		defer concurrent.LogPanic()
		read(view, &own)
	}()
}
