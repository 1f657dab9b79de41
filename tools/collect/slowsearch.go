package collect

import (
	"strconv"
	"time"

	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// Patience says how long a caller waits for the search for Compose files.
type Patience int

const (
	// WaitBriefly accepts the usual limit of the search.
	WaitBriefly Patience = iota
	// WaitUnlessSlow is for lists, which hardly wait on a machine whose last search ran out of time.
	WaitUnlessSlow
	// WaitUntilSure is for an answer that calls something free. A search that ran out of time is repeated
	// with a longer limit.
	WaitUntilSure
)

// A searchLimit is the number of seconds after which a machine ends the search.
type searchLimit int

const longSearch searchLimit = 9

func (l searchLimit) String() string { return strconv.Itoa(int(l)) }

// usualSearch gives a VM a second more, because its command also lists Docker's objects.
func usualSearch(p *DockerPlace) searchLimit {
	if p.isReadAsVM() {
		return 3
	}
	return 2
}

func cutSearch() stackfiles.Machine {
	return stackfiles.Machine{Search: stackfiles.Search{IsCut: true}}
}

func slowSearch() error { return Errorf(show.Timeout, "the search did not finish in time") }

// slowSearchMemory is how long lists take a machine for slow, unless a search ends in time.
const slowSearchMemory = 24 * time.Hour

func (s *Session) hadSlowSearch(p *DockerPlace) bool {
	return time.Since(readList(s.seenFile(p)).SlowAt).Abs() < slowSearchMemory
}

func (s *Session) rememberSearch(p *DockerPlace, isSlow bool) {
	file := s.seenFile(p)
	list := readList(file)
	switch {
	case isSlow:
		list.SlowAt = time.Now()
	case list.SlowAt.IsZero():
		return
	default:
		list.SlowAt = time.Time{}
	}
	s.storeList(file, list)
}

// searchEndsSoon waits a moment for a search that began beside the list of containers, since a disk is often
// slow only once.
func (s *Session) searchEndsSoon(p *DockerPlace) bool {
	const moment = 200 * time.Millisecond
	select {
	case <-s.readAhead(p, cacheSearch):
		return true
	case <-time.After(moment):
		return false
	}
}
