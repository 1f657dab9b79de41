package composefiles

import (
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Patience says how long a caller waits for the search for Compose files.
type Patience int

const (
	// WaitBriefly accepts the usual limit of the search.
	WaitBriefly Patience = iota
	// WaitUntilSure is for the list of stacks, and an answer that calls something free. A search that ran out of time is repeated
	// with a longer limit.
	WaitUntilSure
)

// A searchLimit is the number of seconds after which a machine ends the search.
type searchLimit int

const longSearch searchLimit = 9

func (l searchLimit) String() string { return strconv.Itoa(int(l)) }

// usualSearch gives a VM a second more, because its command also lists Docker's objects. A Docker host starts its
// filters once for each directory, so one with many needs the long limit.
func usualSearch(s *session.Session, p *docker.DockerPlace) searchLimit {
	switch {
	case p.IsReadAsVM():
		return 3
	case p.Guest == nil && firstPlan(s, p).IsSlow:
		return longSearch
	}
	return 2
}

func cutSearch() stackfiles.Machine {
	return stackfiles.Machine{Search: stackfiles.Search{IsCut: true}}
}

func slowSearch() error { return session.Errorf(show.Timeout, "the search did not finish in time") }
