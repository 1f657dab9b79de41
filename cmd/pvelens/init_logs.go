package main

import (
	"context"
	"maps"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/profiles"
)

const (
	aboutLogs        = "Logs often explain why a site is down, but they can hold secrets. pvelens hides most of those, and a connected assistant sees the rest."
	aboutAlertErrors = "Alerts quote an error line only if you also set alert_errors in the profile, because a secret in it would reach the service that delivers them."
	logsQuestion     = "Allow pvelens to read logs?"

	replyTunnels reply = "tunnels"
)

func explainLogs(withoutAlerts bool) string {
	if withoutAlerts {
		return aboutLogs
	}
	return aboutLogs + " " + aboutAlertErrors
}

// agreesToLogs is for a profile that is written without a look at its machines.
func (a *app) agreesToLogs(ctx context.Context, forAssistant bool) bool {
	if !a.canAsk() {
		return false
	}
	a.introduce(explainLogs(forAssistant))
	answer, _ := a.choose(ctx, logsQuestion, replyNo) // no answer is a no
	return answer == replyYes
}

// setUpLogs offers all logs during the first setup, and at any time those of the machines whose tunnels
// need them. It comes before the list of sites, because those logs add to it.
func (m *monitorSetup) setUpLogs(ctx context.Context) error {
	if !m.asksAccess {
		return nil
	}
	tunnels, about := m.found.TunnelLogs, explainLogs(m.assistant || m.asks) // which speaks of alerts only if they are wanted
	aboutTunnels := "A tunnel made in Cloudflare's dashboard lists its sites only in its log. To find them, pvelens needs the logs of " +
		strings.Join(slices.Sorted(maps.Values(tunnels)), ", ") + "."
	isFirst := !m.current.Probe && !m.current.Logs.Any()
	var answer reply
	var err error
	switch {
	case isFirst && len(tunnels) > 0:
		m.introduce(about)
		m.introduce(aboutTunnels + " Type t to allow only those.")
		answer, err = m.choose(ctx, logsQuestion, replyNo, replyTunnels)
	case isFirst:
		m.introduce(about)
		answer, err = m.choose(ctx, logsQuestion, replyNo)
	case len(tunnels) > 0:
		m.introduce(aboutTunnels+" A yes covers all logs there.", about)
		answer, err = m.choose(ctx, "Allow pvelens to read those logs?", replyNo)
	default:
		return nil
	}
	if answer == replyNo {
		return err
	}
	u := profiles.Update{AllLogs: isFirst && answer == replyYes}
	if !u.AllLogs {
		u.Logs = slices.Concat(m.current.Logs.Only, slices.Sorted(maps.Keys(tunnels)))
	}
	if m.current.Become == string(allowlist.ViaGate) {
		m.warn("The gate on each host must allow the logs too. To check, run: pvelens doctor")
	}
	if err := m.update(u); err != nil || len(tunnels) == 0 {
		return err
	}
	return m.findWatchable(ctx)
}
