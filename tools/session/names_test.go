package session

import "testing"

// The port and the form of an address are no part of a node's name.
func TestTheNameInADestination(t *testing.T) {
	for dest, want := range map[string]string{
		"pve1": "pve1", "root@pve1.lan": "pve1", "ssh://pve1:2222": "pve1", "ssh://root@pve1.lan": "pve1",
		"10.0.0.1": "", "ssh://10.0.0.1:22": "", "ssh://[2001:db8::1]:22": "", "2001:db8::1": "",
	} {
		if got := ShortName(dest); got != want {
			t.Errorf("%s: got %q, want %q", dest, got, want)
		}
	}
}
