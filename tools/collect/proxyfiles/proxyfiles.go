package proxyfiles

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read reads the filtered configuration below the roots of some processes, with at least the
// given filters. p is nil for a Docker host. Only a VM costs a Perl start.
func Read(s *session.Session, e *session.Entry, p *inventory.Place, wanted map[procfs.PID][]routes.Filter) (map[procfs.PID]routes.Root, error) {
	var pids []string
	for pid := range wanted {
		pids = append(pids, strconv.Itoa(int(pid)))
	}
	slices.Sort(pids)
	return session.Once(s, session.Question{Entry: e, Form: "proxy files " + machines.At(e, p).Vmid(), Values: strings.Join(pids, " ")},
		func() (map[procfs.PID]routes.Root, error) {
			var out []byte
			var err error
			switch {
			case p == nil:
				if _, err = guestos.ReadRuntimes(s, machines.At(e, nil)); err == nil { // shows its automounts
					out, err = searchProxies(pids, func(values []string) (session.Output, error) { return s.Exec(s.Ctx, e, "host-proxy-config", values...) })
				}
			case p.Type == "lxc":
				out, err = readInLXC(s, machines.At(e, p), pids, wanted)
			case vm.UsesBusyBox(e, p):
				return readWithBusyBox(s, e, p, pids)
			default:
				out, err = searchProxies(pids, func(values []string) (session.Output, error) {
					return guestos.RunInGuest(s, e, p, "proxy", "config", values...)
				})
			}
			return routes.Parse(out), err
		})
}

// searchProxies leaves out the containers of TrueNAS and of the snap if they are below an automount, such as /mnt.
func searchProxies(pids []string, send func(values []string) (session.Output, error)) ([]byte, error) {
	out, err := send(slices.Insert(slices.Clone(pids), 1, "1"))
	if errors.As(err, new(session.AutomountError)) {
		out, err = send(slices.Insert(slices.Clone(pids), 1, "0"))
	}
	return machines.Filtered(out, err)
}

// readInLXC lists the files first, so that no filter runs in vain or on a huge file.
func readInLXC(s *session.Session, p machines.Machine, pids []string, wanted map[procfs.PID][]routes.Filter) ([]byte, error) {
	if err := lxc.LookInto(s, p); err != nil {
		return nil, err
	}
	send := func(id string, pids []string) ([]byte, error) {
		return machines.Filtered(s.Exec(s.Ctx, p.Entry, id, slices.Insert(slices.Sorted(slices.Values(pids)), 1, p.Vmid())...))
	}
	listing, err := send("lxc-proxy-files", pids)
	if err != nil {
		return nil, err
	}
	roots := map[routes.Filter][]string{}
	for pid, root := range routes.Parse(listing) {
		for _, filter := range show.Only(wanted[pid], root.Needs) {
			roots[filter] = show.AppendOnce(roots[filter], strconv.Itoa(int(pid)))
		}
	}
	filters := slices.Sorted(maps.Keys(roots))
	tokens, errs := make([][]byte, len(filters)), make([]error, len(filters))
	concurrent.Parallel(filters, func(i int, filter routes.Filter) {
		tokens[i], errs[i] = send("lxc-"+string(filter), roots[filter])
	})
	for _, err := range errs {
		if err != nil {
			return nil, err
		}
	}
	return slices.Concat(listing, slices.Concat(tokens...)), nil
}

// readWithBusyBox is [Read] for a VM with BusyBox.
func readWithBusyBox(s *session.Session, e *session.Entry, p *inventory.Place, pids []string) (map[procfs.PID]routes.Root, error) {
	out, err := guestos.RunInGuest(s, e, p, "busybox", "proxy-config", pids...)
	switch {
	case err != nil:
		return nil, err
	case bytes.Contains(out.Stderr, []byte("grep: ")):
		return nil, session.Errorf(show.Unsupported, "grep could not filter the configuration")
	case out.Exit != 0: // find has skipped the filters after one that failed
		return nil, session.FailureOf(out)
	}
	return routes.ParseFragments(out.Stdout), nil
}
