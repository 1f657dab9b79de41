package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A Backend is what one profile needs from outside: who it asks, and how they
// are reached. The demo cluster and a real one differ only in this.
type Backend struct {
	Profile     *profiles.Profile
	Connections Connections
	// Host resolves an SSH destination of the profile.
	Host func(ctx context.Context, destination string, role allowlist.Role) (*transport.Host, error)
	// VMHost resolves the SSH destination of a VM. It is nil for a recording.
	VMHost func(ctx context.Context, vm profiles.VM) (*transport.Host, error)
	// Via answers a command, with what send brings from the host or without it: there
	// recordings are made. nil is none.
	Via func(h *transport.Host, c allowlist.Command, send Send) (transport.Result, error)
	// Source is "demo" or "replay" where the answers are recordings, else "".
	Source string
	// Now is the clock: that of the recordings where there is one.
	Now func() time.Time
	// History is the folder in which earlier looks lie; "" is none.
	History string
	// Baseline describes what is normal for the demo or a scenario, which keep no baseline.
	Baseline string
	// Probes describes how the sites of the demo or a scenario respond.
	Probes string
	// Registries describes what the registries of the demo or a test hold.
	Registries string
	// Timeline returns the recorded past of the demo's sites as JSON. It is nil for others.
	Timeline func() []byte
	// Reload reads the profile again; see [Session.CurrentProfile]. It may be nil.
	Reload func() (*profiles.Profile, error)
}

// Send sends a command to its host.
type Send func() (transport.Result, error)

// An Env is what the tools of one process share: the profiles that were opened,
// what is known of their nodes, and the last inventory.
type Env struct {
	// Open returns the backend of a profile; "" is the default one. It is
	// called once a name, and gives one backend for all names of a profile.
	Open func(profile string) (*Backend, error)
	// At judges ages and limits as of another time than now.
	At *time.Time
	// Uncut is set where people read the answers: nothing is left out to save a
	// model's context.
	Uncut bool
	// Recording is the file given to --replay, or "".
	Recording string
	// ProfilesFile returns where advice tells the owner to change a profile. It may be nil.
	ProfilesFile func() string
	// Version and Tools are what the program calls itself and offers.
	Version string
	Tools   []string
	// Profiles are the names of the configured profiles.
	Profiles func() []string
	// Progress is told how far a long call has come; it may be nil.
	Progress func(ctx context.Context, done, total int, what string)
	// Probes are the pings of this process.
	Probes ProbeBudget

	Mu     sync.Mutex
	Fleets map[string]*Fleet
}

// A fleet is what the process knows of one profile's hosts.
type Fleet struct {
	*Backend
	Nodes, Dockers []*Entry
	BackupServers  []*Entry
	Memory         Memory
	Known          atomic.Pointer[map[string][]string] // each "guest" and "node" of the last inventory, for completions

	routeStates sync.Map // see routeStateOf
}

// An entry is one SSH destination of a profile and what was learned of it.
type Entry struct {
	Dest string
	Role allowlist.Role
	// VM is set if the entry tests the login of an entry of vms. Tools read that VM through its node's entry.
	VM *profiles.VM

	known   atomic.Pointer[parse.Members] // what it last said of itself, or nil
	hostKey atomic.Value                  // the SHA-256 that it last showed
	sudoAll atomic.Bool                   // files of www-data need sudo there too
	Host    atomic.Pointer[transport.Host]

	Memory Memory

	mu      sync.Mutex
	agents  map[int]*agent // by VMID
	replies map[Question]*sharedReply
}

// A endpoint is where an entry is reached: behind two jump hosts one address is two
// machines, and so are two ports of one address.
type endpoint struct{ Address, Way string }

func (e *Entry) Endpoint() endpoint {
	h := e.Host.Load()
	if h == nil {
		return endpoint{Way: e.Dest} // like no other
	}
	t := h.Target
	way := fmt.Sprintf("%s:%d", t.ProxyCommand, t.Port)
	for _, hop := range t.ProxyJump {
		way += fmt.Sprintf(" %s:%d", hop.HostName, hop.Port)
	}
	return endpoint{t.HostName, way}
}

// SameKey reports whether two entries showed one host key, so are one machine.
func (e *Entry) SameKey(other *Entry) bool {
	key := e.hostKey.Load()
	return key != nil && key == other.hostKey.Load()
}

// SameHost reports whether two entries are known to reach the same machine.
func (e *Entry) SameHost(other *Entry) bool { return e.Dest == other.Dest || e.SameKey(other) }

// IsNamed reports whether name is the entry's destination, its host name or its Proxmox name.
func (e *Entry) IsNamed(name string) bool {
	return name != "" && slices.ContainsFunc([]string{e.Dest, model.HostName(e.Dest), profiles.HostPart(e.Dest), ShortName(e.Dest), e.Endpoint().Address, e.Node()}, func(own string) bool {
		return strings.EqualFold(own, name)
	})
}

// Members returns what a node last said of itself, or nil.
func (e *Entry) Members() *parse.Members { return e.known.Load() }

// SetMembers records what a node has said of itself.
func (e *Entry) SetMembers(who *parse.Members) { e.known.Store(who) }

// Node is the PVE name that an entry gave itself, or "".
func (e *Entry) Node() string {
	if who := e.known.Load(); who != nil {
		return who.Node
	}
	return ""
}

// Name is how a problem names the entry: its PVE name when known.
func (e *Entry) Name() string { return cmp.Or(e.Node(), e.Dest) }

func (env *Env) Fleet(profile string) (*Fleet, error) {
	env.Mu.Lock()
	defer env.Mu.Unlock()
	if f := env.Fleets[profile]; f != nil {
		return f, nil
	}
	b, err := env.Open(profile)
	if err != nil {
		return nil, err
	}
	if f := env.Fleets[b.Profile.Name]; f != nil {
		env.Fleets[profile] = f // "" is one of the names
		return f, nil
	}
	f := &Fleet{
		Backend: b, Nodes: show.Each(b.Profile.Nodes, func(d string) *Entry { return &Entry{Dest: d, Role: allowlist.PVE} }),
		Dockers:       show.Each(b.Profile.DockerHosts, func(d string) *Entry { return &Entry{Dest: d, Role: allowlist.Docker} }),
		BackupServers: show.Each(b.Profile.BackupServers, func(d string) *Entry { return &Entry{Dest: d, Role: allowlist.PBS} }),
	}
	if env.Fleets == nil {
		env.Fleets = map[string]*Fleet{}
	}
	env.Fleets[profile], env.Fleets[b.Profile.Name] = f, f
	return f, nil
}

// ProfileNames are the configured profiles, with the one that was asked.
func (env *Env) ProfileNames(asked string) []string {
	names := []string{asked}
	if env.Profiles != nil {
		names = append(names, env.Profiles()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// CurrentProfile reads the profile once for each call, so that a running server obeys a withdrawn permission
// and a changed declaration.
func (s *Session) CurrentProfile() (*profiles.Profile, error) {
	if s.Reload == nil {
		return s.Profile, nil
	}
	type key struct{}
	return Cached(s, key{}, s.Reload)
}
