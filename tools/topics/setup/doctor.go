package setup

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"pvelens/allowlist"
	"pvelens/tools/collect"
	"pvelens/tools/collect/gates"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/transport"
)

// Doctor is what `pvelens doctor` found.
type Doctor struct {
	show.Answer
	Nodes []model.Checkup `json:"nodes"`
	// VMs says how each VM is read.
	VMs []vmCheckup `json:"vms,omitempty"`
	// Settings are problems in the profile, the notify file and the accepted findings.
	Settings []model.Step `json:"settings,omitempty"`
	// ProbeTargets is empty unless probing is on.
	ProbeTargets []probeTarget `json:"probe_targets,omitempty"`
	// ProposedDevices could be added to devices.
	ProposedDevices []DeviceNote `json:"proposed_devices,omitempty"`
}

// Tables shows the check-ups to people, a table a host.
func (d *Doctor) Tables() []show.Table {
	out := []show.Table{}
	for i, c := range d.Nodes {
		title := c.Name
		if c.Node != "" && c.Node != c.Name {
			title += " (node " + c.Node + ")"
		}
		if c.Role == string(allowlist.PBS) {
			title += " (backup server)"
		}
		if c.Role == string(allowlist.VM) {
			title += " (VM)"
		}
		t := show.Table{Notes: stepNotes(c.Steps)}
		lost := c.Lost()
		same := slices.IndexFunc(d.Nodes[:i], func(o model.Checkup) bool { return slices.Equal(o.Lost(), lost) })
		switch {
		case !c.OK():
			t.Title = title + ": cannot be inspected."
		case c.Level == "": // by --resolve-only nothing was
			t.Title = title + ": " + c.Steps[0].Message
		case len(lost) == 0 && (len(t.Notes) > 0 || c.FormsUntested > 0):
			t.Title = title + ": connected, with warnings."
		case len(lost) == 0:
			t.Title = title + ": all checks passed."
		case same >= 0:
			t.Title, lost = title+": same limitations as "+d.Nodes[same].Name+".", nil
		default:
			t.Title = title + ": connected, with limitations."
		}
		if c.OK() && c.Level == "gate" {
			t.Notes = append(t.Notes, "Logged in as "+show.ID(c.User)+", through the gate.")
		}
		t.Notes = append(t.Notes, lost...)
		if c.FormsUntested > 0 {
			t.Notes = append(t.Notes, "Some commands timed out. Run doctor again when the host is less busy.")
		}
		out = append(out, t)
	}
	out = slices.Concat(out, d.vmTables(), d.targetTables(), d.proposalTables())
	if len(d.Settings) > 0 {
		out = append(out, show.Table{Title: "Configuration:", Notes: stepNotes(d.Settings)})
	}
	return out
}

// stepNotes describes the steps that did not pass.
func stepNotes(steps []model.Step) (notes []string) {
	labels := map[string]string{model.Warn: "Warning", model.Fail: "Error"}
	for _, step := range steps {
		if step.Status == model.OK {
			continue
		}
		notes = append(notes, fmt.Sprintf("%s (%s): %s", labels[step.Status], step.Name, step.Message))
		if step.Hint != "" && step.Hint != allowlist.GateUpdateHint() { // which ends the screen
			notes = show.AppendOnce(notes, "Fix: "+step.Hint)
		}
	}
	return notes
}

// AddSetting reports a problem in the configuration. A failure makes the result incomplete.
func (d *Doctor) AddSetting(step model.Step) {
	step.Message = show.CleanError(step.Message)
	d.Settings = append(d.Settings, step)
	if step.Status == model.Fail {
		d.Complete = false
	}
}

