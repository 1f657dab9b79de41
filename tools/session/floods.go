package session

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"pvelens/allowlist"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A search of /proc reads all containers of a node, and has no arguments to split. If it is
// flooded, it is repeated by PID for each container, and its readers get the joined output.

// A procSearch says how to repeat a search.
type procSearch struct {
	byPID      string // the command
	terminator byte   // of its records
}

var procSearches = map[string]procSearch{
	"processes":    {"processes-by-pid", '\n'},
	"lxc-services": {"lxc-services-by-pid", '\n'},
	"node-access":  {"node-access-by-pid", 0},
}

// mostProcesses bounds the commands that are spent on one container.
const mostProcesses = 50 * MaxInits

// omittedKey is the cache key of the containers that a search has left out.
type omittedKey Question

// AllOmitted returns why containers are missing from a search that has been read, by VMID.
func (s *Session) AllOmitted(e *Entry, id string) map[int]error {
	stored, _ := s.root().once.values.Load(omittedKey{Entry: e, Form: id})
	byVMID, _ := stored.(map[int]error)
	return byVMID
}

// Omitted returns an error if a command that has been read lacks a container, or with
// [NodeNamespace] the node's own processes, because its output was flooded.
func (s *Session) Omitted(e *Entry, id string, vmid int) error {
	err := s.AllOmitted(e, id)[vmid]
	if err != nil {
		s.Grades().ConsultFailed(e, id)
	}
	return err
}

// floodedSearch returns the bytes of each process in a search of /proc that failed because of its
// size. A slow node reaches the time limit before the output limit.
func floodedSearch(out Output) map[procfs.PID]int {
	const timedOut = 124
	search, ok := procSearches[out.Form.ID]
	if ok && (out.Truncated || out.Exit == timedOut && len(out.Stdout) > out.Form.Cap/8) {
		return procfs.Sizes(out.Stdout, search.terminator)
	}
	return nil
}

// searchInParts repeats a flooded search without the containers that print too much. For any other
// failed command, it returns failure.
func (s *Session) searchInParts(ctx context.Context, e *Entry, out Output, failure error) (Output, error) {
	id, sizes := out.Form.ID, floodedSearch(out)
	if len(sizes) == 0 {
		return out, failure
	}
	parts := s.Isolated()
	parts.reads = nil // the search as a whole is the source
	listing, err := parts.output(ctx, e, "process-owners", nil)
	if err != nil {
		return out, parts.blameFlood(ctx, e, out, failure, err)
	}
	owners := procfs.ParseOwners(listing)
	if len(owners) == 0 {
		return out, failure
	}
	pids := map[int][]string{}
	for _, pid := range slices.Sorted(maps.Keys(owners)) {
		pids[owners[pid]] = append(pids[owners[pid]], strconv.Itoa(int(pid)))
	}
	culprit, blamed := mainOwner(sizes, owners)
	vmids := slices.Sorted(maps.Keys(pids))
	outputs, errs := make([][]byte, len(vmids)), make([]error, len(vmids))
	concurrent.Parallel(vmids, func(i, vmid int) {
		if blamed && vmid == culprit || len(pids[vmid]) > mostProcesses {
			errs[i] = floodError(e, id, vmid)
			return
		}
		outputs[i], errs[i] = parts.searchProcesses(ctx, e, id, vmid, pids[vmid])
	})
	omitted := map[int]error{}
	for i, vmid := range vmids {
		if errs[i] != nil {
			omitted[vmid] = errs[i]
			s.root().Note(e.Name(), errs[i])
		}
	}
	s.root().once.values.LoadOrStore(omittedKey{Entry: e, Form: id}, omitted)
	const matched, noMatch = 0, 1
	joined := slices.Concat(outputs...)
	out.Result = transport.Result{Stdout: joined, Exit: show.Either(len(joined) > 0, matched, noMatch)}
	return out, nil
}

// searchProcesses reads the processes of one container. Together, they may print as much as one batch.
func (s *Session) searchProcesses(ctx context.Context, e *Entry, id string, vmid int, pids []string) (joined []byte, _ error) {
	byPID := allowlist.ByID(procSearches[id].byPID)
	for batch := range slices.Chunk(pids, MaxInits) {
		out, err := s.ask(ctx, e, byPID.ID, batch...)
		if err != nil {
			return nil, Blame(e, vmid, err)
		}
		if joined = append(joined, out...); len(joined) > byPID.Cap {
			return nil, floodError(e, id, vmid)
		}
	}
	return joined, nil
}

// blameFlood names the cause of a flooded search that cannot be repeated.
func (s *Session) blameFlood(ctx context.Context, e *Entry, out Output, failure, obstacle error) error {
	cgroups := out.Stdout
	if out.Form.ID != "lxc-services" {
		cgroups, _ = s.output(ctx, e, "lxc-services", nil) // without it, nobody is named
	}
	culprit, blamed := mainOwner(floodedSearch(out), procfs.ParseOwners(cgroups))
	if !blamed {
		return failure
	}
	err := Errorf(show.Internal, "the command %q is flooded by %s, so no container was read", out.Form.ID, ownerName(e, culprit))
	err.Node, err.Hint = e.Name(), AsError(obstacle).Hint
	s.root().Note(e.Name(), err)
	return err
}

// mainOwner returns the VMID whose processes take more than half of the output.
func mainOwner(sizes map[procfs.PID]int, owners procfs.Owners) (vmid int, ok bool) {
	total, byVMID := 0, map[int]int{}
	for pid, size := range sizes {
		total += size
		if owner, known := owners[pid]; known {
			byVMID[owner] += size
		}
	}
	for vmid, size := range byVMID {
		if size > total/2 {
			return vmid, true
		}
	}
	return 0, false
}

func floodError(e *Entry, id string, vmid int) error {
	err := Errorf(show.Internal, "the command %q is flooded by %s, which was left out", id, ownerName(e, vmid))
	err.Node = e.Name()
	return err.WithHint("look for a program in it that leaks processes or open files")
}

// Blame names the container for which a command of its node failed.
func Blame(e *Entry, vmid int, err error) error {
	named := Wrapf(err, "reading %s", ownerName(e, vmid))
	named.Node = e.Name()
	return named
}

func ownerName(e *Entry, vmid int) string {
	return show.Either(vmid == NodeNamespace, e.Name(), fmt.Sprint("CT ", vmid))
}

// MaxInits is how many containers one command can read.
const MaxInits = 100

// NodeNamespace takes the place of a VMID for the node's own network namespace.
const NodeNamespace = 0
