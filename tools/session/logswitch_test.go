package session

import (
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/transport"
)

func TestContainerOutputIsNotTakenForAFailure(t *testing.T) {
	const printed = "2026-11-29T16:18:00.1Z sudo: authentication failed, insufficient permission for SECRET\n"
	out := Output{Form: allowlist.ByID("host-docker-logs"), Result: transport.Result{Stderr: []byte(printed)}}
	if bad := Failure(out); bad != nil {
		t.Errorf("exit 0: %v", bad)
	}
	out.Exit = 1
	out.Stderr = append(out.Stderr, "error from daemon in stream\n"...)
	if bad := Failure(out); bad == nil || strings.Contains(bad.Error(), "SECRET") || !strings.Contains(bad.Error(), "error from daemon") {
		t.Errorf("exit 1: %v", bad)
	}
}
