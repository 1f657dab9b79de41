package session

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
	*VMRoutes
	host  *transport.Host
	state *routeState
}

var (
	// accessDenied also matches the complaint about a process that hidepid hides.
	accessDenied = regexp.MustCompile(`(?i)permission denied|not permitted|/proc/1/`)

	errNeedsRoot error = Errorf(show.PermissionDenied, "the login lacks root's rights").WithCause(show.CauseNotInspectable).
			WithHint(`set become = "sudo" or "gate" for this VM in the profile's vms, or log in as root`)
	errWithoutLogs error = NotInspectable("", "log access is off for that destination")
	// ErrOnlyHostCommands is no fault, because a Docker host's rule in sudoers may list programs.
	ErrOnlyHostCommands error = NotInspectable("", "sudo does not run the commands of a VM there").
				WithHint("allow /usr/bin/env in its sudoers rule, and run `pvelens doctor`")
)

// SSHHost resolves the VM's destination, once in a call.
func (v *VMRoutes) SSHHost() (*transport.Host, error) {
	type key struct{ route *SSHRoute }
	return Cached(v.s, key{v.vm.SSH}, func() (*transport.Host, error) {
		if v.vm.SSH.DockerHost == nil {
			return v.s.VMHost(v.s.Ctx, v.vm.SSH.VM)
		}
		return v.s.HostOf(v.s.Ctx, v.vm.SSH.DockerHost)
	})
}

func (v *VMRoutes) newLogin(host transport.Host) *vmLogin {
	host.Role, host.VMID = allowlist.VM, v.vm.VMID
	return &vmLogin{VMRoutes: v, host: &host, state: v.routeStateOf(&host)}
}

// logIn connects only if the destination has not been identified yet, and has not failed lately.
func (v *VMRoutes) logIn() (*vmLogin, error) {
	host, err := v.SSHHost()
	if err != nil {
		return nil, err
	}
	login := v.newLogin(*host)
	return login, login.identify(anyConnection)
}

// LogIn verifies that the destination is the VM, and reports whether commands run there as root.
func (v *VMRoutes) LogIn() (isRoot bool, err error) {
	login, err := v.logIn()
	return err == nil && login.isRoot(), err
}

