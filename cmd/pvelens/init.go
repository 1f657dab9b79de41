package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/desktop"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
	"pvelens/tools/userinput"
)

// etcDir contains this machine's public SSH host keys. Tests replace it.
var etcDir = "/etc"

// localKnownHosts is the file beside the profiles to which init copies those keys.
const localKnownHosts = "known_hosts.localhost"

// initOptions are the arguments of init.
type initOptions struct {
	first      profiles.First
	port       int
	offline    bool
	importMCP  bool
	dhcpRanges []string
	monitor    monitorOptions

	trustCluster bool
	// stoppedGuests are the values of --no-other-addresses.
	stoppedGuests []string
	checkedFiles  []string
}

func (a *app) initCommand(c *cobra.Command) {
	var o initOptions
	c.Args = cobra.ArbitraryArgs
	flags := c.Flags()
	flags.StringArrayVar(&o.first.Nodes, "node", nil, "another way to give a `NODE`")
	flags.StringArrayVar(&o.first.DockerHosts, "docker-host", nil, "add a Docker `HOST` that is not a guest")
	flags.StringArrayVar(&o.first.BackupServers, "backup-server", nil, "add a Proxmox Backup Server `HOST`")
	flags.StringVarP(&o.first.User, "user", "l", "", "log in as `USER` (default: ssh_config's User, or root)")
	flags.FuncP("port", "p", "SSH `PORT` of the nodes", func(text string) error {
		port, err := userinput.Port(text)
		o.port = port.Number
		return err
	})
	flags.FuncP("identity-file", "i", "log in with the private key in `FILE`", setProfilePath(&o.first.IdentityFile))
	flags.FuncP("ssh-config", "F", "read `FILE` instead of the default ssh_config", setProfilePath(&o.first.SSHConfig))
	flags.StringVar(&o.first.Become, "become", "", "`METHOD` by which a non-root user reads as root: sudo or gate")
	addLevelFlag(c, "permit only the commands of an access `LEVEL`", func(level allowlist.Reach) { o.first.Allow = string(level) })
	flags.BoolVar(&o.first.AllowLocalCommands, localCommandsFlag, false, "let ssh_config start programs, as with ProxyCommand or Match exec")
	flags.StringArrayVar(&o.dhcpRanges, dhcpRangeFlag, nil, "the DHCP `RANGE` of a network, such as 10.0.0.100-199, or NETWORK=none")
	flags.StringArrayVar(&o.stoppedGuests, noOtherAddressesFlag, nil, "declare that stopped `GUESTS` have no unknown address: VMIDs, names or all")
	flags.StringArrayVar(&o.checkedFiles, checkedFilesFlag, nil, "declare that the Compose files at `MACHINE:PATH` take no unknown port or address")
	flags.BoolVar(&o.trustCluster, trustClusterFlag, false, "trust the host keys that a verified node has for the other members")
	flags.BoolVar(&o.offline, "offline", false, "write the profile without connecting")
	flags.BoolVar(&o.importMCP, "import", false, "import the profiles of proxmox-mcp")
	o.monitor.addFlags(c)
	a.completeSSHHosts(c, &o.first)
	c.RunE = func(c *cobra.Command, nodes []string) error {
		o.first.Nodes = append(nodes, o.first.Nodes...)
		o.first.Name = a.profile
		return a.initialise(c, o)
	}
}

// setProfilePath returns a flag setter that makes a path independent of the working directory.
func setProfilePath(target *string) func(string) error {
	return func(path string) (err error) {
		*target = path
		if _, inHome := desktop.Current.CutHome(path); path != "" && !inHome {
			*target, err = filepath.Abs(path)
		}
		return err
	}
}

