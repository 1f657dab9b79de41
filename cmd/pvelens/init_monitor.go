package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

// monitorOptions are the flags of init that set up the monitor, or an assistant instead.
type monitorOptions struct {
	notify, devices, vms []string
	share, address       string
	probe, start         bool
	// assistant is also set by that answer to the question about alerts.
	assistant bool
}

func (o *monitorOptions) addFlags(c *cobra.Command) {
	flags := c.Flags()
	flags.BoolVar(&o.assistant, "assistant", false, "set up for an AI assistant, without alerts")
	flags.StringArrayVar(&o.vms, "vm", nil, "read a VM over its own SSH, given as `VMID=USER@HOST`")
	flags.BoolVar(&o.probe, "probe", false, "allow requests to your sites")
	flags.StringArrayVar(&o.devices, "device", nil, "also watch `ENTRY`, such as 'nas -> tcp://192.168.1.20:2049'")
	flags.StringArrayVar(&o.notify, "notify", nil, "send alerts to `TARGET`: URL, KIND=URL, ntfy for a random topic, or - for standard input")
	flags.StringVar(&o.share, "share", "", "`WHAT` alerts contain: names or codes")
	flags.StringVar(&o.address, "http", "", "serve the page on `ADDRESS`, such as :8765")
	flags.BoolVar(&o.start, "service", false, "start the monitor as a service on this computer")
}

func hasMonitorFlags(c *cobra.Command) bool {
	return slices.ContainsFunc([]string{"vm", "probe", "device", "notify", "share", "http", "service"}, c.Flags().Changed)
}

// A monitorSetup is the part of init that leads from a profile to the reports, and on to a running monitor
// or a connected assistant.
type monitorSetup struct {
	*app
	monitorOptions
	// given holds the targets of --notify.
	given []newTarget
	// givenVMs holds the entries of --vm.
	givenVMs []profiles.VM
	// hasNewTarget is set once this run has saved one that receives alerts.
	hasNewTarget bool
	// asks is set in a terminal, unless flags say what to do.
	asks bool
	// asksAccess is set if it asks about logs and probes, which for a new profile it does despite flags.
	asksAccess bool
	// asksVMs is set if it offers to read VMs over SSH even without asksAccess.
	asksVMs bool
	// wantsOnlyReports is set once the owner has declined a monitor and an assistant.
	wantsOnlyReports bool
	// isNew is set if this run has created the profile.
	isNew   bool
	offline bool
	path    string            // of the profiles file
	current *profiles.Profile // as it is in that file
	// networks are the profile's permitted ones, or those that probing would add.
	networks []netip.Prefix
	found    setup.Watchable
	outcome  setupOutcome
}

// newMonitorSetup checks the flags before anything is written. It returns nil if there is nothing to do.
func (a *app) newMonitorSetup(c *cobra.Command, o initOptions, path string) (*monitorSetup, error) {
	m := &monitorSetup{app: a, monitorOptions: o.monitor, offline: o.offline, path: path}
	if m.asks = !hasMonitorFlags(c) && !m.assistant; m.asks && (o.offline || !a.canAsk()) {
		return nil, nil
	}
	m.asksAccess = m.asks
	if m.assistant {
		if slices.ContainsFunc([]string{"notify", "share", "http", "service"}, c.Flags().Changed) {
			return nil, usage("--assistant sets up no alerts, page or service").WithHint("to have both, run init once for each")
		}
		p := a.selectedProfile()
		m.asksVMs = a.canAsk() && !o.offline && !hasMonitorFlags(c)
		m.asksAccess = m.asksVMs && p != nil && !p.Probe
	}
	if !slices.Contains([]string{"", shareCodes, shareNames}, m.share) {
		return nil, usage("--share must be names or codes")
	}
	if err := cmp.Or(checkPageAddress(m.address), m.readGivenDevices(), m.readGivenVMs()); err != nil {
		return nil, err
	}
	return m, m.readGivenTargets(c.Context())
}

// run takes the steps in order. What each has settled is saved, so init can be run again after a failure.
func (m *monitorSetup) run(ctx context.Context) error {
	if err := m.update(profiles.Update{}); err != nil {
		return err
	}
	if len(m.current.Nodes) == 0 {
		if len(m.vms) > 0 {
			return usage("--vm needs the VM's node, and profile %s has none", m.current.Name)
		}
		if m.assistant && !m.probe && len(m.devices) == 0 {
			return m.showClients(ctx)
		}
		return usage("the monitor needs a Proxmox VE node, and profile %s has none", m.current.Name)
	}
	err := m.takeSteps(ctx)
	if err == nil && m.assistant {
		return m.showClients(ctx)
	}
	if err == nil && (m.wantsOnlyReports || m.current.AllowsOnlyReports()) {
		return m.showCompletion()
	}
	if err == nil && m.outcome.headline != "" {
		return m.showSummary()
	}
	for _, warning := range m.outcome.warnings {
		m.tell(warning)
	}
	return err
}

func (m *monitorSetup) takeSteps(ctx context.Context) error {
	steps := []func(context.Context) error{m.setUpVMs, m.setUpReports}
	if !m.current.AllowsOnlyReports() {
		steps = append(steps,
			m.findNetworks, m.findWatchable, m.setUpLogs, m.setUpProbing, m.addGivenDevices,
			m.offerMore, m.scanOnce, m.setUpAlerts, m.setUpService)
	}
	for _, step := range steps {
		err := step(ctx)
		switch isUnanswered := errors.Is(err, errUnanswered); {
		case ctx.Err() != nil, isUnanswered && (m.asks || m.assistant && !m.probe):
			return session.Errorf(show.Cancelled, "the setup is not finished, but your choices so far are saved").WithHint("to continue, run: %s", m.again(""))
		case err != nil && !isUnanswered: // flags take effect without any answer
			return err
		case m.wantsOnlyReports:
			return nil
		}
	}
	return nil
}

// update changes the profile and reads it again.
func (m *monitorSetup) update(u profiles.Update) error {
	if m.current != nil {
		if err := u.Apply(m.path, m.current.Name); err != nil {
			return err
		}
	}
	cfg, err := profiles.Load(m.path)
	if err != nil {
		return err
	}
	m.current, err = cfg.Select(m.profile)
	return err
}

// tell prints a paragraph, and then commands to copy.
func (m *monitorSetup) tell(text string, commands ...string) {
	s := m.narrowPage()
	s.say(0, text)
	s.commandsToCopy(commands)
	_, _ = io.WriteString(m.out, s.String()) // the setup goes on without its reader
}

func (s *page) commandsToCopy(commands []string) {
	for _, command := range commands {
		fmt.Fprintf(s, "  %s\n", s.Paint(show.Cyan, command))
	}
}

// again returns the command that continues this setup.
func (m *monitorSetup) again(flags string) string {
	if m.assistant {
		flags = show.Join(" ", "--assistant", flags)
	}
	return show.Join(" ", "pvelens init", show.If(m.profile != "", "--profile "+m.current.Name), flags)
}
