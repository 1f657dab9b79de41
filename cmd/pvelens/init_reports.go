package main

import (
	"context"
	"fmt"
	"io"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

// setUpReports settles what the reports need, and shows what they find. It goes on after a failure to
// read, so that alerts can be set up while a node is down.
func (m *monitorSetup) setUpReports(ctx context.Context) error {
	if !m.asks {
		return nil
	}
	fmt.Fprintln(m.err, "Looking for your stacks and containers…")
	backend, err := openForSetup(m.app, m.current)
	if err != nil {
		return err
	}
	found, err := setup.DiscoverReportable(ctx, backend)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		m.introduce("They could not be read: " + show.Sentence(show.Clean(session.AsError(err).Message)))
		return nil
	}
	m.outcome.reports = &found
	s := m.narrowPage()
	m.describeReports(s)
	if _, err := io.WriteString(m.out, "\n"+s.String()); err != nil {
		return err
	}
	if found.WithoutDHCPRange.IsValid() {
		if err := m.askForDHCPRange(ctx, found.WithoutDHCPRange, found.Leases); err != nil {
			return err
		}
	}
	return m.askAboutStoppedGuests(ctx, found.Undeclared)
}

// command returns a command line for the profile.
func (m *monitorSetup) command(name string) string {
	return "pvelens " + name + show.If(m.profile != "", " --profile "+m.current.Name)
}

// describeReports counts what was found, and names the commands that list it.
func (m *monitorSetup) describeReports(s *page) {
	found := m.outcome.reports
	guests := show.Join(", ", show.Many(found.Guests, "guest"), show.If(found.Templates > 0, show.Many(found.Templates, "template")))
	counts := fmt.Sprintf("Found %s, %s and %s.", guests, show.Many(found.Stacks, "stack"), show.Many(found.Containers, "container"))
	s.say(0, s.Paint(show.Bold, counts)+" To list them:")
	indent := len(m.command("containers")) + 5
	for _, report := range []struct{ name, about string }{
		{"guests", "VMs and LXC containers, with their addresses"},
		{"stacks", "Compose stacks, with their state and ports"},
		{"containers", "Docker and Podman containers, with their health"},
		{"ip", "An unused IP address"},
	} {
		s.Hang(&s.Builder, show.Cyan, "  "+m.command(report.name), indent, report.about)
	}
	const label = "Not searched:"
	for i, machines := range s.firstFew(found.NotSearched) {
		s.Hang(&s.Builder, show.Yellow, show.If(i == 0, label), len(label)+1, machines)
	}
}

// offerMore asks once whether the owner wants more than the reports, unless a monitor is set up already.
func (m *monitorSetup) offerMore(ctx context.Context) error {
	if !m.asks {
		return nil
	}
	if hasMonitor, err := m.hasMonitor(); err != nil || hasMonitor {
		return err
	}
	isReady := m.outcome.reports != nil && len(m.outcome.reports.Unreached) == 0
	m.introduce(show.If(isReady, "The reports need nothing more. ")+"pvelens can also keep watch, or serve an AI assistant.",
		"  y  Set up a monitor, with alerts and a page for your phone.",
		"  a  Connect an AI assistant.",
		"  n  Finish here.")
	answer, err := m.choose(ctx, "Set up alerts or a page?", replyNo, replyAssistant)
	m.assistant, m.wantsOnlyReports = answer == replyAssistant, answer == replyNo
	return err
}

// hasMonitor reports whether the owner has chosen a target or a service.
func (m *monitorSetup) hasMonitor() (bool, error) {
	saved, err := m.savedTargets()
	if err != nil {
		return false, err
	}
	s, err := m.service()
	if err != nil {
		return false, err
	}
	return len(saved) > 0 || s.installed != "", nil
}

// showCompletion prints the last screen of a setup without a monitor or an assistant.
func (m *monitorSetup) showCompletion() error {
	s := m.narrowPage()
	switch found := m.outcome.reports; {
	case found == nil:
		s.say(0, s.Paint(show.Bold, "The profile is saved, but your machines could not be read.")+" To see why, run:")
		s.commandsToCopy([]string{m.command("doctor")})
	case len(found.Unreached) > 0:
		s.say(0, s.Paint(show.Bold, "The profile is saved, but the setup is not finished"+silent(found.Unreached)+"."))
		s.unreached(found.Unreached)
		s.WriteString("\n")
		m.describeReports(s)
	default:
		s.say(0, s.Paint(show.Bold, "The setup is complete."))
		m.describeReports(s)
	}
	s.WriteString("\n")
	s.lines("Note:", show.Yellow, m.outcome.warnings)
	if m.current.AllowsOnlyReports() {
		s.say(0, "To connect an AI assistant, run: "+s.Paint(show.Cyan, m.again("--assistant")))
	} else {
		s.say(0, "To see what needs attention, run: "+s.Paint(show.Cyan, m.command("status")))
		s.say(0, "To add alerts, a page or an assistant later, run: "+s.Paint(show.Cyan, m.again("")))
	}
	return m.printLastScreen(s)
}