// Diagnose looks at every host of a profile: what ssh_config makes of it, and,
// unless resolveOnly, whether login, shell, rights, gate and forms are in order.
// It reads only; nothing that could change a node is sent, not even as a test.
func Diagnose(ctx context.Context, env *session.Env, profile string, resolveOnly bool) (*Doctor, error) {
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{Profile: profile, Detail: "detailed"})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	s.Tool = "doctor"
	hosts := slices.Concat(s.Nodes, s.Dockers, s.BackupServers)
	if resolveOnly {
		hosts = append(hosts, vmLogins(s)...)
	}
	out := &Doctor{Nodes: make([]model.Checkup, len(hosts))}
	concurrent.Parallel(hosts, func(i int, e *session.Entry) {
		out.Nodes[i] = checkupOf(s, e, resolveOnly)
		s.Progress(i+1, len(hosts), "%s", e.Dest)
	})
	s.Finish(out.Head())
	out.Sources = nil
	for _, n := range out.Nodes {
		if !n.OK() {
			out.Complete = false
		}
	}
	if !resolveOnly {
		out.checkAttach(s.Isolated())
		out.checkMembers(s.Isolated())
		out.checkVMs(s.Isolated())
		out.listTargets(s.Isolated())
		out.checkIgnores(s)
		out.checkPauses(s.Fleet)
		out.checkHistory(s)
		out.checkAcceptances(s.Isolated())
	}
	out.Problems = slices.DeleteFunc(out.Problems, func(p show.Problem) bool { return p.Cause.IsRefusal() })
	for _, refusal := range s.Refusals() { // with those of the later checks
		out.Problems, out.Complete = append(out.Problems, refusal.Problem), false
		for i, c := range out.Nodes {
			if refusal.Cause == show.CauseSudoRefused && c.Level == "sudo" && slices.Contains(refusal.Hosts, c.Node) {
				out.Nodes[i].Add("sudo", model.Warn, "its sudoers rule lacks a program", "")
			}
		}
	}
	return out, nil
}

func checkupOf(s *session.Session, e *session.Entry, resolveOnly bool) model.Checkup {
	c := model.Checkup{Name: e.Dest, Role: string(e.Role), IdentityFiles: []string{}, ProxyJump: []string{}, Steps: []model.Step{}, Missing: []model.MissingForm{}}
	host, err := s.HostOf(s.Ctx, e)
	if err != nil {
		bad := session.AsError(err)
		c.Add("ssh_config", model.Fail, bad.Message, bad.Hint)
		return c
	}
	t := host.Target
	c.HostName, c.User, c.Port, c.Resolver = t.HostName, t.User, t.Port, t.Resolver
	c.IdentityFiles = append(c.IdentityFiles, t.IdentityFiles...)
	for _, hop := range t.ProxyJump {
		c.ProxyJump = append(c.ProxyJump, hop.Name)
	}
	c.Add("ssh_config", model.OK, fmt.Sprintf("%s@%s port %d, resolved by %s", t.User, t.HostName, t.Port, t.Resolver), "")
	for _, note := range t.Notes {
		c.Add("ssh_config", model.Warn, note, "")
	}
	if !resolveOnly {
		examineOf(s, &c, e, host)
	}
	return c
}

// examine goes from the login to the forms; a step that fails ends it, since
// nothing after it can work.
func examineOf(s *session.Session, c *model.Checkup, e *session.Entry, host *transport.Host) {
	out, err := s.Exec(s.Ctx, e, "probe")
	if err == nil {
		if bad := session.Failure(out); bad != nil {
			err = bad
		}
	}
	if err != nil {
		failed(c, "login", model.Fail, err)
		return
	}
	c.Add("login", model.OK, "host key known, key accepted", "")
	if out.Noise {
		c.Add("shell", model.Warn, "the login shell prints text before a command's output; pvelens strips it",
			"make shell startup files silent in non-interactive sessions; the output slows down every command")
	} else {
		c.Add("shell", model.OK, "silent", "")
	}
	r, err := rightsOf(s, e)
	if err != nil {
		failed(c, "rights", model.Fail, err)
		lockOf(s, c, e, host) // an outdated gate may be the cause
		return
	}
	c.Node = e.Node()
	lockOf(s, c, e, host)
	c.Level = levelOf(s, r)
	sayOf(c, e, r)
	formsOf(s, c, e, r)
	checkPing(s, c, e, r)
}

