package lxc

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/collect/batches"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadListeners reads the listening sockets of a node and its running containers, by VMID.
// A container that could not be read is absent.
func ReadListeners(s *session.Session, e *session.Entry) (map[int][]parse.Listener, error) {
	return readNamespaces(s, e, "listeners", parse.Listeners)
}

// ReadNetworks reads the IPv4 state of a node's running containers, by VMID.
// A container that could not be read is absent.
func ReadNetworks(s *session.Session, e *session.Entry) (map[int]parse.NetworkNamespace, error) {
	networks, err := readNamespaces(s, e, "lxc-routes", parse.NetworkNamespaces)
	if len(networks) == 0 {
		return networks, err
	}
	// Until a namespace gets its first IPv4 address, its route file is empty, like that of a
	// container that has stopped. Only the socket tables, which always have a heading, tell them apart.
	containers, _ := session.Hear(s, e, "lxc-services", parse.LXCServices)
	var unread []int
	for _, vmid := range initProcesses(containers) {
		if _, read := networks[vmid]; !read && ErrorFor(vmid, err) == nil {
			unread = append(unread, vmid)
		}
	}
	if unread == nil {
		return networks, err
	}
	sockets, _ := ReadListeners(s, e)
	networks = maps.Clone(networks) // the session shares it
	for _, vmid := range unread {
		if _, running := sockets[vmid]; running {
			networks[vmid] = parse.NetworkNamespace{Addresses: []netip.Addr{}}
		}
	}
	return networks, err
}

// ReadResolvers reads the DNS configuration of a node's running containers, by VMID.
// A container without a readable resolv.conf is absent.
func ReadResolvers(s *session.Session, e *session.Entry) (map[int]parse.Resolvers, error) {
	return readProcesses(s, e, "lxc-resolvers", parse.ParseResolvers, false)
}

// initProcesses maps the PID of each container's init process to its VMID.
func initProcesses(containers map[int]parse.Runtimes) map[string]int {
	vmids := map[string]int{}
	for vmid, container := range containers {
		if container.First != "" {
			vmids[container.First] = vmid
		}
	}
	return vmids
}

type namespaceTable interface {
	[]parse.Listener | parse.NetworkNamespace
}

// readNamespaces runs a command for the init process of the node and of each container.
func readNamespaces[T namespaceTable](s *session.Session, e *session.Entry, id string, parser func([]byte) (map[string]T, []parse.Note, error)) (map[int]T, error) {
	byVMID, err := readProcesses(s, e, id, parser, true)
	if err == nil && len(byVMID) == 0 {
		return nil, session.Errorf(show.Unsupported, "%s: /proc/PID/net could not be read", id)
	}
	return byVMID, err
}

// readProcesses runs a command for the init processes of containers, and returns its results by VMID. If it
// fails for single containers, the others are returned too; see [ErrorFor].
func readProcesses[T any](s *session.Session, e *session.Entry, id string, parser func([]byte) (map[string]T, []parse.Note, error), withNode bool) (map[int]T, error) {
	containers, err := session.Hear(s, e, "lxc-services", parse.LXCServices)
	if err != nil {
		return nil, err
	}
	type result struct {
		byVMID map[int]T
		err    error
	}
	r, err := session.Once(s, session.Question{Entry: e, Form: "by VMID " + id}, func() (result, error) {
		vmids := initProcesses(containers)
		if withNode {
			vmids["1"] = session.NodeNamespace
		}
		read := func(pids []string) (map[string]T, error) { return session.Hear(s, e, id, parser, pids...) }
		retry := batches.RetriesInHalves(s, id)
		byVMID := map[int]T{}
		failed := containerErrors{byVMID: map[int]error{}}
		omitted := s.AllOmitted(e, "lxc-services")
		for _, vmid := range slices.Sorted(maps.Keys(omitted)) {
			failed.error, failed.byVMID[vmid] = omitted[vmid], omitted[vmid]
		}
		readShare := func(pids []string) []batches.BatchPart[map[string]T] {
			return batches.InBatches(pids, session.MaxInits, read, retry)
		}
		shares := [][]string{slices.Sorted(maps.Keys(vmids))}
		if id == "sockets" || id == "listeners" {
			shares = sharesOf(s, shares[0])
		}
		for _, part := range slices.Concat(concurrent.Each(shares, readShare)...) {
			if part.Err != nil {
				vmid := vmids[part.IDs[0]]
				if len(part.IDs) > 1 || vmid == session.NodeNamespace || !retry(part.Err) {
					return result{}, part.Err
				}
				failed.error = session.Blame(e, vmid, part.Err)
				failed.byVMID[vmid] = failed.error
			}
			for _, pid := range part.IDs {
				if value, found := part.Value[pid]; found {
					byVMID[vmids[pid]] = value
				}
			}
		}
		if failed.error != nil {
			return result{byVMID, &failed}, nil
		}
		return result{byVMID, nil}, nil
	})
	err = cmp.Or(err, r.err)
	if err != nil && len(r.byVMID) == 0 && !session.CauseOf(err).IsLimit() {
		s.Grades().ConsultFailed(e, id)
	}
	return r.byVMID, err
}

// sharesOf divides the processes of a busy machine among commands that run side by side. For each namespace's TCP
// table, the kernel walks a hash table that grows with the node's memory, and one grep uses only one core.
// A recording holds the command once.
func sharesOf[P any](s *session.Session, pids []P) [][]P {
	const leastShare, mostShares = 10, 4
	shares := min(len(pids)/leastShare, mostShares)
	if shares < 2 || s.Via != nil || s.Env.Recording != "" {
		return [][]P{pids}
	}
	return slices.Collect(slices.Chunk(pids, (len(pids)+shares-1)/shares))
}

// containerErrors is a failure that concerns only some containers of a node.
type containerErrors struct {
	error
	byVMID map[int]error
}

func (e containerErrors) Unwrap() error { return e.error }

// ErrorFor narrows the error of a read of all of a node's containers to one of them. It is nil
// if only others failed.
func ErrorFor(vmid int, err error) error {
	if failed, ok := errors.AsType[*containerErrors](err); ok {
		return failed.byVMID[vmid]
	}
	return err
}
