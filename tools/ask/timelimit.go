package ask

import (
	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// overTimeLimit is the error of a command that the host ended at its time limit.
func overTimeLimit(host *transport.Host, f allowlist.Form) *Error {
	const causes = "the node is busy, or one of its filesystems or storages is hanging"
	factor := host.TimeFactor()
	if host.Become == allowlist.ViaGate {
		return Errorf(show.Timeout, "%s did not finish within the gate's time limit", f.ID).
			WithHint("%s; on a slow node, raise both `deadline` in the profile and the gate's --time-factor", causes)
	}
	err := Errorf(show.Timeout, "%s did not finish within %.0f s", f.ID, factor.Of(f.Timeout()).Seconds())
	if factor >= allowlist.MaxTimeFactor {
		return err.WithHint(causes)
	}
	return err.WithHint("%s; on a slow node, raise `deadline` in the profile", causes)
}
