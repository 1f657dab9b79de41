package main

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/status"
)

// summaryRows leaves the last line of a standard terminal to the shell's prompt.
const summaryRows = 23

// A setupOutcome is what the steps of init leave for its last screen.
type setupOutcome struct {
	reports *setup.Reportable // nil if the machines could not be read
	// headline says whether the monitor runs, and commands follow it.
	headline   string
	commands   []string
	hasService bool
	access     *pageAccess   // nil unless this run has set up a page
	status     *judge.Status // nil without a scan
	// stopsAtLogout comes even before the headline.
	stopsAtLogout bool
	// pageAddress is where the service listens, or "".
	pageAddress string
	// subscription is the ntfy topic that this run has chosen, or "".
	subscription string
	warnings     []string
}

func (m *monitorSetup) warn(text string) { m.outcome.warnings = append(m.outcome.warnings, text) }

// scanOnce comes before the monitor starts, so that the nodes do not get two scans at once. Neither
// its findings nor its failure are a failure of the setup.
func (m *monitorSetup) scanOnce(ctx context.Context) error {
	if !m.asks && !m.isNew {
		return nil
	}
	env, err := m.env()
	if err != nil {
		return err
	}
	env.Open = func(string) (*session.Backend, error) { return openForSetup(m.app, m.current) }
	r, err := m.answerFrom(ctx, env, status.StatusTool)
	if err == nil {
		m.outcome.status = r.(*judge.Status)
	} else if ctx.Err() == nil {
		m.warn("The scan failed: " + show.Sentence(session.AsError(err).Message) + " To see why, run: pvelens doctor")
	}
	return nil
}

// showSummary prints the last screen.
func (m *monitorSetup) showSummary() error {
	s, o := m.narrowPage(), m.outcome
	if o.stopsAtLogout {
		s.say(0, s.Paint(show.Yellow, "One step is left, or the monitor will stop when you log out. Run:"))
		s.commandsToCopy([]string{lingerCommand()})
	}
	s.say(0, s.Paint(show.Bold, o.headline))
	s.commandsToCopy(o.commands)
	s.WriteString("\n")
	s.lines(show.Either(o.hasService, "Watched:", "To watch:"), show.Bold, m.aboutWatching())
	s.lines("Alerts:", show.Bold, m.aboutAlerts())
	m.describePage(s)
	if !o.hasService {
		s.line("Assistant:", show.Bold, "To connect one, run: "+m.again("--assistant"))
	}
	s.lines("Note:", show.Yellow, o.warnings)
	if o.status != nil {
		s.attention(o.status, m.command("status"))
	}
	return m.printLastScreen(s)
}

func (m *monitorSetup) printLastScreen(s *page) error {
	if _, err := io.WriteString(m.out, "\n"+s.String()); err != nil || !m.json || m.outcome.status == nil {
		return err
	}
	return m.printJSON(m.outcome.status)
}

func (m *monitorSetup) aboutWatching() []string {
	p, remarks := m.current, map[string]string{}
	for _, remark := range cmp.Or(m.outcome.status, &judge.Status{}).Fine {
		remarks[remark.About] = remark.Text
	}
	machines := show.Many(len(p.Nodes), "node") + " with " + show.Either(len(p.Nodes) == 1, "its", "their") + " guests, storage and backups"
	if !p.Probe {
		return []string{machines, "Probing is off, so no site is watched. To turn it on, run:", m.again(show.If(!m.asks, "--probe"))}
	}
	var devices []string
	for name := range show.Groups(p.Devices, func(d profiles.Device) string { return cmp.Or(d.Name, d.Address.Addr().String()) }) {
		devices = append(devices, name)
	}
	states := cmp.Or(remarks[judge.AboutSites], show.If(m.outcome.status != nil, "none found yet"))
	lines := []string{machines, show.Join(": ", "Sites"+show.If(len(devices) > 0, " and devices ("+show.Few(devices)+")"), states)}
	if names := show.Join(", and ", show.If(len(p.ProbeDomains) > 0, "names under "+show.Few(p.ProbeDomains)), show.If(p.ProbeResolve != "", "an outside name")); names != "" {
		lines = append(lines, "DNS: "+names)
	}
	return lines
}

func (m *monitorSetup) aboutAlerts() []string {
	saved, _ := m.savedTargets() // setUpAlerts has read them
	names := strings.Join(show.Each(show.Only(saved, receivesAlerts), notify.Target.Name), ", ")
	if names == "" {
		return []string{"Alerts go only to the monitor's log. To add a target, run:", m.again(show.If(!m.asks, "--notify TARGET"))}
	}
	lines := []string{"Sent to " + names + show.Either(m.current.Share == shareNames, ", with names.", ", without names. For names: "+m.again("--share names"))}
	if m.outcome.subscription != "" {
		lines = append(lines, m.outcome.subscription)
	}
	if m.asks && !slices.ContainsFunc(saved, isHeartbeat) {
		lines = append(lines, "To hear if this computer fails, run init again and add a heartbeat.")
	}
	return lines
}

// attention fills the rest of the screen with the most urgent items, and shows at least one.
func (s *page) attention(r *judge.Status, command string) {
	s.WriteString("\n")
	s.say(0, s.Paint(show.Bold, r.Sentence))
	last := "For " + show.Either(len(r.Needs) > 0, "the full list and what to do", "details") + ", run: " + s.Paint(show.Cyan, command)
	for i, n := range firstScreen(r.Needs, fewNeeds) {
		var item strings.Builder
		s.Hang(&item, tones[n.When], "  -", detailIndent, show.Few(n.Subjects())+": "+s.Local(show.Sentence(cmp.Or(n.Summary, n.What))))
		if text := s.String() + item.String() + last; i > 0 && firstLines(text, s.Width, summaryRows) != text {
			break
		}
		s.WriteString(item.String())
	}
	s.say(0, last)
}
