package logread

import "testing"

func TestOnlyPlainServicesAreReadOnTheirOwn(t *testing.T) {
	for unit, want := range map[string]bool{
		"nginx.service": true, "postgresql@17-main.service": true,
		"": false, "nginx": false, "ssh.socket": false, "*.service": false, `a\x2db.service`: false,
	} {
		if got := isSelectable(unit); got != want {
			t.Errorf("isSelectable(%q) = %v, want %v", unit, got, want)
		}
	}
}
