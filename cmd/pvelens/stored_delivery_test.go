package main

import (
	"io"
	"strings"
	"testing"

	"pvelens/tools/history"
)

const storedNotifyNote = monitorHistory + "/delivery/notify-file"

func checkStoredDelivery(t *testing.T, r release) {
	in := r.installMonitor(t, stillDown)
	a := in.app(io.Discard)
	if kept, err := history.Folder(a.historyPath(monitorProfile)).RestoreUnsaved(); kept != nil || err != nil {
		t.Errorf("the reserved space is taken for alerts: %v, %v", kept, err)
	}

	// The note begins with the place of the profiles, which differs here.
	_, rest, _ := strings.Cut(fileText(t, r.path(storedNotifyNote)), "\n")
	in.write(storedNotifyNote, a.profilesPath()+"\n"+rest)
	in.write("profiles.toml", "not TOML")
	if p := in.app(io.Discard).notifyingProfile(nil); p.Name != monitorProfile {
		t.Errorf("the owner of profile %q is notified", p.Name)
	}
}