func (a *app) initialise(c *cobra.Command, o initOptions) error {
	path := profiles.Path(a.getenv, home(a.getenv))
	hosts := len(o.first.Nodes) + len(o.first.DockerHosts) + len(o.first.BackupServers)
	hasSSHOptions := slices.ContainsFunc([]string{"user", "port", "identity-file", "ssh-config", "become", localCommandsFlag}, c.Flags().Changed)
	if err := a.checkLevel(c, o, path); err != nil {
		return err
	}
	if o.stoppedGuests != nil {
		return a.declareStoppedGuests(c, o)
	}
	if o.checkedFiles != nil {
		return a.declareCheckedFiles(c, o)
	}
	monitor, err := a.newMonitorSetup(c, o, path)
	if err != nil {
		return err
	}
	hasRanges := len(o.dhcpRanges) > 0
	if (hasRanges || o.trustCluster) && hosts == 0 && pathExists(path) && !hasMonitorFlags(c) && !o.monitor.assistant {
		monitor = nil // the flag says all that is to be done
	}
	switch {
	case hasRanges && (slices.Contains(o.first.Nodes, "-") || slices.Contains(o.first.Nodes, "to")):
		return usage("--%s takes one word", dhcpRangeFlag).WithHint("write the range without spaces, as 10.0.0.100-199")
	case o.trustCluster && (o.offline || o.importMCP):
		return usage("--%s must connect, so it cannot be combined with --offline or --import", trustClusterFlag)
	case o.importMCP && hasRanges:
		return usage("--import cannot be combined with --%s", dhcpRangeFlag).WithHint("import first, then run init again")
	case o.importMCP && o.monitor.assistant:
		return usage("--import cannot be combined with --assistant").WithHint("import first, then run init again")
	case o.importMCP && hasMonitorFlags(c):
		return usage("--import cannot be combined with the monitor's options").WithHint("import first, then run init again")
	case o.importMCP && (hosts > 0 || hasSSHOptions):
		return usage("--import cannot be combined with hosts or SSH options")
	case o.importMCP && o.first.Name != "":
		return usage("--import keeps the names of the imported profiles; omit --profile")
	case o.importMCP, hosts == 0 && !hasSSHOptions && !hasRanges && o.first.Allow == "" && !hasMonitorFlags(c) && !o.monitor.assistant && a.agreesToImport(c.Context(), path):
		return a.importProfiles(path)
	case hosts == 0 && pathExists(path) && (monitor != nil || hasRanges || o.trustCluster || o.first.IdentityFile != "" || o.first.AllowLocalCommands):
		return a.continueSetup(c, o, monitor)
	case hosts == 0:
		node, err := a.chooseNode(c, o.first.SSHConfig, path)
		if err != nil {
			return err
		}
		o.first.Nodes = []string{node}
	}
	return a.setUpHosts(c, o, monitor, path)
}

// checkLevel refuses an --allow that would have no effect, and flags that the level reports excludes.
func (a *app) checkLevel(c *cobra.Command, o initOptions, path string) error {
	level := o.first.Allow
	if p := a.selectedProfile(); p != nil && pathExists(path) {
		if level != "" && level != p.Allow {
			return usage("init does not change the access level of profile %s", p.Name).WithHint("set allow = %q in %s", level, path)
		}
		level = p.Allow
	}
	if o.importMCP && o.first.Allow != "" {
		return usage("--import cannot be combined with --allow").WithHint("import first, then set allow = %q in %s", level, path)
	}
	for _, flag := range []string{"docker-host", "backup-server", "vm", "probe", "device", "notify", "share", "http", "service"} {
		if level == string(allowlist.Reports) && c.Flags().Changed(flag) {
			return usage("--%s needs the access level %s, not %s", flag, allowlist.Guests, level)
		}
	}
	return nil
}

// setUpHosts creates or extends a profile for the given hosts. monitor may be nil.
func (a *app) setUpHosts(c *cobra.Command, o initOptions, monitor *monitorSetup, path string) error {
	draft, err := newSetup(c.Context(), o.first, o.port)
	if err != nil {
		return err
	}
	// What was resolved without the owner's consent is resolved again with it.
	gainsConsent := func() bool {
		if o.offline || pathExists(path) || !a.canAsk() || !a.agreesToPrograms(c.Context(), programRefusedBy(c.Context(), draft.First, path)) {
			return false
		}
		o.first.AllowLocalCommands = true
		return true
	}
	if gainsConsent() {
		return a.setUpHosts(c, o, monitor, path)
	}
	if o.offline || len(o.first.Nodes) == 0 {
		first, err := withDHCPRanges(draft.Result(), o.dhcpRanges, path)
		if err != nil {
			return err
		}
		first.Logs = !pathExists(path) && first.Allow != string(allowlist.Reports) && a.agreesToLogs(c.Context(), o.monitor.assistant)
		if err := first.Write(path); err != nil {
			return err
		}
		if _, err := fmt.Fprintf(a.out, "Created %s\nNext: pvelens doctor\n", path); err != nil || !hasMonitorFlags(c) && !o.monitor.assistant {
			return err
		}
		return monitor.run(c.Context())
	}
	if pathExists(path) {
		return a.extendProfile(c.Context(), o, draft, monitor, path)
	}
	discovery, err := a.findCluster(c.Context(), draft, path, keyConsentOf(o.trustCluster))
	if err != nil {
		return err
	}
	if !discoveredAll(discovery) && gainsConsent() { // only another member may need a program
		return a.setUpHosts(c, o, monitor, path)
	}
	first, err := withDHCPRanges(draft.Result(), o.dhcpRanges, path)
	if err != nil {
		return err
	}
	if err := first.Write(path); err != nil {
		return err
	}
	if err := a.showDiscovery(discovery, first, path); err != nil {
		return err
	}
	if !discoveredAll(discovery) {
		a.mentionPrograms(programRefusedBy(c.Context(), first, path))
	}
	if monitor != nil {
		monitor.isNew, monitor.asksAccess = true, a.canAsk()
		return monitor.run(c.Context())
	}
	err = a.welcome(c, nil)
	a.code = exitOK // what the first scan finds is no failure of the setup
	if err != nil {
		return err
	}
	next := "\nTo connect an AI assistant, run `pvelens init --assistant`."
	if first.Allow != string(allowlist.Reports) {
		next += "\nTo get alerts, run `pvelens init` in a terminal, or see `pvelens init --help`."
	}
	_, err = fmt.Fprintln(a.out, next)
	return err
}

