package workloads

import (
	"io/fs"
	"testing"

	"pvelens/tools/parse"
	"pvelens/tools/parse/datapaths"
)

func TestAnOwnerThatAGuestShowsIsMappedToItsNode(t *testing.T) {
	unprivileged, mapped := &parse.GuestConfig{}, &parse.GuestConfig{}
	unprivileged.Current.Unprivileged = true
	mapped.Current.IDMaps = []string{"u 0 100000 1000", "u 1000 1000 1", "g 0 100000 65536"}
	for name, c := range map[string]struct {
		lxc  *parse.GuestConfig
		uid  int64
		want string
	}{
		"a VM":              {nil, 1000, ""},
		"unprivileged":      {unprivileged, 1000, "101000:100033"},
		"its own map":       {mapped, 1000, "1000:100033"},
		"outside every map": {unprivileged, nobody, ""},
	} {
		var m Mount
		m.SetStatusInGuest(datapaths.Status{Mode: fs.ModeDir, Octal: "2750", UID: c.uid, GID: 33}, c.lxc)
		if m.OwnerOnNode != c.want || *m.UID != c.uid || m.Type != "directory" || m.Mode != "2750" {
			t.Errorf("%s: got %+v", name, m)
		}
	}
}
