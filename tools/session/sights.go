package session

import (
	"cmp"
	"crypto/sha256"
	"strconv"
	"sync"

	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/show"
)

// This file keeps what looks have shown. The session reads their replies itself, so no collector can claim
// that a container runtime runs, or that nothing is mounted on demand.

// mountTables is the look that knows containers by their init processes, and not by their VMIDs.
const mountTables = "lxc-mount-tables"

// sights are those of one call.
type sights struct {
	mu      sync.Mutex
	replies map[lookKey][]lookReply
	awake   map[deviceKey]bool
}

// A lookKey has the VMID of a look into one guest, and "" for one at a host.
type lookKey struct {
	entry      *Entry
	look, vmid string
}

// A lookReply returns what a reply shows of a guest, or with "" of the host. It parses the reply when first asked.
type lookReply func(vmid string) parse.Runtimes

// noteLook takes the output of any command that has succeeded.
func (s *Session) noteLook(e *Entry, id string, values []string, out []byte) {
	key := lookKey{entry: e, look: id}
	var read func() parse.Runtimes
	switch id {
	case "lxc-services":
		all := sync.OnceValue(func() map[int]parse.Runtimes {
			byVMID, _, _ := parse.LXCServices(out) // what cannot be parsed shows nothing, here and below
			return byVMID
		})
		s.root().sights.add(key, func(vmid string) parse.Runtimes {
			number, _ := strconv.Atoi(vmid)
			return all()[number]
		})
		return
	case mountTables:
		all := sync.OnceValue(func() parse.GuestSystems {
			systems, _, _ := parse.ReadGuestSystems(out)
			return systems
		})
		s.root().sights.add(key, func(pid string) parse.Runtimes { return containerAutomounts(pid, all().ByInit[pid].Automounts()) })
		return
	case "host-services":
		isRoot := e.Host.Load().Target.User == "root"
		read = func() parse.Runtimes {
			seen, _ := parse.HostServices(out, isRoot)
			return seen
		}
	case "host-sockets":
		read = func() parse.Runtimes { return parse.Sockets(out) }
	case "qemu-services", "qemu-sockets", "qemu-overview", "qemu-processes", "qemu-survey", "qemu-busybox-survey":
		key.vmid, read = values[0], func() parse.Runtimes { return shownByVM(s, id, out) }
	default:
		return
	}
	seen := sync.OnceValue(read)
	s.root().sights.add(key, func(string) parse.Runtimes { return seen() })
}

// containerAutomounts has each path twice: as the node sees it, and for a command that enters the container.
// found is nil if its mounts were not seen.
func containerAutomounts(pid string, found []string) parse.Runtimes {
	if found == nil {
		return parse.Runtimes{}
	}
	onNode := show.Each(found, func(dir string) string { return "/proc/" + pid + "/root" + dir })
	return parse.Runtimes{OnDemand: append(append([]string{}, onNode...), found...)}
}

func shownByVM(s *Session, look string, agentReply []byte) parse.Runtimes {
	got, err := parse.QemuGuestExec(agentReply)
	if err != nil {
		return parse.Runtimes{}
	}
	out := got.Stdout
	switch look {
	case "qemu-sockets":
		return parse.Sockets(out)
	case "qemu-services":
		seen, _ := parse.HostServices(out, true)
		return seen
	case "qemu-survey", "qemu-busybox-survey":
		if got.Exit >= ExitTimedOut { // its mount table may be cut
			return parse.Runtimes{}
		}
		if _, out, _ = bundle.Split(out); look == "qemu-busybox-survey" {
			out, _ = busybox.SplitSurvey(out)
		}
	}
	overview, _, _ := ParseOverview(s, out)
	return overview.Runtimes
}

// ParseOverview is [parse.ParseVMOverview], which is slow. The guard and the collector share its result.
func ParseOverview(s *Session, out []byte) (parse.VMOverview, []parse.Note, error) {
	type key [sha256.Size]byte
	result, err := Cached(s, key(sha256.Sum256(out)), func() (Parsed[parse.VMOverview], error) {
		overview, notes, err := parse.ParseVMOverview(out)
		return Parsed[parse.VMOverview]{overview, notes}, err
	})
	return result.Value, result.Notes, err
}

func (all *sights) add(key lookKey, reply lookReply) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.replies == nil {
		all.replies = map[lookKey][]lookReply{}
	}
	all.replies[key] = append(all.replies[key], reply)
}

// shownBy returns what each reply to a look has shown of a guest, or with "" of the host.
func (all *sights) shownBy(e *Entry, look, vmid string) []parse.Runtimes {
	key := lookKey{e, look, vmid}
	if look == "lxc-services" || look == mountTables { // which show many containers of a node
		key.vmid = ""
	}
	all.mu.Lock()
	replies := all.replies[key]
	all.mu.Unlock()
	return show.Each(replies, func(reply lookReply) parse.Runtimes { return reply(vmid) })
}

// initOf returns the PID of a container's init process as it was last seen, or "".
func (all *sights) initOf(e *Entry, vmid string) (pid string) {
	for _, seen := range all.shownBy(e, "lxc-services", vmid) {
		pid = cmp.Or(seen.First, pid)
	}
	return pid
}

func (all *sights) clear() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.replies, all.awake = nil, nil
}

// A Device is a kind of storage or hardware that a query could wake. Whether it is awake follows from several
// replies, so a collector decides that.
type Device string

// The values are those that the allowlist's preconditions name.
const (
	ActiveStorage Device = "storage"
	LVMDisks      Device = "lvm"
	ZFSPool       Device = "zfs"
	GPUs          Device = "gpu"
)

type deviceKey struct {
	entry *Entry
	kind  Device
	name  string
}

// NoteAwake lets this call query a device. name is that of a storage or pool, or else "".
func (s *Session) NoteAwake(e *Entry, kind Device, name string) {
	all := &s.root().sights
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.awake == nil {
		all.awake = map[deviceKey]bool{}
	}
	all.awake[deviceKey{e, kind, name}] = true
}

func (all *sights) isAwake(e *Entry, kind Device, name string) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.awake[deviceKey{e, kind, name}]
}
