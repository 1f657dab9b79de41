// Package replay puts questions to recorded machines: those of the demo, of somebody's
// recording, and of tests. Nothing is dialled.
package replay

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// Backend asks the machines of a scenario, which it adds to the profile. spoil may change
// what one says, or take its time; nil leaves all as it is.
func Backend(sc fixtures.Scenario, p *profiles.Profile, audit *transport.Audit, spoil fixtures.Spoil) *session.Backend {
	backend, _ := BackendAndPool(sc, p, audit, spoil)
	return backend
}

// BackendAndPool is [Backend] for a test that puts another pool in front of the scenario's.
func BackendAndPool(sc fixtures.Scenario, p *profiles.Profile, audit *transport.Audit, spoil fixtures.Spoil) (*session.Backend, *transport.Pool) {
	p.Become = cmp.Or(p.Become, string(allowlist.AsIs))
	p.Logs.All = p.Logs.All || sc.Logs
	if declared, err := profiles.ParseDHCPRanges(sc.DHCP, nil); err == nil {
		p.DHCPRanges = declared
	}
	targets, machines := map[string]*profiles.Target{}, map[string]fixtures.Machine{}
	for i, m := range sc.Machines {
		if m.Role == allowlist.PBS || m.AlsoPBS {
			p.BackupServers = append(p.BackupServers, m.Name)
		}
		if m.Role == allowlist.Docker {
			p.DockerHosts = append(p.DockerHosts, m.Name)
		} else if m.Role != allowlist.PBS {
			p.Nodes = append(p.Nodes, m.Name)
		}
		t := &profiles.Target{Name: m.Name, HostName: "127.0.0.1", Port: i + 1, User: cmp.Or(m.User, "root"), Resolver: "builtin"}
		if m.Address != "" {
			t.HostName, t.Port = m.Address, 22
		}
		m.Source = fixtures.Living(m)
		targets[m.Name], machines[place(t)] = t, m
	}
	answer := func(ctx context.Context, h *transport.Host, c allowlist.Command) (transport.Result, error) {
		m := machines[place(h.Target)]
		if err := unreachable(m); err != nil {
			return transport.Result{}, err
		}
		a, _ := m.Source.Answer(c)
		if spoil != nil {
			a = spoil(ctx, m.Name, c, a)
		}
		if a.Lost != "" {
			err := lost(a.Lost)
			if a.NotRecorded {
				err.Err = transport.ErrNotRecorded
			}
			return transport.Result{}, err
		}
		return transport.Result{Stdout: a.Stdout, Stderr: a.Stderr, Exit: a.Exit, HostKey: m.Name}, nil
	}
	pool := transport.New(transport.Options{Audit: audit, Answer: answer})
	return withProbes(sc.Probes, &session.Backend{
		Profile: p, Source: "replay", Baseline: sc.Baseline, Now: func() time.Time { return sc.Clock },
		Connections: session.ConnectionsOf(pool),
		Host: func(_ context.Context, name string, role allowlist.Role) (*transport.Host, error) {
			return &transport.Host{
				Target: targets[name], Role: role, ConnectTimeout: p.ConnectTimeout,
				Become: allowlist.Become(p.Become), Allow: allowlist.Reach(p.Allow), Logs: p.Logs.Any(),
			}, nil
		},
	}), pool
}

// place is where a machine is reached.
func place(t *profiles.Target) string { return fmt.Sprint(t.HostName, " ", t.Port) }

// unreachable is why no connection to a machine comes about, or nil.
func unreachable(m fixtures.Machine) error {
	switch {
	case m.Lost != "":
		return lost(m.Lost)
	case m.Behaviour == fixtures.Silent:
		return &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}
	case m.Behaviour == fixtures.Refuses, m.Source == nil:
		return &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	return nil
}

// lost is why an answer did not come when it was recorded: a code, a sentence and a hint.
func lost(text string) *transport.Error {
	why := append(strings.SplitN(strings.TrimSuffix(text, "\n"), "\n", 3), "", "")
	e := &transport.Error{Code: transport.Code(show.Internal), Message: why[1], Hint: why[2]}
	if strings.Contains(strings.ToLower(e.Message), transport.ErrShuttingDown.Error()) { // a recording keeps no cause
		e.Err = transport.ErrShuttingDown
	} else if strings.HasSuffix(e.Message, transport.ErrConnectionRefused.Error()) {
		e.Err = transport.ErrConnectionRefused
	}
	for _, known := range show.Codes {
		if why[0] == string(known.Code) {
			e.Code = transport.Code(why[0])
		}
	}
	return e
}
