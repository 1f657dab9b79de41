package session

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// overTimeLimit is the error of a command that the host ended at its time limit.
func overTimeLimit(host *transport.Host, f allowlist.Form) *Error {
	const causes = "the node is busy, or one of its filesystems or storages is hanging"
	factor := host.TimeFactor()
	what := f.ID + " did not finish" + limitInGuest(f)
	if host.Become == allowlist.ViaGate {
		return Errorf(show.Timeout, "%s within the gate's time limit", what).
			WithHint("%s; on a slow node, raise both `deadline` in the profile and the gate's --time-factor", causes)
	}
	err := Errorf(show.Timeout, "%s within %.0f s", what, factor.Of(f.Timeout()).Seconds())
	if factor >= allowlist.MaxTimeFactor {
		return err.WithHint(causes)
	}
	return err.WithHint("%s; on a slow node, raise `deadline` in the profile", causes)
}

// limitInGuest names the limit that a command sets itself inside a guest, if it has one. Its exit
// status does not tell that limit from the host's.
func limitInGuest(f allowlist.Form) string {
	if asksRootlessDocker(f) {
		return " within its fixed " + RootlessLimit + ", or"
	}
	inGuest := f.Argv[slices.Index(f.Argv, "--")+1:]
	if !f.EntersGuest() || inGuest[0] != "timeout" || !Digits(inGuest[1]) {
		return ""
	}
	return " within its fixed " + inGuest[1] + " s inside the guest, or"
}
