package setup

import (
	"context"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/collect/gates"
	"pvelens/tools/concurrent"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
)

// An InstalledGate is the allowlist that the gate on a host reports.
type InstalledGate struct {
	Host   string
	SHA256 string
	// Commands holds the hash of each command, by its ID.
	Commands map[string]string
	// Err is set if the host has no gate or did not answer.
	Err error
}

// InstalledGates asks each host of a profile for the allowlist of its gate.
func InstalledGates(ctx context.Context, env *session.Env, profile string) ([]InstalledGate, error) {
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{Profile: profile})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	s.Tool = "allowlist diff"
	gatedVMs := slices.DeleteFunc(vmLogins(s), func(e *session.Entry) bool { return e.VM.Become != string(allowlist.ViaGate) })
	return concurrent.Each(slices.Concat(s.Nodes, s.Dockers, s.BackupServers, gatedVMs), func(e *session.Entry) InstalledGate {
		gate, err := gates.Read(s, e)
		return InstalledGate{Host: e.Dest, SHA256: gate.SHA256, Commands: gate.Forms, Err: err}
	}), nil
}
