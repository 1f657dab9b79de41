package session

import (
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/transport"
)

func TestTimeoutNamesTheLimitThatApplied(t *testing.T) {
	for _, tt := range []struct {
		deadline      time.Duration
		become        allowlist.Become
		message, hint string // their endings
	}{
		{20 * time.Second, allowlist.AsIs, "within 5 s", "raise `deadline` in the profile"},
		{time.Minute, allowlist.Sudo, "within 15 s", "raise `deadline` in the profile"},
		{time.Hour, allowlist.AsIs, "within 50 s", "is hanging"},
		{time.Minute, allowlist.ViaGate, "the gate's time limit", "--time-factor"},
	} {
		err := overTimeLimit(&transport.Host{Become: tt.become, Profile: &profiles.Profile{Deadline: tt.deadline}}, allowlist.ByID("clock"))
		if !strings.HasSuffix(err.Message, tt.message) || !strings.HasSuffix(err.Hint, tt.hint) {
			t.Errorf("deadline %s, become %s: %s; %s", tt.deadline, tt.become, err.Message, err.Hint)
		}
	}
}

func TestTimeoutNamesAFixedLimitInTheGuest(t *testing.T) {
	host := &transport.Host{Profile: &profiles.Profile{Deadline: time.Hour}}
	const want = "lxc-workloads did not finish within its fixed 12 s inside the guest, or within 200 s"
	if got := overTimeLimit(host, allowlist.ByID("lxc-workloads")).Message; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
