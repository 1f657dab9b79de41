package appread

import (
	"slices"
	"strconv"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A volumeChoice says which volumes are searched. Any other value adds the one of that name to the anonymous ones.
type volumeChoice string

const (
	anonymousVolumes volumeChoice = "none"
	allVolumes       volumeChoice = "volumes"
)

// A databaseSearch runs host-database-files or its variant.
type databaseSearch struct {
	s *session.Session
	// subject names the guest or host. place runs the search, and is the node of an LXC guest.
	subject string
	place   *docker.DockerPlace
	// machine is the init process below whose root the volumes are, or 0.
	machine procfs.PID
	volumes volumeChoice
}

// A rootResult is what was found below the root of one process. With an error, there may be more.
type rootResult struct {
	appfiles.Listing
	err error
}

// hasFailed is false for a search that the profile, a recording or the machine's find does not offer.
func (r rootResult) hasFailed() bool { return r.err != nil && !session.CauseOf(r.err).IsLimit() }

// run has a result for each root. One that has too many files for the output or the time limit spoils no other.
func (d databaseSearch) run(roots []procfs.PID) map[procfs.PID]rootResult {
	slices.Sort(roots)
	var pids []string
	for _, pid := range roots {
		pids = append(pids, strconv.Itoa(int(pid)))
	}
	results := map[procfs.PID]rootResult{}
	var lastErr error
	var parts []searchPart
	for _, part := range batches.InBatches(pids, session.MaxInits, d.send, session.SpoiledOutput) {
		parts = append(parts, d.retryIfSlow(part)...)
	}
	for _, part := range parts {
		d.s.Tolerate(d.place.ProblemNode(), part.Err)
		for _, pid := range roots[:len(part.IDs)] {
			results[pid] = rootResult{part.Value[pid], part.Err}
		}
		roots = roots[len(part.IDs):]
		lastErr = part.Err
	}
	for _, pid := range roots { // which a failure of the machine has left unsent
		results[pid] = rootResult{err: lastErr}
	}
	return results
}

type searchPart = batches.BatchPart[map[procfs.PID]appfiles.Listing]

// mostShares is how many searches run at once on a machine.
const mostShares = 8

func (d databaseSearch) hasTimeToRetry() bool {
	limit := allowlist.TimeFactor(d.s.Profile.Slowness()).Of(allowlist.ByID("host-database-files").Timeout())
	deadline, hasDeadline := d.s.Ctx.Deadline()
	return !hasDeadline || time.Until(deadline) > limit*3/2
}

// retryIfSlow repeats a search that has timed out in several shares at once. A call has no time to halve it again and again.
func (d databaseSearch) retryIfSlow(part searchPart) []searchPart {
	hasTimedOut := part.Err != nil && session.AsError(part.Err).Code == show.Timeout
	if !hasTimedOut || len(part.IDs) == 1 || !d.hasTimeToRetry() {
		return []searchPart{part}
	}
	shares := slices.Collect(slices.Chunk(part.IDs, (len(part.IDs)+mostShares-1)/mostShares))
	return concurrent.Each(shares, func(pids []string) searchPart {
		listings, err := d.send(pids)
		return searchPart{IDs: pids, Value: listings, Err: err}
	})
}

// send also returns the files that a failed search has found.
func (d databaseSearch) send(pids []string) (map[procfs.PID]appfiles.Listing, error) {
	values := slices.Insert(slices.Clone(pids), 1, strconv.Itoa(int(d.machine)), string(d.volumes))
	out, err := docker.RunOn(d.s, d.place, "database-files", values...)
	listings, isExplained := appfiles.ParseListings(out.Stdout, out.Stderr)
	switch {
	case err != nil && session.SpoiledOutput(err):
		err = session.Wrapf(err, "%s", d.subject)
	case err != nil:
	case out.Exit == session.ExitTimedOut:
		err = session.Errorf(show.Timeout, "%s: %s exceeded its time limit", d.subject, out.Form.ID)
	case out.Exit == 1 && appfiles.LacksOptions(out.Stderr):
		err = machines.NeedsGNU(d.subject, "the search for databases", "find")
	case out.Exit > 1, out.Exit == 1 && !isExplained:
		err = session.Errorf(show.Internal, "%s: %s exited with status %d", d.subject, out.Form.ID, out.Exit)
	}
	if err != nil {
		for pid, listing := range listings {
			listings[pid] = appfiles.Listing{Files: listing.Files}
		}
	}
	return listings, err
}

// searchedFrom returns the machine whose find sees the processes of a place, or nil if there is none.
func searchedFrom(s *session.Session, place *docker.DockerPlace) *docker.DockerPlace {
	place = docker.WithFallback(s, place)
	switch {
	case place.Guest == nil:
		return place
	case place.Reach() != nil:
		return nil
	case place.Kind() == "lxc": // whose PIDs are those of its node
		return docker.NewDockerHost(place.Entry)
	case vm.UsesBusyBox(place.Entry, place.Guest): // whose find lacks the options
		return nil
	}
	return place
}
