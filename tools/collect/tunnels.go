package collect

import (
	"bytes"
	"errors"
	"strconv"

	"pvelens/tools/parse/busybox"
	"pvelens/tools/parse/cloudflared"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// SearchTunnels searches a guest, or with a nil p a Docker host, for cloudflared, and for its files below the roots
// of some of the machine's own processes. withLogs applies as far as logs may and can be read. Each call
// reads again.
func SearchTunnels(s *Session, e *Entry, p *Place, roots []procfs.PID, withLogs bool) (cloudflared.Search, error) {
	if host := findLogHost(s, p); withLogs && host != nil {
		e, p = host, nil
	}
	if withLogs && CheckLogAccess(s, e, p) == nil {
		// The gate may refuse them, and a large log may use up the time.
		if found, err := searchTunnelsOnce(s.Isolated(), e, p, roots, "lib"); err == nil || Unavailable(err) {
			return found, err
		}
	}
	return searchTunnelsOnce(s, e, p, roots, "none")
}

func searchTunnelsOnce(s *Session, e *Entry, p *Place, roots []procfs.PID, logs string) (cloudflared.Search, error) {
	values := show.Each(roots, func(pid procfs.PID) string { return strconv.Itoa(int(pid)) })
	values = append([]string{values[0], logs}, values[1:]...)
	place := MachineAt(e, p)
	if p != nil {
		values = append([]string{place.Vmid()}, values...)
	}
	if err := prepareLogRead(s, place, LogFiles); err != nil { // shows its automounts
		return cloudflared.Search{}, err
	}
	out, err := runForm(s, place, place.Kind()+"-cloudflared-state", values)
	if errors.As(err, new(automountError)) {
		return cloudflared.Search{}, NotInspectable("", AsError(err).Message)
	}
	switch says := func(text string) bool { return bytes.Contains(out.Stderr, []byte(text)) }; {
	case err != nil:
		return cloudflared.Search{}, err
	case busybox.Rejected(out.Stdout, out.Stderr), says("BusyBox"), says("grep: "):
		return cloudflared.Search{}, NotInspectable("", "that needs GNU find and grep")
	case out.Exit > 1, len(out.Stdout) == 0 && len(missingPath.ReplaceAll(out.Stderr, nil)) > 0, says("timeout: sending signal"):
		return cloudflared.Search{}, failureOf(out)
	}
	return cloudflared.Parse(out.Stdout), nil
}

// ReadTunnelOrigins reads how the rules in the files below the root of a guest's process ask their origins.
// It follows [SearchTunnels], which has shown the guest's automounts.
func ReadTunnelOrigins(s *Session, e *Entry, p *Place, root procfs.PID) (cloudflared.Search, error) {
	place := MachineAt(e, p)
	out, err := runForm(s, place, place.Kind()+"-cloudflared-origins", []string{place.Vmid(), strconv.Itoa(int(root))})
	if err != nil {
		return cloudflared.Search{}, err
	}
	if out.Exit > 1 || busybox.Rejected(out.Stdout, out.Stderr) {
		return cloudflared.Search{}, failureOf(out)
	}
	return cloudflared.Parse(out.Stdout), nil
}