// WorkingRootLogin returns the VM's login if it is known to work and can run any command as root, or else nil.
func (v *VMRoutes) WorkingRootLogin() *transport.Host {
	host, err := v.SSHHost()
	if err != nil || host.Become == allowlist.ViaGate {
		return nil
	}
	if login := v.newLogin(*host); !login.isRoot() || !login.state.hasVerified(anyConnection) {
		return nil
	}
	return host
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
	result, err := l.sendTest(IdentityCommand)
	if err != nil {
		return err
	}
	id, _, err := ParseIdentity(result.Stdout)
	if err != nil {
		return l.fail(Errorf(show.Unsupported, "the destination cannot be identified: %s", cmp.Or(FirstLine(result.Stderr), err.Error())), 0)
	}
	if err := id.mismatch(l.s.Directory().AllGuests(), l.vm); err != nil {
		return l.fail(err, 0)
	}
	if l.host.Become == allowlist.Sudo {
		if _, err := l.sendTest(rootTestCommand); err != nil {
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
	isSpare := l.vm.HasAgent() && !l.agentFailed().Load()
	if err := l.state.recentFailure(l.s.Reuse().CallNumber(), isSpare); err != nil {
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
		return ErrOnlyHostCommands
	}
	return cmp.Or(err, log.inForce(sudoInVM, sudo))
}

// isDockerHost reports whether the login is that of an entry of docker_hosts.
func (l *vmLogin) isDockerHost() bool {
	route := l.vm.SSH
	return route != nil && route.DockerHost != nil && route.Destination == l.host.Target.Name
}

// admitOwn admits a command that the login itself needs, whose only parameter, if any, is the VMID. e is the
// VM's node, or nil for a command without a precondition.
func (l *vmLogin) admitOwn(e *Entry, id string) (admitted, error) {
	r := request{entry: e, vm: l.VMRoutes, form: allowlist.ByID(id)}
	if e == nil {
		r.entry = &Entry{Role: r.form.Role}
	}
	if r.form.EntersGuest() {
		r.values = []string{strconv.Itoa(l.vm.VMID)}
	}
	return l.s.admit(l.s.asked(l.s.Ctx, r.entry), r)
}

// sendTest sends a command that tests the login.
func (l *vmLogin) sendTest(id string) (transport.Result, error) {
	c, err := l.admitOwn(nil, id)
	if err != nil {
		return transport.Result{}, err
	}
	return l.send(c)
}

func (l *vmLogin) isRoot() bool {
	return l.host.Target.User == "root" || allowlist.ByID(SurveyCommand).Raised(l.host.Become)
}

// answer returns what the guest agent would have replied to a command.
func (l *vmLogin) answer(e *Entry, c admitted) (transport.Result, error) {
	if c.NeedsLogAccess() && l.vm.SSH.WithoutLogs {
		return transport.Result{}, errWithoutLogs
	}
	if substitute, ok := agentSubstitutes[c.ID()]; ok {
		own, err := l.admitOwn(e, substitute.command)
		if err != nil {
			return transport.Result{}, err
		}
		result, err := l.runWhole(own)
		if err != nil {
			return result, err
		}
		stdout, err := substitute.convert(result)
		return transport.Result{Stdout: stdout, Elapsed: result.Elapsed}, err
	}
	request := agentRequest{command: commandKey(c.ID(), c.InVM(l.vm.VMID)), call: l.s.Reuse().CallNumber()}
	if failure, found := l.state.slow.recentFailure(request); found {
		return failure.out.Result, nil
	}
	result, err := l.runWhole(c)
	if err != nil {
		return result, err
	}
	reply := Output{Result: asGuestExec(c.Command, l.vm.VMID, result)}
	if IsStillRunning(reply) {
		l.state.slow.noteSlowCommand(request, reply)
	}
	return reply.Result, nil
}

// runWhole is run, but returns errNeedsRoot instead of less than root would get.
func (l *vmLogin) runWhole(c admitted) (transport.Result, error) {
	if l.isRoot() {
		return l.run(c)
	}
	if !c.Form().Is(allowlist.WholeWithoutRoot) {
		return transport.Result{}, errNeedsRoot
	}
	result, err := l.run(c)
	if accessDenied.Match(WithoutLogText(Output{Result: result, Form: c.Form()}).Stderr) {
		return transport.Result{}, errNeedsRoot
	}
	return result, err
}

// run returns a command's result only if it comes from the VM. The pool may have reconnected.
func (l *vmLogin) run(c admitted) (transport.Result, error) {
	result, err := l.send(c)
	if err == nil {
		err = l.identify(result.Connection)
	}
	if err != nil {
		return transport.Result{}, err
	}
	return result, nil
}

func (l *vmLogin) send(c admitted) (transport.Result, error) {
	began := time.Now()
	ctx, giveUp := context.WithCancelCause(l.s.asked(l.s.Ctx, &Entry{}))
	defer giveUp(nil)
	if l.vm.HasAgent() && c.ID() != IdentityCommand {
		const usualReply = 2 * time.Second
		defer time.AfterFunc(usualReply, func() { l.giveUpIfDead(ctx, giveUp) }).Stop()
	}
	result, err := l.s.runOnHost(ctx, l.host, c)
	if err != nil {
		return result, l.fail(cmp.Or(context.Cause(ctx), err), time.Since(began))
	}
	return result, l.refusal(c.Command, result)
}

// giveUpIfDead tells a dead connection from a slow command. The pool's keepalives would leave the
// agent too little of the call's deadline.
func (l *vmLogin) giveUpIfDead(command context.Context, giveUp context.CancelCauseFunc) {
	const leastPatience = 3 * time.Second
	silence := Errorf(show.Timeout, "the connection has stopped responding").WithHint("check the VM's network and its load")
	// It outlives the command, since the pool distrusts a connection after a cancelled session.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(command), max(l.host.ConnectTimeout, leastPatience))
	defer cancel()
	probe, err := l.admitOwn(nil, "probe")
	if err != nil {
		return
	}
	if _, err := l.s.runOnHost(ctx, l.host, probe); err != nil && ctx.Err() != nil {
		giveUp(silence)
	}
}

// refusal returns why the VM's shell, sudo or gate did not start a command, or nil.
func (l *vmLogin) refusal(c allowlist.Command, result transport.Result) error {
	if result.Exit == 0 || len(result.Stdout) > 0 {
		return nil
	}
	out := WithoutLogText(Output{Result: result, Form: c.Form(), Become: l.host.Become})
	name, said := l.host.Target.Name, FirstLine(out.Stderr)
	class, _ := allowlist.GateRefusal(out.Exit, out.Stderr)
	bySudo := sudoRefusal(l.host, c, result)
	switch {
	case class == allowlist.NoLogs:
		return logsRefusedByGate(&Entry{Dest: name}, c)
	case class == allowlist.Narrowed:
		return notAllowed(name, out.Form, result, nil)
	case out.Form.UnknownToGate(out.Exit, out.Stderr) && c.ID() != IdentityCommand:
		return GateOutdated(name)
	case class != "":
		return l.fail(Errorf(show.Unsupported, "its gate is outdated, or was not installed for this VM").
			WithHint("%s", allowlist.GateUpdateHint("--vm", strconv.Itoa(l.vm.VMID))), 0)
	case bySudo != nil && l.isDockerHost():
		return l.fail(ErrOnlyHostCommands, 0)
	case bySudo != nil:
		return l.fail(bySudo, 0)
	case out.Exit == 126 && bytes.Contains(out.Stderr, []byte("pvelens-gate")):
		return Errorf(show.Unsupported, "its gate did not run %s: %s", c.ID(), said)
	case out.Exit == ExitNotInstalled && missingWrapper.Match(out.Stderr):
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
		l.state.noteFailure(AsError(err), l.s.Reuse().CallNumber(), waited)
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

// TryDestination tries the destination of a running VM, even if it has just failed.
func (v *VMRoutes) TryDestination() VMAccess {
	if !v.TriesSSH() {
		return VMAccess{}
	}
	host, err := v.SSHHost()
	if err != nil {
		return VMAccess{Destination: v.vm.SSH.Destination, Err: err}
	}
	return v.TryHost(host)
}

// TryHost is [VMRoutes.TryDestination] for a destination that need not be in the profile.
func (v *VMRoutes) TryHost(host *transport.Host) VMAccess {
	login := v.newLogin(*host)
	login.state.forgetFailure()
	err := login.identify(anyConnection)
	if err == nil {
		err = login.testRoot()
	}
	return VMAccess{Destination: host.Target.Name, Root: login.isRoot(), Err: err}
}

func (l *vmLogin) testRoot() error {
	c, err := l.admitOwn(nil, rootTestCommand)
	if err == nil {
		_, err = l.run(c)
	}
	return err
}
