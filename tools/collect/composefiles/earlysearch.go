package composefiles

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/vm"
	"pvelens/tools/session"
)

// EarlySearch is for a call that will use [Read]. Its commands then run beside those that list containers.
var EarlySearch = &docker.EarlyRead{OnReached: startInKnownVM, OnRunning: startSearch, OnListed: startFirstSearch}

// SparingSearch is [EarlySearch] for a call with more urgent requests to guest agents, of which a node runs only
// four at once. In a VM that is new to it, the search begins only when it is asked for.
var SparingSearch = &docker.EarlyRead{OnReached: startInKnownVM, OnRunning: withoutAgents(startSearch), OnListed: withoutAgents(startFirstSearch)}

func usesAgent(s *session.Session, p *docker.DockerPlace) bool {
	return p.IsReadAsVM() && vm.MayBundle(s, p.Guest)
}

func withoutAgents(start docker.EarlyStep) docker.EarlyStep {
	return func(s *session.Session, p *docker.DockerPlace) {
		if !usesAgent(s, p) {
			start(s, p)
		}
	}
}

// startInKnownVM saves a round in a VM that had containers at the last call. Its command
// reads nothing unless Docker runs.
func startInKnownVM(s *session.Session, p *docker.DockerPlace) {
	if usesAgent(s, p) && docker.HadContainers(s, p) {
		startRememberedSearch(s, p)
	}
}

func startSearch(s *session.Session, p *docker.DockerPlace) {
	startRememberedSearch(s, p)
	if !p.IsReadAsVM() { // whose search lists them
		docker.ReadAhead(s, p, cacheObjects)
	}
}

func startRememberedSearch(s *session.Session, p *docker.DockerPlace) {
	if docker.LoadSearchPlan(s, p) != nil {
		docker.ReadAhead(s, p, cacheSearch)
	}
}

// startFirstSearch is for a machine that was never searched. The list of its containers shows where to look.
func startFirstSearch(s *session.Session, p *docker.DockerPlace) {
	if p.HasRootDocker() {
		docker.ReadAhead(s, p, cacheSearch)
	}
}

// These only fill the session's cache, from which a later reader also gets any error.
func cacheSearch(s *session.Session, p *docker.DockerPlace)  { searchFirst(s, p) }
func cacheObjects(s *session.Session, p *docker.DockerPlace) { _, _ = readObjects(s, p) }
