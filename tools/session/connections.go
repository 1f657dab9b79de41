package session

import (
	"context"
	"net/netip"

	"pvelens/transport"
)

// Connections hold a pool, and offer what of it runs no command. Nothing returns the pool, so only a
// [Session] can send a command through it.
type Connections struct{ pool *transport.Pool }

// ConnectionsOf wraps a pool.
func ConnectionsOf(pool *transport.Pool) Connections { return Connections{pool} }

// Close is [transport.Pool.Close].
func (c Connections) Close() error { return c.pool.Close() }

// ResetBackoff is [transport.Pool.ResetBackoff].
func (c Connections) ResetBackoff() { c.pool.ResetBackoff() }

// Tells is [transport.Pool.Tells].
func (c Connections) Tells(profile, target string) error { return c.pool.Tells(profile, target) }

// Peer is [transport.Pool.Peer].
func (c Connections) Peer(ctx context.Context, h *transport.Host) netip.Addr {
	return c.pool.Peer(ctx, h)
}

// IsLocal is [transport.Pool.IsLocal].
func (c Connections) IsLocal(address netip.Addr) bool { return c.pool.IsLocal(address) }

// HasLeft is [transport.Pool.HasLeft].
func (c Connections) HasLeft(former netip.Addr) bool { return c.pool.HasLeft(former) }

// SourceFor is [transport.Pool.SourceFor].
func (c Connections) SourceFor(target netip.Addr) netip.Addr { return c.pool.SourceFor(target) }

// Registry is [transport.Pool.Registry].
func (c Connections) Registry(name string) *transport.RegistryConn { return c.pool.Registry(name) }
