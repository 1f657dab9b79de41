package docker

import (
	"context"
	"slices"
	"sync"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Inspecting a guest's containers takes a round of its own, yet most later reads need only their list.
// A call declares those reads beforehand, and they run beside the inspection. They only fill the session's
// cache, where the code that uses them finds the reply or waits for it. So they change no result.

// A listedRead is declared by [WhenListed].
type listedRead struct {
	ctx      context.Context
	isWanted func(*DockerPlace) bool
	read     func(*session.Session, []*DockerPlace)
	running  sync.WaitGroup
}

// listedReads are those that a call has declared and not yet waited for.
type listedReads struct {
	mu       sync.Mutex
	declared []*listedRead
}

// WhenListed makes [ReadContainers], in any view of the call, start read for each wanted machine as soon
// as its runtimes have listed their containers. read gets copies of their places, which may lack the details
// of containers, and a view whose problems are dropped. It must send only what the call will need, and only
// through the session's cache. wait ends the declaration, and returns when all its reads have ended.
func WhenListed(s *session.Session, isWanted func(*DockerPlace) bool, read func(view *session.Session, runtimes []*DockerPlace)) (wait func()) {
	Declare(s, EarlyInspection)
	all, own := session.Kept[listedReads](s.CallMemory()), &listedRead{ctx: s.Ctx, isWanted: isWanted, read: read}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.declared = append(all.declared, own)
	return func() {
		all.mu.Lock()
		all.declared = slices.DeleteFunc(all.declared, func(r *listedRead) bool { return r == own })
		all.mu.Unlock()
		own.running.Wait()
	}
}

// startListedReads does not wait, so that a read that hangs delays only those who need it.
func startListedReads(s *session.Session, runtimes []*DockerPlace) {
	all := session.Kept[listedReads](s.CallMemory())
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, r := range all.declared {
		if !r.isWanted(runtimes[0]) {
			continue
		}
		// As a check's view, it leaves a trace of its reads in the cache.
		view, copies := s.ForCheck().Isolated(), show.Each(runtimes, (*DockerPlace).asListed)
		view.Ctx = r.ctx
		r.running.Go(func() {
			defer concurrent.LogPanic()
			r.read(view, copies)
		})
	}
}

// asListed returns a copy with the containers that are known so far.
func (p *DockerPlace) asListed() *DockerPlace {
	own := *p
	own.Listed, own.Containers = nil, slices.Clone(p.Containers)
	if p.isInspected {
		return &own
	}
	status := map[string]string{}
	for _, c := range p.Listed {
		status[c.ID] = show.Clean(c.Status)
	}
	own.Containers = model.ContainersOf(p.Place, p.Listed, nil)
	for i, c := range own.Containers {
		own.Containers[i].Status = status[c.ID]
	}
	return &own
}
