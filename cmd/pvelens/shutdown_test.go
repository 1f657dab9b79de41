package main

import (
	"io"
	"testing"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A server that stops gives up on slow requests, which may then still open their profile.
func TestNoAuditLogIsOpenedAfterShutdown(t *testing.T) {
	a := newInstallation(t, oneProfile).app(io.Discard)
	a.shutdown()
	if _, err := a.open(""); err == nil || session.AsError(err).Code != show.Cancelled {
		t.Errorf("got %v", err)
	}
	if pathExists(a.auditPath()) {
		t.Error("the audit log was written")
	}
	closed := false
	a.onExit(func() { closed = true })
	if !closed {
		t.Error("what is opened after the shutdown stays open")
	}
}
