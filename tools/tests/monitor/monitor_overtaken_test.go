package monitor

import (
	"context"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/transport"
)

// startLateWatch runs a single watch that sees the homelab as it is, and ends after the next alert.
func (m *monitored) startLateWatch() {
	late, connect, end := *m.backend, m.backend.Host, time.Now().Add(65*time.Second)
	late.Profile = new(*late.Profile)
	late.Profile.ConnectTimeout, late.Profile.Deadline = 5*time.Minute, 5*time.Minute
	late.Host = func(ctx context.Context, name string, role allowlist.Role) (*transport.Host, error) {
		time.Sleep(time.Until(end))
		return connect(ctx, name, role)
	}
	env := &session.Env{Open: func(string) (*session.Backend, error) { return &late, nil }}
	go func() {
		if err := (tools.Watcher{Env: env, Alerts: m}).Once(m.t.Context()); err != nil {
			m.t.Error(err)
		}
	}()
}

func TestAScanThatEndsLateUndoesNoNewerMessage(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.startLateWatch()
		m.containers["shop"] = partCrashed
		m.expectAfter(5*time.Minute, "^buy.example.org .*because.*shop")
		m.startLateWatch()
		clear(m.containers)
		m.expectAfter(5*time.Minute, "^buy.example.org is back")
	})
}