func discoveredAll(d *setup.Discovery) bool {
	return !slices.ContainsFunc(d.Nodes, func(n setup.FoundNode) bool { return n.Trouble != "" })
}

// continueSetup sets up the monitor of an existing profile. monitor may be nil.
func (a *app) continueSetup(c *cobra.Command, o initOptions, monitor *monitorSetup) error {
	if slices.ContainsFunc([]string{"user", "port", "ssh-config", "become"}, c.Flags().Changed) {
		return usage("of an existing profile's SSH options, init can change only --identity-file and --%s", localCommandsFlag)
	}
	cfg, err := a.config()
	if err != nil {
		return err
	}
	p, err := cfg.Select(a.profile)
	if err != nil {
		return err
	}
	if err := a.addDHCPRanges(cfg.Path, p, o.dhcpRanges); err != nil {
		return err
	}
	if o.first.AllowLocalCommands || !o.offline && a.canAsk() && a.agreesToPrograms(c.Context(), refusedProgram(c.Context(), p)) {
		if err := a.allowPrograms(cfg.Path, p); err != nil {
			return err
		}
	}
	if identityFile := o.first.IdentityFile; identityFile != "" {
		if _, err := newSetup(c.Context(), profiles.First{IdentityFile: identityFile}, 0); err != nil { // which checks the file
			return err
		}
		if err := (profiles.Update{IdentityFile: identityFile}).Apply(cfg.Path, p.Name); err != nil {
			return err
		}
		fmt.Fprintf(a.out, "Profile %s now tries the key %s first.\n", p.Name, identityFile)
	}
	if o.trustCluster || monitor != nil && monitor.asks {
		if err := a.verifyNodes(c.Context(), o.trustCluster); err != nil {
			return err
		}
	}
	if monitor == nil {
		return nil
	}
	return monitor.run(c.Context())
}

func pathExists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

func newSetup(ctx context.Context, first profiles.First, port int) (*profiles.Setup, error) {
	env, err := hostEnv()
	if err != nil {
		return nil, err
	}
	return profiles.NewSetup(ctx, env, first, port)
}

// importable returns the file of proxmox-mcp's profiles, or "" if there is none or the profiles
// file at path exists already.
func (a *app) importable(path string) string {
	source := profiles.ProxmoxMCPPath(a.getenv, home(a.getenv))
	return show.If(pathExists(source) && !pathExists(path), source)
}

func (a *app) agreesToImport(ctx context.Context, path string) bool {
	source := a.importable(path)
	if source == "" || !a.canAsk() {
		return false
	}
	answer, _ := a.choose(ctx, "Import the proxmox-mcp profiles in "+source+"?", replyYes) // no answer is a no
	return answer == replyYes
}

// importProfiles creates the profiles file at path from proxmox-mcp's.
func (a *app) importProfiles(path string) error {
	source := profiles.ProxmoxMCPPath(a.getenv, home(a.getenv))
	imported, err := profiles.ImportProxmoxMCP(source, path)
	if err != nil {
		return err
	}
	for _, skipped := range imported.Skipped {
		fmt.Fprintf(a.err, "Not imported: %s\n", skipped)
	}
	next := "pvelens doctor"
	if len(imported.Profiles) > 1 {
		next += " --profile " + imported.Profiles[0]
	}
	_, err = fmt.Fprintf(a.out, "Imported: %s\nCreated %s\nNext: %s\n", strings.Join(imported.Profiles, ", "), path, next)
	return err
}

