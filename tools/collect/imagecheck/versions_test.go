package imagecheck

import (
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/model/imageupdates"
)

func TestVersionsFromEarlierRulesAreReadAgain(t *testing.T) {
	c := model.Container{Name: "wiki", Image: "a/wiki", ImageID: "sha256:1"}
	known := versionsOf([]model.Container{c}, &imageupdates.Daemon{})
	if !known.Of(c).IsRead {
		t.Error("a fresh entry is read again")
	}
	if (KnownVersions{machineKey(c): {imageKey(c): "40"}}).Of(c).IsRead {
		t.Error("an entry without a revision is final")
	}
}
