// Package collect begins a tool's reads: it finds the clusters, guests and Docker hosts that a question is about.
// The packages below it are named after what they read. All send their commands through a session.
package collect