// openForSetup connects to the hosts of a profile, which need not be saved. Tests replace it.
var openForSetup = func(a *app, p *profiles.Profile) (*session.Backend, error) {
	audit, err := a.openAudit()
	if err != nil {
		return nil, err
	}
	return a.backend(p, audit)
}

// discover completes first with the rest of its cluster.
func (a *app) discover(ctx context.Context, first *profiles.First, path string) (*setup.Discovery, error) {
	draft, err := newSetup(ctx, *first, 0)
	if err != nil {
		return nil, err
	}
	discovery, err := a.findCluster(ctx, draft, path, keysDeclined)
	*first = draft.Result()
	return discovery, err
}

// findCluster connects to the nodes and adds their peers and networks to the setup.
func (a *app) findCluster(ctx context.Context, draft *profiles.Setup, path string, consent keyConsent) (*setup.Discovery, error) {
	knownHosts, err := filepath.Abs(filepath.Join(filepath.Dir(path), localKnownHosts))
	if err != nil {
		return nil, err
	}
	if err := draft.TrustLocalHost(ctx, etcDir, knownHosts); err != nil {
		return nil, err
	}
	p, err := draft.First.Profile(path)
	if err != nil {
		return nil, err
	}
	search := a.newMemberSearch(ctx, p, draft, path, consent)
	discovery, err := search.discover(ctx)
	if err == nil {
		err = search.offerKeys(ctx, discovery)
	}
	if err != nil {
		return nil, adviseOnPrograms(adviseWithoutProfile(err), programRefusedBy(ctx, draft.First, path))
	}
	draft.First.Networks, draft.First.KnownHosts = discovery.Networks, p.KnownHosts
	draft.First.Nodes = nil
	for _, node := range discovery.Nodes {
		if node.Destination != "" {
			draft.First.Nodes = show.AppendOnce(draft.First.Nodes, node.Destination)
		}
	}
	return discovery, nil
}

// adviseWithoutProfile replaces the advice for a timeout, which names settings of a profile
// that does not exist yet.
func adviseWithoutProfile(err error) error {
	failure := *session.AsError(err)
	if failure.Code != show.Timeout {
		return err
	}
	return failure.WithHint("check that the host is up and no firewall blocks the port; if the node or the link is slow, " +
		"run `pvelens init --offline NODE`, then raise connect_timeout and deadline in the profile that it creates")
}

func foundNodes(title string, nodes []setup.FoundNode) show.Table {
	found := show.Table{Title: title}
	for _, node := range nodes {
		state := []string{"connected via " + node.Destination}
		if node.Trouble != "" {
			state = causeAndStep("not connected: "+node.Trouble, node.Step)
		}
		found = found.Noted(show.Beside("  "+node.Name, state...)...)
	}
	return found
}

// showDiscovery prints what init found and what else could be set up.
func (a *app) showDiscovery(d *setup.Discovery, first profiles.First, path string) error {
	what := show.Many(len(d.Nodes), "node")
	if d.Cluster != "" {
		what = "cluster " + d.Cluster
	}
	found := foundNodes("Found "+what+" with "+show.Many(d.Guests, "guest")+".", d.Nodes)
	tables := []show.Table{found.Noted("Created " + path)}
	if len(d.BackupServers) > 0 && len(first.BackupServers) == 0 {
		servers := show.Each(d.BackupServers, func(host string) string {
			if first.User == "" {
				host = "root@" + host
			}
			return strconv.Quote(host)
		})
		tables = append(tables, show.Table{}.
			Noted("To check your Proxmox Backup Server too, set up SSH access to it and add:").
			NotedCommand("", "backup_servers = ["+strings.Join(servers, ", ")+"]"))
	}
	others := slices.DeleteFunc(show.Each(profiles.SSHHosts(home(a.getenv)), show.Clean), func(host string) bool {
		return slices.Contains(d.GuestNames, host) || slices.ContainsFunc(d.Nodes, func(n setup.FoundNode) bool {
			return host == n.Name || strings.HasSuffix("@"+n.Destination, "@"+host)
		})
	})
	if len(others) > 0 && len(first.DockerHosts) == 0 {
		tables = append(tables, show.Table{}.
			Noted("Your ssh_config also has "+show.Few(others)+". To check a Docker host that is not a guest, add it:").
			NotedCommand("", fmt.Sprintf("docker_hosts = [%q]", others[0])))
	}
	if err := a.screen().Print(a.out, tables...); err != nil {
		return err
	}
	_, err := fmt.Fprintln(a.out)
	return err
}
