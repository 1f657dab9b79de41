package batches

import (
	"errors"
	"slices"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// One container can make a command fail for its whole batch, with a file that exceeds the
// command's memory, output or time limit, or with a mount over a file. Retrying in halves confines the failure to it.

// A BatchPart is the result of a command for some containers.
type BatchPart[T any] struct {
	IDs   []string
	Value T
	Err   error
}

// InBatches reads ids in batches of the given size, and splits a batch for as long as retry
// accepts its error. It stops at a batch that fails for a reason that all containers share.
func InBatches[T any](ids []string, size int, read func([]string) (T, error), retry func(error) bool) (parts []BatchPart[T]) {
	for batch := range slices.Chunk(ids, size) {
		parts = append(parts, inHalves(batch, read, retry)...)
		if last := parts[len(parts)-1]; last.Err != nil && !retry(last.Err) {
			break
		}
	}
	return parts
}

func inHalves[T any](ids []string, read func([]string) (T, error), retry func(error) bool) []BatchPart[T] {
	value, err := read(ids)
	if err == nil || len(ids) == 1 || !retry(err) {
		return []BatchPart[T]{{ids, value, err}}
	}
	first, second := halves(ids)
	return append(inHalves(first, read, retry), inHalves(second, read, retry)...)
}

func halves(ids []string) (first, second []string) { return ids[:len(ids)/2], ids[len(ids)/2:] }

// HearInBatch is Hear for a batch of PIDs, or for the largest part of it that holds pid and can
// be read. vmid is the container of pid.
func HearInBatch[T any](s *session.Session, e *session.Entry, id string, parser func([]byte) (T, []parse.Note, error), batch []string, pid string, vmid int) (T, error) {
	retry := RetriesInHalves(s, id)
	for {
		value, err := session.Hear(s, e, id, parser, batch...)
		switch {
		case err == nil, session.CauseOf(err).IsLimit():
			return value, err
		case !retry(err):
			s.Grades().ConsultFailed(e, id)
			return value, err
		case len(batch) == 1:
			s.Grades().ConsultFailed(e, id)
			return value, session.Blame(e, vmid, err)
		}
		first, second := halves(batch)
		batch = show.Either(slices.Contains(first, pid), first, second)
	}
}

// RetriesInHalves also accepts a timeout, if the call can afford both halves to time out again
// and still finish.
func RetriesInHalves(s *session.Session, id string) func(error) bool {
	return func(err error) bool {
		if session.AsError(err).Code != show.Timeout {
			return session.SpoiledOutput(err) || errors.As(err, new(session.MountedFileError))
		}
		deadline, limited := s.Ctx.Deadline()
		limit := allowlist.TimeFactor(s.Profile.Slowness()).Of(allowlist.ByID(id).Timeout())
		return !limited || time.Until(deadline) > 3*limit
	}
}
