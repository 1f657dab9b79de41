package docker

import (
	"bytes"
	"cmp"

	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadLogErrors returns the known errors in the logs of Docker containers. It finds none if
// they use another log driver or data directory. If some logs cannot be read,
// it returns the errors of the others too.
func ReadLogErrors(s *session.Session, p *DockerPlace, ids []string) (found []parse.LoggedError, err error) {
	read := func(batch []string) ([]parse.LoggedError, error) { return readBatchOfLogErrors(s, p, batch) }
	for _, part := range batches.InBatches(ids, maxIDs, read, session.SpoiledOutput) {
		found = append(found, part.Value...)
		err = cmp.Or(err, part.Err)
	}
	return found, err
}

func readBatchOfLogErrors(s *session.Session, p *DockerPlace, ids []string) (found []parse.LoggedError, err error) {
	p = cmp.Or(p.Fallback, p)
	search := show.Either(p.Guest == nil, "log-errors", "errors") // in a guest, grep is within the guest's memory limit
	withoutGNU := machines.NeedsGNU(p.Place.Subject(""), "the search of its containers' logs for known errors", "grep")
	withoutGNU.Command = p.Place.Type + "-docker-" + search // so that the limit holds no alert open
	if vm.UsesBusyBox(p.Entry, p.Guest) {
		return nil, withoutGNU
	}
	out, err := runProgram(s, p, "docker", search, ids...)
	if err != nil {
		return nil, err
	}
	if busybox.Rejected(out.Stdout, out.Stderr) {
		return nil, withoutGNU
	}
	if out.Exit == 2 && bytes.Contains(out.Stderr, []byte("memory exhausted")) {
		return nil, session.FailureOf(out)
	}
	if found, _, err = parse.DockerLogErrors(out.Stdout); err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	return found, nil
}
