// Package session is the only way to a host. A [Session] is one call of a tool: it sends allowlisted commands,
// caches their replies, and records what could not be read.
//
// Every command passes Session.admit, in send.go. That checks the allowlist, the log switch, and that the command
// starts no daemon and mounts nothing. Only its result can take a route, and nothing here returns the pool.
package session
