package collect

// EarlySearch is for a call that will use [ReadStackFiles]. Its commands then run beside those that list containers.
var EarlySearch = &EarlyRead{OnReached: startInKnownVM, OnRunning: startSearch, OnListed: startMountSearch}

// SparingSearch is [EarlySearch] for a call with more urgent requests to guest agents, of which a node runs only
// four at once. In a VM that is new to it, the search begins only when it is asked for.
var SparingSearch = &EarlyRead{OnReached: startInKnownVM, OnRunning: withoutAgents(startSearch), OnListed: withoutAgents(startMountSearch)}

func usesAgent(s *Session, p *DockerPlace) bool { return p.isReadAsVM() && mayBundle(s, p.Guest) }

func withoutAgents(start EarlyStep) EarlyStep {
	return func(s *Session, p *DockerPlace) {
		if !usesAgent(s, p) {
			start(s, p)
		}
	}
}

// startInKnownVM saves a round in a VM that had containers at the last call. Its command
// reads nothing unless Docker runs.
func startInKnownVM(s *Session, p *DockerPlace) {
	if usesAgent(s, p) && hadContainers(s, p) {
		readAhead(s, p, cacheComposeFiles)
	}
}

func startSearch(s *Session, p *DockerPlace) {
	readAhead(s, p, cacheComposeFiles)
	readAhead(s, p, cacheObjects)
}

// startMountSearch needs the list of containers, whose files show which further filesystems to search.
func startMountSearch(s *Session, p *DockerPlace) {
	if p.hasRootDocker() && p.Guest != nil {
		readAhead(s, p, cacheSearch)
	}
}

// These only fill the session's cache, from which a later reader also gets any error.
func cacheComposeFiles(s *Session, p *DockerPlace) { _, _ = searchComposeFiles(s, p, usualSearch(p)) }
func cacheSearch(s *Session, p *DockerPlace)       { _, _ = searchDisks(s, p, usualSearch(p)) }
func cacheObjects(s *Session, p *DockerPlace)      { _, _ = readObjects(s, p) }
