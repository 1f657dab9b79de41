package collect

import (
	"bytes"
	"cmp"

	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/show"
)

// ReadLogErrors returns the known errors in the logs of Docker containers. It finds none if
// they use another log driver or data directory. If some logs cannot be read,
// it returns the errors of the others too.
func ReadLogErrors(s *Session, p *DockerPlace, ids []string) (found []parse.LoggedError, err error) {
	read := func(batch []string) ([]parse.LoggedError, error) { return readBatchOfLogErrors(s, p, batch) }
	for _, part := range inBatches(ids, maxIDs, read, spoiledOutput) {
		found = append(found, part.value...)
		err = cmp.Or(err, part.err)
	}
	return found, err
}

func readBatchOfLogErrors(s *Session, p *DockerPlace, ids []string) (found []parse.LoggedError, err error) {
	p = cmp.Or(p.fallback, p)
	search := show.Either(p.Guest == nil, "log-errors", "errors") // in a guest, grep is within the guest's memory limit
	withoutGNU := needsGNU(p.Place.Subject(""), "the search of its containers' logs for known errors", "grep")
	withoutGNU.Command = p.Place.Type + "-docker-" + search // so that the limit holds no alert open
	if usesBusyBox(p.Entry, p.Guest) {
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
		return nil, failureOf(out)
	}
	if found, _, err = parse.DockerLogErrors(out.Stdout); err != nil {
		return nil, Unread(out.Form.ID, err)
	}
	return found, nil
}
