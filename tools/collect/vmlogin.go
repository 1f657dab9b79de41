package collect

import (
	"bytes"
	"cmp"
	"context"
	"regexp"
	"strconv"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A vmLogin runs the commands of one call over a VM's own SSH.
type vmLogin struct {
	s     *Session
	vm    *Place
	host  *transport.Host
	state *routeState
}

var (
	// accessDenied also matches the complaint about a process that hidepid hides.
	accessDenied = regexp.MustCompile(`(?i)permission denied|not permitted|/proc/1/`)

	errNeedsRoot error = Errorf(show.PermissionDenied, "the login lacks root's rights").WithCause(show.CauseNotInspectable).
			WithHint(`set become = "sudo" or "gate" for this VM in the profile's vms, or log in as root`)
	errWithoutLogs error = NotInspectable("", "log access is off for that destination")
	// errOnlyHostCommands is no fault, because a Docker host's rule in sudoers may list programs.
	errOnlyHostCommands error = NotInspectable("", "sudo does not run the commands of a VM there").
				WithHint("allow /usr/bin/env in its sudoers rule, and run `pvelens doctor`")
)

func (s *Session) hostOfVM(p *Place) (*transport.Host, error) {
	route := p.route()
	return cached(s, route, func() (*transport.Host, error) {
		if route.dockerHost == nil {
			return s.VMHost(s.Ctx, route.VM)
		}
		return s.HostOf(s.Ctx, route.dockerHost)
	})
}

func (s *Session) newLogin(p *Place, host transport.Host) *vmLogin {
	host.Role, host.VMID = allowlist.VM, p.VMID
	return &vmLogin{s: s, vm: p, host: &host, state: s.routeStateOf(p, &host)}
}

// logIn connects only if the destination has not been identified yet, and has not failed lately.
func (s *Session) logIn(p *Place) (*vmLogin, error) {
	host, err := s.hostOfVM(p)
	if err != nil {
		return nil, err
	}
	login := s.newLogin(p, *host)
	return login, login.identify(anyConnection)
}

const (
	anyConnection = 0
	// rootTestCommand is the cheapest one that needs root.
	rootTestCommand = "qemu-sockets"
)

// identify verifies once for each connection that it ends in the VM. It also tries sudo, which would
// otherwise refuse many commands at once.
func (l *vmLogin) identify(connection uint64) error {
	l.state.identifying.Lock()
	defer l.state.identifying.Unlock()
	if l.state.hasVerified(connection) {
		return nil
	}
	if err := l.recentFailure(); err != nil {
		return err
	}
	result, err := l.send(l.command(identityCommand))
	if err != nil {
		return err
	}
	id, _, err := parseIdentity(result.Stdout)
	if err != nil {
		return l.fail(Errorf(show.Unsupported, "the destination cannot be identified: %s", cmp.Or(FirstLine(result.Stderr), err.Error())), 0)
	}
	if err := id.mismatch(cmp.Or(l.s.Last(), &Inventory{}), l.vm); err != nil {
		return l.fail(err, 0)
	}
	if l.host.Become == allowlist.Sudo {
		if _, err := l.send(l.command(rootTestCommand)); err != nil {
			return err
		}
	}
	l.state.noteVerified(result.Connection)
	if !l.state.hasVerified(connection) {
		return Errorf(show.HostUnreachable, "the connection ended before the destination was identified")
	}
	return nil
}

// recentFailure returns the failure that keeps the call from trying the login, or nil.
func (l *vmLogin) recentFailure() error {
	isSpare := l.vm.HasAgent() && !l.s.agentFailure(l.vm).Load()
	if err := l.state.recentFailure(l.s.callNumber(), isSpare); err != nil {
		return err
	}
	log, login, sudo := l.s.rejectionsOf(l.host), loginRetries, sudoRetries
	if isSpare {
		login, sudo = spareLoginRetries, spareSudoRetries
	}
	err := log.inForce(loginPermission(l.host), login)
	switch {
	case !allowlist.ByID(rootTestCommand).Raised(l.host.Become):
		return err
	case l.isDockerHost() && log.inForce(sudoInVM, noRetries) != nil:
		return errOnlyHostCommands
	}
	return cmp.Or(err, log.inForce(sudoInVM, sudo))
}

// isDockerHost reports whether the login is that of an entry of docker_hosts.
func (l *vmLogin) isDockerHost() bool {
	route := l.vm.route()
	return route != nil && route.dockerHost != nil && route.Destination == l.host.Target.Name
}

// command returns a command whose only parameter, if any, is the VMID.
func (l *vmLogin) command(id string) allowlist.Command {
	form := allowlist.ByID(id)
	var values []string
	if form.EntersGuest() {
		values = []string{strconv.Itoa(l.vm.VMID)}
	}
	c, _ := allowlist.Check(form.Role, form.Words(values...)...) // transport refuses the zero Command
	return c
}

func (l *vmLogin) isRoot() bool {
	return l.host.Target.User == "root" || allowlist.ByID(surveyCommand).Raised(l.host.Become)
}

// answer returns what the guest agent would have replied to a command.
func (l *vmLogin) answer(c allowlist.Command) (transport.Result, error) {
	if c.NeedsLogAccess() && l.vm.route().withoutLogs {
		return transport.Result{}, errWithoutLogs
	}
	if substitute, ok := agentSubstitutes[c.ID()]; ok {
		result, err := l.runWhole(l.command(substitute.command))
		if err != nil {
			return result, err
		}
		stdout, err := substitute.convert(result)
		return transport.Result{Stdout: stdout, Elapsed: result.Elapsed}, err
	}
	request := agentRequest{command: commandKey(c.ID(), c.InVM(l.vm.VMID)), call: l.s.callNumber()}
	if failure, found := l.state.slow.recentFailure(request); found {
		return failure.out.Result, nil
	}
	result, err := l.runWhole(c)
	if err != nil {
		return result, err
	}
	reply := Output{Result: asGuestExec(c, l.vm.VMID, result)}
	if isStillRunning(reply) {
		l.state.slow.noteSlowCommand(request, reply)
	}
	return reply.Result, nil
}

// runWhole is run, but returns errNeedsRoot instead of less than root would get.
func (l *vmLogin) runWhole(c allowlist.Command) (transport.Result, error) {
	if l.isRoot() || c.Form().Is(allowlist.MarksDenied) {
		return l.run(c)
	}
	if !c.Form().Is(allowlist.WholeWithoutRoot) {
		return transport.Result{}, errNeedsRoot
	}
	result, err := l.run(c)
	if accessDenied.Match(withoutLogText(Output{Result: result, Form: c.Form()}).Stderr) {
		return transport.Result{}, errNeedsRoot
	}
	return result, err
}

// run returns a command's result only if it comes from the VM. The pool may have reconnected.
func (l *vmLogin) run(c allowlist.Command) (transport.Result, error) {
	result, err := l.send(c)
	if err == nil {
		err = l.identify(result.Connection)
	}
	if err != nil {
		return transport.Result{}, err
	}
	return result, nil
}

func (l *vmLogin) send(c allowlist.Command) (transport.Result, error) {
	began := time.Now()
	ctx, giveUp := context.WithCancelCause(l.s.asked(l.s.Ctx, &Entry{}))
	defer giveUp(nil)
	if l.vm.HasAgent() && c.ID() != identityCommand {
		const usualReply = 2 * time.Second
		defer time.AfterFunc(usualReply, func() { l.giveUpIfDead(ctx, giveUp) }).Stop()
	}
	result, err := l.s.sendToLogin(ctx, l, c)
	if err != nil {
		return result, l.fail(cmp.Or(context.Cause(ctx), err), time.Since(began))
	}
	return result, l.refusal(c, result)
}

// giveUpIfDead tells a dead connection from a slow command. The pool's keepalives would leave the
// agent too little of the call's deadline.
func (l *vmLogin) giveUpIfDead(command context.Context, giveUp context.CancelCauseFunc) {
	const leastPatience = 3 * time.Second
	silence := Errorf(show.Timeout, "the connection has stopped responding").WithHint("check the VM's network and its load")
	// It outlives the command, since the pool distrusts a connection after a cancelled session.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(command), max(l.host.ConnectTimeout, leastPatience))
	defer cancel()
	if _, err := l.s.sendToLogin(ctx, l, l.command("probe")); err != nil && ctx.Err() != nil {
		giveUp(silence)
	}
}

// refusal returns why the VM's shell, sudo or gate did not start a command, or nil.
func (l *vmLogin) refusal(c allowlist.Command, result transport.Result) error {
	if result.Exit == 0 || len(result.Stdout) > 0 {
		return nil
	}
	out := withoutLogText(Output{Result: result, Form: c.Form(), Become: l.host.Become})
	name, said := l.host.Target.Name, FirstLine(out.Stderr)
	class, _ := allowlist.GateRefusal(out.Exit, out.Stderr)
	bySudo := sudoRefusal(l.host, c, result)
	switch {
	case class == allowlist.NoLogs:
		return logsRefusedByGate(&Entry{Dest: name}, c)
	case class == allowlist.Narrowed:
		return notAllowed(name, out.Form, result, nil)
	case out.Form.UnknownToGate(out.Exit, out.Stderr) && c.ID() != identityCommand:
		return GateOutdated(name)
	case class != "":
		return l.fail(Errorf(show.Unsupported, "its gate is outdated, or was not installed for this VM").
			WithHint("%s", allowlist.GateUpdateHint("--vm", strconv.Itoa(l.vm.VMID))), 0)
	case bySudo != nil && l.isDockerHost():
		return l.fail(errOnlyHostCommands, 0)
	case bySudo != nil:
		return l.fail(bySudo, 0)
	case out.Exit == 126 && bytes.Contains(out.Stderr, []byte("pvelens-gate")):
		return Errorf(show.Unsupported, "its gate did not run %s: %s", c.ID(), said)
	case out.Exit == exitNotInstalled && missingWrapper.Match(out.Stderr):
		return l.fail(Errorf(show.Unsupported, "the login cannot start commands: %s", said).
			WithHint(`the VM needs env and timeout in /usr/bin, or its gate if become = "gate"`), 0)
	}
	return nil
}

// missingWrapper matches a complaint about a program that precedes the command, and not one by it.
var missingWrapper = regexp.MustCompile(`.(/usr/sbin/qm|/usr/bin/env|/usr/bin/timeout)\b`)

// fail keeps further commands off the route, unless the call itself has ended.
func (l *vmLogin) fail(err error, waited time.Duration) error {
	if l.s.Ctx.Err() == nil {
		l.state.noteFailure(AsError(err), l.s.callNumber(), waited)
	}
	return err
}

// VMAccess is the result of trying a VM's SSH destination.
type VMAccess struct {
	// Destination is "" if the VM has none.
	Destination string
	// Root is set if commands run as root: directly, through sudo or through the gate.
	Root bool
	// Err says that SSH or sudo failed, or that the destination is another machine.
	Err error
}

// AccessTo tries the destination of a running VM, even if it has just failed.
func (s *Session) AccessTo(p *Place) VMAccess {
	if !s.triesSSH(p) {
		return VMAccess{}
	}
	host, err := s.hostOfVM(p)
	if err != nil {
		return VMAccess{Destination: p.route().Destination, Err: err}
	}
	return s.TryVM(p, host)
}

// TryVM is [Session.AccessTo] for a destination that need not be in the profile.
func (s *Session) TryVM(p *Place, host *transport.Host) VMAccess {
	login := s.newLogin(p, *host)
	login.state.forgetFailure()
	err := login.identify(anyConnection)
	if err == nil {
		_, err = login.run(login.command(rootTestCommand))
	}
	return VMAccess{Destination: host.Target.Name, Root: login.isRoot(), Err: err}
}