// failed adds a step that came to an error.
func failed(c *model.Checkup, step, status string, err error) {
	bad := session.AsError(err)
	c.Add(step, status, string(bad.Code)+": "+bad.Message, bad.Hint)
}

// say tells how far the rights reach, and the way further.
func sayOf(c *model.Checkup, e *session.Entry, r reach) {
	why, hint := "", "install the gate (`pvelens gate install-script`) for full access without a root login"
	if r.why != nil {
		why, hint = ": "+r.why.Message, r.why.Hint
	}
	if r.why != nil && r.why.Cause == show.CauseSudoRefused { // for the first program, so perhaps for all
		why, hint = ": sudo refuses to run commands without a password",
			"give the user a NOPASSWD rule in sudoers, or use the gate: `pvelens gate install-script`"
	}
	switch {
	case slices.Contains(r.allow, allowlist.Files) && (r.files || e.Role != allowlist.PVE):
		c.Add("rights", model.OK, `sufficient for allow = "files"`, "")
	case r.root && c.Level == "root":
		c.Add("rights", model.OK, "root", "")
	case r.root:
		c.Add("rights", model.OK, "root, through "+map[string]string{"sudo": "sudo", "gate": "the gate"}[c.Level], "")
	case e.Role == allowlist.PBS:
		c.Add("rights", model.Fail, "reading a backup server's configuration needs root"+why, hint)
	case r.files:
		c.Add("rights", model.Warn, "www-data: can read /etc/pve, but has no root access"+why, hint)
	case e.Role == allowlist.Docker && r.why != nil && r.why.Code == show.Unsupported:
		c.Add("rights", model.Warn, "Docker access could not be tested"+why, "")
	case e.Role == allowlist.Docker && c.User == "root":
		c.Add("rights", model.Warn, "Docker is running but does not respond"+why, "on the host: systemctl status docker")
	case e.Role == allowlist.Docker:
		c.Add("rights", model.Warn, "this user cannot access Docker"+why, "add the user to the docker group (which is equivalent to root), or log in as root")
	default:
		c.Add("rights", model.Fail, "this user cannot read /etc/pve"+why, hint)
	}
}

// lock finds out whether a gate stands on the node, and whether its table is
// ours. The one form that a gate refuses by design does nothing where there is
// none.
func lockOf(s *session.Session, c *model.Checkup, e *session.Entry, host *transport.Host) {
	out, err := s.Exec(s.Ctx, e, "lock-probe")
	switch {
	case err != nil:
		failed(c, "gate", model.Warn, err)
		return
	case out.Exit == 0 && host.Become == allowlist.ViaGate:
		c.Add("gate", model.Fail, "become = \"gate\", but this key reaches a shell: no gate restricts it", "`pvelens gate install-script` prints the installer")
		return
	case out.Exit == 0:
		c.Add("gate", model.OK, "none: the allowlist is enforced by the client only", "")
		return
	}
	v, err := gates.Read(s, e)
	if err != nil {
		c.Add("gate", model.Warn, "commands are restricted, but the gate's version cannot be read", session.AsError(err).Message)
		return
	}
	if s.Profile.Logs.Any() && v.Logs == "none" {
		c.Add("logs", model.Warn, "the profile allows logs, but the gate on this host does not",
			"to allow them, run there as root: sh gate-install.sh --update --logs all")
	}
	if v.SHA256 == allowlist.Hash() {
		allow := ""
		if v.Allow != "" && v.Allow != allowlist.Guests {
			allow = ", and allows " + show.ID(string(v.Allow)) + " only"
		}
		c.Add("gate", model.OK, "active: gate "+show.ID(v.Version)+" has the same allowlist"+allow, "")
		return
	}
	if v.IsCurrent() {
		c.Add("gate", model.OK, "active: the gate supports every command of this version", "")
		return
	}
	outdated := session.GateOutdated(e.Name())
	_ = s.Refused(outdated) // even if no command has been refused yet
	c.Add("gate", model.Warn, "the gate is outdated; `pvelens allowlist diff` shows how it differs", outdated.Hint)
}

