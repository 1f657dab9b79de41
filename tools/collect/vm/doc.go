// Package vm reads running VMs. The session chooses the route; this package bundles commands, since each
// round through a guest agent is slow.
package vm
