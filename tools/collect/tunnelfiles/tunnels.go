package tunnelfiles

import (
	"bytes"
	"errors"
	"strconv"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/parse/cloudflared"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Search searches a guest, or with a nil p a Docker host, for cloudflared, and for its files below the roots
// of some of the machine's own processes. withLogs applies as far as logs may and can be read. Each call
// reads again.
func Search(s *session.Session, e *session.Entry, p *inventory.Place, roots []procfs.PID, withLogs bool) (cloudflared.Search, error) {
	if host := rawlogs.FindHost(s, p); withLogs && host != nil {
		e, p = host, nil
	}
	if withLogs && rawlogs.CheckAccess(s, e, p) == nil {
		// The gate may refuse them, and a large log may use up the time.
		if found, err := searchOnce(s.Isolated(), e, p, roots, "lib"); err == nil || session.Unavailable(err) {
			return found, err
		}
	}
	return searchOnce(s, e, p, roots, "none")
}

func searchOnce(s *session.Session, e *session.Entry, p *inventory.Place, roots []procfs.PID, logs string) (cloudflared.Search, error) {
	values := show.Each(roots, func(pid procfs.PID) string { return strconv.Itoa(int(pid)) })
	values = append([]string{values[0], logs}, values[1:]...)
	place := machines.At(e, p)
	if p != nil {
		values = append([]string{place.Vmid()}, values...)
	}
	if err := rawlogs.Prepare(s, place, rawlogs.LogFiles); err != nil { // shows its automounts
		return cloudflared.Search{}, err
	}
	out, err := guestos.RunForm(s, place, place.Kind()+"-cloudflared-state", values)
	if errors.As(err, new(session.AutomountError)) {
		return cloudflared.Search{}, session.NotInspectable("", session.AsError(err).Message)
	}
	switch says := func(text string) bool { return bytes.Contains(out.Stderr, []byte(text)) }; {
	case err != nil:
		return cloudflared.Search{}, err
	case busybox.LacksPrlimit(out.Stdout, out.Stderr):
		return cloudflared.Search{}, session.NotInspectable("", "that needs GNU find and grep, and prlimit")
	case busybox.Rejected(out.Stdout, out.Stderr), says("BusyBox"), says("grep: "):
		return cloudflared.Search{}, session.NotInspectable("", "that needs GNU find and grep")
	case out.Exit > 1, len(out.Stdout) == 0 && len(rawlogs.MissingPath.ReplaceAll(out.Stderr, nil)) > 0, says("timeout: sending signal"):
		return cloudflared.Search{}, session.FailureOf(out)
	}
	return cloudflared.Parse(out.Stdout), nil
}

// ReadOrigins reads how the rules in the files below the root of a guest's process ask their origins.
// It follows [Search], which has shown the guest's automounts.
func ReadOrigins(s *session.Session, e *session.Entry, p *inventory.Place, root procfs.PID) (cloudflared.Search, error) {
	place := machines.At(e, p)
	out, err := guestos.RunForm(s, place, place.Kind()+"-cloudflared-origins", []string{place.Vmid(), strconv.Itoa(int(root))})
	if err != nil {
		return cloudflared.Search{}, err
	}
	if out.Exit > 1 || busybox.Rejected(out.Stdout, out.Stderr) {
		return cloudflared.Search{}, session.FailureOf(out)
	}
	return cloudflared.Parse(out.Stdout), nil
}
