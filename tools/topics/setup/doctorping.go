package setup

import (
	"net/netip"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// checkPing has a node ping itself, because no address can be proven free if the SSH user may not ping.
func checkPing(s *session.Session, c *model.Checkup, e *session.Entry, r reach) {
	if e.Role != allowlist.PVE || c.User == "root" || r.needs(allowlist.ByID("ping")) != "" {
		return
	}
	own := ownPermittedAddress(s, e)
	if !own.IsValid() {
		return
	}
	out, err := s.Exec(s.Ctx, e, "ping", own.String())
	if err != nil {
		return // other commands report a lost connection or a refusal
	}
	failure := session.Failure(out)
	if failure == nil {
		return
	}
	hint := failure.Hint
	if failure.Code == show.PermissionDenied {
		hint = "on the node, put `net.ipv4.ping_group_range = 0 2147483647` into /etc/sysctl.d/ping.conf, and run `sysctl --system`"
		if c.Level == "gate" && r.root { // it needs sudo
			hint = allowlist.GateUpdateHint()
		}
	}
	c.Add("ping", model.Warn, "no address can be proven free: "+failure.Message, hint)
}

func ownPermittedAddress(s *session.Session, e *session.Entry) netip.Addr {
	links, _ := session.Hear(s, e, "addresses", parse.Links) // formsOf reports a failure
	for _, link := range links {
		for _, a := range link.Addresses {
			if slices.ContainsFunc(s.Profile.PermittedNetworks, func(n netip.Prefix) bool { return n.Contains(a.Prefix.Addr()) }) {
				return a.Prefix.Addr()
			}
		}
	}
	return netip.Addr{}
}
