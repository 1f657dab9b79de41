// Package collecttest lets tests ask recorded clusters.
package collecttest

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/recording/replay"
	"pvelens/tools/session"
	"pvelens/transport"
)

// patience is how long a replay is waited for: nothing in it takes time but a busy
// machine, and a dead node says so at once.
const patience = time.Minute

// replays holds the Cluster behind each Env that Replay made.
var replays sync.Map

// A Cluster is what stands behind an Env.
type Cluster struct {
	// Pool answers for its machines.
	Pool *transport.Pool

	profile *profiles.Profile
	audit   *transport.Audit

	mu   sync.Mutex
	seen []Seen
}

// Seen is a command that a machine was sent.
type Seen struct {
	Machine string
	allowlist.Command
}

// Replay returns an Env that asks a scenario. The clock is the scenario's.
func Replay(t testing.TB, sc fixtures.Scenario, o fixtures.Options) *session.Env {
	t.Helper()
	c := &Cluster{
		audit: transport.MemoryAudit(),
		profile: &profiles.Profile{
			Name: "test", SSHUser: "root", Resolver: "builtin", Transport: "ssh", Become: "none",
			PermittedNetworks: []netip.Prefix{netip.MustParsePrefix("192.168.0.0/16")},
			ConnectTimeout:    patience, Deadline: patience,
		},
	}
	backend, pool := replay.BackendAndPool(sc, c.profile, c.audit, func(ctx context.Context, machine string, asked allowlist.Command, a fixtures.Answer) fixtures.Answer {
		c.mu.Lock()
		c.seen = append(c.seen, Seen{machine, asked})
		c.mu.Unlock()
		if o.Spoil != nil {
			a = o.Spoil(ctx, machine, asked, a)
		}
		return a
	})
	c.Pool = pool
	env := &session.Env{Open: func(string) (*session.Backend, error) { return backend, nil }, Version: "test"}
	replays.Store(env, c)
	// A finished test keeps its cleanups, but OnceFunc releases the cluster after the call.
	t.Cleanup(sync.OnceFunc(func() {
		replays.Delete(env)
		_ = backend.Connections.Close()
	}))
	return env
}

// Behind returns the cluster and the profile of an Env that Replay made. The
// profile may be changed before the first call.
func Behind(t testing.TB, env *session.Env) (*Cluster, *profiles.Profile) {
	t.Helper()
	v, ok := replays.Load(env)
	if !ok {
		t.Fatal("not an Env of Replay")
	}
	c := v.(*Cluster)
	return c, c.profile
}

// Seen are the commands that machines were sent so far.
func (c *Cluster) Seen() []Seen {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.seen)
}

// AuditLines returns what an Env that Replay made has noted so far.
func AuditLines(t testing.TB, env *session.Env) []transport.AuditLine {
	t.Helper()
	c, _ := Behind(t, env)
	return c.audit.Lines()
}