// checkAttach tries sudo with the program that enters LXC guests, which every such command needs a guest for.
func (d *Doctor) checkAttach(s *session.Session) {
	if !toolkit.AllowsGuests(s) || !slices.ContainsFunc(d.Nodes, func(c model.Checkup) bool { return c.Level == "sudo" }) {
		return
	}
	inv, err := collect.ReadInventory(s, inventory.NeedLive)
	if err != nil {
		return // which the hosts' own steps explain
	}
	for _, c := range inv.Clusters {
		concurrent.Parallel(c.Nodes(), func(_ int, node string) {
			guests := show.Only(inv.Places(c), func(p *inventory.Place) bool { return p.Node == node && p.Type == "lxc" && p.Status == model.Running })
			if e, err := c.At(node); err == nil && len(guests) > 0 {
				_, _ = s.Exec(s.Ctx, e, "lxc-route-rules", strconv.Itoa(guests[0].VMID)) // the session keeps a refusal
			}
		})
	}
}

// formsOf tries every form that needs no value, starts no Perl and at most reads;
// of the others it says what rights they need.
func formsOf(s *session.Session, c *model.Checkup, e *session.Entry, r reach) {
	within, missing := r.forms(e.Role)
	c.FormsTotal, c.Missing = len(within)+len(missing), append(c.Missing, missing...)
	errs := concurrent.Each(within, func(f allowlist.Form) error {
		if !slices.Contains([]allowlist.Effect{allowlist.None, allowlist.Reads, allowlist.Sizes, allowlist.Peeks}, f.Effect) || !IsPlain(f) || searchesDisks(f) || f.ReadsLogs() {
			return nil
		}
		return tryCommand(s, e, f)
	})
	for i, f := range within {
		bad := &session.Error{}
		if errs[i] != nil {
			bad = session.AsError(errs[i])
		}
		if bad.Cause == show.CauseNotRecorded {
			c.FormsTotal-- // a gap in the recording says nothing about the host
			continue
		}
		if bad.Cause == show.CauseGateOutdated { // which the step for the gate says once
			continue
		}
		switch bad.Code {
		case "", show.NotFound:
			c.FormsWorking++
		case show.Timeout, show.HostUnreachable, show.Cancelled:
			c.FormsUntested++
		default:
			c.Missing = append(c.Missing, model.MissingForm{Form: f.ID, Needs: bad.Message, Gives: f.Why})
		}
	}
}

// searchesDisks reports whether a command may read files for so long that it can only be walking
// through data. That wakes disks and names directories, so it needs a question that asks for it.
func searchesDisks(f allowlist.Form) bool {
	const longSeconds = 30
	return f.Effect == allowlist.Reads && f.Limit >= longSeconds
}

// tryCommand runs a command to see whether it works on the host.
func tryCommand(s *session.Session, e *session.Entry, f allowlist.Form) error {
	isJournalSubset := slices.ContainsFunc(allowlist.Signatures(), func(sig allowlist.Signature) bool { return sig.Command == f.ID })
	if isJournalSubset {
		return nil // it works if journal-events does, and each run reads a week of logs
	}
	_, err := s.Ask(s.Ctx, e, f.ID)
	if f.ID == "time-sync" && session.CauseOf(err) == show.CauseNotInstalled {
		return nil // the host uses an NTP client other than chrony
	}
	return err
}

// IsPlain reports whether a form has no slot, starts no Perl, and needs no look
// before it but that at the mounts, which is made for it. Ceph is not asked: its program
// is on every node, and fails where no Ceph is. Nor are du and dpkg, which read many files.
func IsPlain(f allowlist.Form) bool {
	looks, _ := f.After()
	untried := slices.Contains([]string{"/usr/bin/ceph", "/usr/bin/du", "/usr/bin/dpkg"}, f.Argv[0])
	return (looks == nil || f.Effect == allowlist.Reads) && f.Words() != nil && !f.Perl() && !untried
}
