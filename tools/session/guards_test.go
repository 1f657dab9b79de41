package session_test

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/transport"
)

const (
	vmMAC         = "bc:24:11:00:00:01"
	withoutDocker = "/proc/1/stat:1 (init)\n/proc/net/unix:Num\n"
	withDocker    = withoutDocker + "/proc/net/unix:/run/docker.sock\n"
)

// A fakeHost permits everything, so that only the session can refuse a command.
type fakeHost struct {
	sockets string // what a look shows

	mu       sync.Mutex
	received []string
}

func (f *fakeHost) answer(_ context.Context, host *transport.Host, c allowlist.Command) (transport.Result, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.received = append(f.received, c.ID())
	out := f.sockets
	switch {
	case c.ID() == session.IdentityCommand:
		out = vmMAC + "\n"
	case host.Role == allowlist.PVE:
		out = `{"exited":1,"exitcode":0,"out-data":` + strconv.Quote(out) + "}"
	}
	return transport.Result{Stdout: []byte(out)}, nil
}

func (f *fakeHost) hasReceived(id string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Contains(f.received, id)
}

func (f *fakeHost) open(t *testing.T, logs ...string) *session.Session {
	host := func(_ context.Context, name string, role allowlist.Role) (*transport.Host, error) {
		return &transport.Host{Target: &profiles.Target{Name: name, HostName: name, Port: 22, User: "root"}, Role: role, Logs: true}, nil
	}
	backend := &session.Backend{
		Profile:     &profiles.Profile{Logs: profiles.LogAccess{Only: logs}},
		Connections: session.ConnectionsOf(transport.New(transport.Options{Audit: transport.MemoryAudit(), Answer: f.answer})),
		Host:        host,
		VMHost: func(ctx context.Context, vm profiles.VM) (*transport.Host, error) {
			return host(ctx, vm.Destination, allowlist.VM)
		},
	}
	return &session.Session{Fleet: &session.Fleet{Backend: backend}, Env: &session.Env{}, Ctx: t.Context(), Caller: t.Context()}
}

// A route sends the command host-NAME, or qemu-NAME to VM 101.
type route struct {
	name, prefix string
	// owner is the machine's name in the setting logs.
	owner string
	send  func(s *session.Session, id string, values ...string) error
}

func routes(t *testing.T) []route {
	parseConfig := func(text string) *parse.GuestConfig {
		config, err := parse.GuestConfigFile("qemu", "pve1", 101, []byte(text+"net0: virtio="+vmMAC+",bridge=vmbr0\n"))
		if err != nil {
			t.Fatal(err)
		}
		return &config
	}
	toVM := func(vm session.Guest) func(*session.Session, string, ...string) error {
		vm.Guest = model.Guest{VMID: 101, Type: "qemu", Status: model.Running}
		node := &session.Entry{Dest: "pve1", Role: allowlist.PVE}
		return func(s *session.Session, id string, values ...string) error {
			_, _, err := s.RoutesTo(vm).Ask(node, id, append([]string{"101"}, values...)...)
			return err
		}
	}
	host := &session.Entry{Dest: "docker1", Role: allowlist.Docker}
	return []route{
		{"host", "host-", "docker1", func(s *session.Session, id string, values ...string) error {
			_, err := s.Ask(s.Ctx, host, id, values...)
			return err
		}},
		{"guest agent", "qemu-", "101", toVM(session.Guest{Config: parseConfig("agent: 1\n")})},
		{"own SSH", "qemu-", "101", toVM(session.Guest{Config: parseConfig(""), SSH: &session.SSHRoute{VM: profiles.VM{VMID: 101, Destination: "vm"}}})},
	}
}

func TestNoRouteAsksADaemonThatWasNotSeenToRun(t *testing.T) {
	for _, r := range routes(t) {
		for _, c := range []struct {
			name, look string
			isSent     bool
		}{{"no look", "", false}, {"seen to be stopped", withoutDocker, false}, {"seen to run", withDocker, true}} {
			t.Run(r.name+"/"+c.name, func(t *testing.T) {
				host := &fakeHost{sockets: c.look}
				s := host.open(t)
				if c.look != "" {
					if err := r.send(s, r.prefix+"sockets"); err != nil {
						t.Fatal(err)
					}
				}
				err := r.send(s, r.prefix+"docker-ps")
				if isSent := host.hasReceived(r.prefix + "docker-ps"); isSent != c.isSent || (err == nil) != c.isSent {
					t.Errorf("sent: %v, want %v; error: %v", isSent, c.isSent, err)
				}
			})
		}
	}
}

func TestNoRouteReadsLogsThatAreNotPermitted(t *testing.T) {
	for _, r := range routes(t) {
		for _, permitted := range [][]string{nil, {"102"}, {"pve1"}, {r.owner}} {
			host := &fakeHost{sockets: withDocker}
			err := r.send(host.open(t, permitted...), r.prefix+"journal", "@1700000000", "@1700000600")
			want := slices.Contains(permitted, r.owner)
			if isSent := host.hasReceived(r.prefix + "journal"); isSent != want || (err == nil) != want {
				t.Errorf("%s with logs = %q: sent: %v, want %v; error: %v", r.name, permitted, isSent, want, err)
			}
		}
	}
}
