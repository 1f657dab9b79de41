// Package transport takes a permitted command to a node over SSH and brings its
// output back.
//
// It runs nothing but an [allowlist.Command], on one pooled connection a node,
// and writes a line of the audit log before and after each. Host keys are always
// checked; there is no switch. The promise would break if anything here took a
// string to run, or returned a connection.
//
// Apart from SSH, it connects only to a [ProbeTarget] or an [allowlist.Registry].
package transport

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/allowlist"
	"pvelens/profiles"
)

// Options configure a Pool.
type Options struct {
	// Audit is required: nothing runs without it.
	Audit *Audit
	// Now is the clock of the back-off; nil is time.Now.
	Now func() time.Time
	// Getenv gives HOME, SHELL and SSH_AUTH_SOCK; nil is os.Getenv.
	Getenv func(string) string
	// Dial opens a stream to an address; nil is the network.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Answer stands in for all hosts: those of a recording. Nothing is dialled then.
	Answer func(ctx context.Context, h *Host, c allowlist.Command) (Result, error)
}

// A Result is a command that ended. Stdout holds no shell noise.
type Result struct {
	Stdout    []byte
	Stderr    []byte        // at most 64 KiB of it, unless the command reads logs
	Exit      int           // exit status; 128+n after signal n; -1 when Truncated
	Truncated bool          // the output went over the form's cap and was cut there
	Elapsed   time.Duration // with the time to connect
	Noise     bool          // the login shell printed text first; it was removed
	HostKey   string        // SHA-256 of the key that the server showed; "" behind a master

	// Connection differs for each SSH connection of a Pool, and is 0 without one. Unlike
	// HostKey, which clones share, it shows that two results come from the same machine.
	Connection uint64
}

// A Pool holds at most one connection a destination. Its methods may be called
// from several goroutines.
type Pool struct {
	opt    Options
	time   timing
	dials  chan struct{} // a token for each dial in flight
	ctx    context.Context
	cancel context.CancelCauseFunc

	connections atomic.Uint64 // how many were made
	intrusions  atomic.Uint64 // see Intrusions

	dialAgent func(path string) (io.ReadWriteCloser, error)
	writers   sync.WaitGroup // calls that may still write to the audit log

	resolver    *net.Resolver // of probed names; nil is the system's
	interfaces  interfaceCache
	repetitions repetitions

	mu    sync.Mutex
	nodes map[string]*node
	doors map[string]chan struct{} // of an address or a bastion: a token for each dial in flight
}

// The limits that protect sshd's MaxSessions, which is 10, the node's CPU, and
// MaxStartups.
const (
	maxSessions  = 9
	maxPerl      = 4 // of these: commands that start Perl
	maxDials     = 32
	maxDoorDials = 4 // to one address, and through one bastion
)

// New returns an empty Pool; nothing is dialled before the first Run.
func New(o Options) *Pool {
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Getenv == nil {
		o.Getenv = os.Getenv
	}
	ctx, cancel := context.WithCancelCause(context.Background())
	return &Pool{
		opt: o, time: defaultTiming, dials: make(chan struct{}, maxDials), dialAgent: dialAgent,
		ctx: ctx, cancel: cancel, nodes: map[string]*node{}, doors: map[string]chan struct{}{},
	}
}

// Run runs c on h and returns when it has ended. A bad exit status is a Result
// without an error; the caller asks the form whether it is good. An error is
// always an *Error, and means that there is no exit status.
func (p *Pool) Run(ctx context.Context, h *Host, c allowlist.Command) (Result, error) {
	if f := c.Form(); c.IsZero() || h.Role == allowlist.Both || !f.SentTo(h.Role) { // a host has one role
		return Result{}, p.misdirected(ctx, h, c, fmt.Sprintf("is for role %q, but this host has role %q", f.Role, h.Role))
	}
	if h.Role == allowlist.VM && c.Form().EntersGuest() && c.InVM(h.VMID) == nil {
		return Result{}, p.misdirected(ctx, h, c, fmt.Sprintf("is not for VM %d", h.VMID))
	}
	if err := c.Form().Within(h.Allow); err != nil {
		return Result{}, &Error{Code: Refused, Node: h.Target.Name, Message: err.Error(), Err: err}
	}
	if c.NeedsLogAccess() && !h.Logs {
		err := &allowlist.Refusal{Class: allowlist.NoLogs, Form: c.ID(), Rule: "log access is off"}
		return Result{}, &Error{Code: Refused, Node: h.Target.Name, Message: err.Error(), Err: err}
	}
	if isIntrusive(c.Form()) {
		p.intrusions.Add(1)
	}
	line := auditLine(ctx, "allowed", h, c.ID())
	line.Values = valuesOf(c)
	res, err := p.audited(ctx, line, func() (Result, error) { return p.run(ctx, h, c) })
	if err != nil {
		return Result{}, asError(h.Target.Name, err)
	}
	return res, nil
}

// Connect logs in to a host ahead of its first command, and runs nothing. That command reports any failure.
func (p *Pool) Connect(ctx context.Context, h *Host) {
	n, err := p.node(h)
	if err != nil || p.opt.Answer != nil {
		return
	}
	if cn, err := n.connect(ctx); err == nil {
		cn.release()
	}
}

// misdirected logs the refusal of a command that is meant for another host, and returns its error.
func (p *Pool) misdirected(ctx context.Context, h *Host, c allowlist.Command, why string) error {
	line := auditLine(ctx, "refused", h, c.ID())
	line.Class = "internal"
	err := &Error{Code: Internal, Message: fmt.Sprintf("command %q %s", c.ID(), why)}
	return asError(h.Target.Name, cmp.Or(p.record(ctx, line), error(err)))
}

// beginWriting makes Close wait until done is called, and fails once Close has begun. The
// context ends with the pool, so that Close does not wait long for a locked log.
func (p *Pool) beginWriting(ctx context.Context) (_ context.Context, done func(), _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		return nil, nil, errClosed
	}
	p.writers.Add(1)
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(p.ctx, cancel)
	return ctx, func() { stop(); cancel(); p.writers.Done() }, nil
}

// record writes a single line of the log.
func (p *Pool) record(ctx context.Context, line AuditLine) error {
	ctx, done, err := p.beginWriting(ctx)
	if err != nil {
		return err
	}
	defer done()
	return p.opt.Audit.append(ctx, line)
}

// audited runs a command between its two lines of the log.
func (p *Pool) audited(ctx context.Context, line AuditLine, run func() (Result, error)) (Result, error) {
	ctx, done, err := p.beginWriting(ctx)
	if err != nil {
		return Result{}, err
	}
	defer done()
	if err := p.opt.Audit.append(ctx, line); err != nil {
		return Result{}, err
	}
	start := time.Now()
	res, err := run()
	res.Elapsed = time.Since(start)
	line.Event = "done"
	line.setResult(res, err)
	_ = p.opt.Audit.append(ctx, line) // when it cannot be written, the next command does not run, and says so
	return res, err
}

// run sends c, and again when the connection was lost under it: once for each hop, since
// those behind a lost one are found lost one by one.
func (p *Pool) run(ctx context.Context, h *Host, c allowlist.Command) (Result, error) {
	n, err := p.node(h)
	if err != nil {
		return Result{}, err
	}
	if ctx.Err() != nil {
		return Result{}, ended(ctx, "nothing was sent")
	}
	if p.opt.Answer != nil {
		return n.answer(ctx, h, c)
	}
	for lost := 0; ; lost++ {
		res, err := n.run(ctx, h, c)
		switch {
		case err != nil && p.ctx.Err() != nil:
			return Result{}, errClosed
		case lost > len(h.Target.ProxyJump), !repeatable(err, h, c), ctx.Err() != nil:
			return res, err
		}
	}
}

// Refused notes words that the allowlist refused for a host.
func (p *Pool) Refused(ctx context.Context, h *Host, r *allowlist.Refusal) error {
	line := auditLine(ctx, "refused", h, r.Form)
	line.Class, line.Slot, line.Length, line.Byte = string(r.Class), r.Slot, r.Len, r.Byte
	return p.record(ctx, line)
}

// Tells writes the audit line of news that go to a target, which is named by its kind
// alone. They are no SSH, and may only be sent when this returns no error.
func (p *Pool) Tells(profile, target string) error {
	return p.record(context.Background(), AuditLine{Event: "told", Asker: Asker{Tool: "watch", Profile: profile}, Values: map[string]string{"target": target}})
}

// ResetBackoff ends the pauses after failed connections, so that the next command dials
// again. A pause after a rejected login stays, because sshd may penalise retries.
func (p *Pool) ResetBackoff() {
	p.mu.Lock()
	nodes := slices.Collect(maps.Values(p.nodes))
	p.mu.Unlock()
	for _, n := range nodes {
		n.turn <- struct{}{}
		if n.last.err != nil && n.last.err.Code != AuthFailed {
			n.last = failure{}
		}
		give(n.turn)
	}
}

// Close ends all connections, dials and commands, and waits for them, but not for any node.
// Running and later commands return an error with code CANCELLED. Once Close has returned,
// the pool writes nothing more to the audit log.
func (p *Pool) Close() error {
	p.mu.Lock()
	p.cancel(errClosed)
	nodes := p.nodes
	p.nodes = map[string]*node{}
	p.mu.Unlock()
	for _, n := range nodes {
		n.close()
	}
	p.writers.Wait()
	return nil
}

// A Host is one destination and how to use it.
type Host struct {
	// Target is what OpenSSH would do for this destination. Required.
	Target *profiles.Target
	// Role must fit the forms that are run here.
	Role allowlist.Role
	// VMID is the VM that a host of the role [allowlist.VM] stands for. The Result of
	// qm guest exec is then that of the program itself, without the agent's JSON.
	VMID int
	// Become says how commands get their rights.
	Become allowlist.Become
	// Allow is how far the forms may reach; "" sets no limit.
	Allow allowlist.Reach
	// Logs permits the forms that read logs.
	Logs bool
	// ConnectTimeout bounds one dial, from TCP to the end of the login; so does the
	// target's own. 0 is 5 s.
	ConnectTimeout time.Duration
	// Signers holds a private key in PEM, used instead of the agent and of key
	// files; nil is the agent and the files.
	Signers []byte
	// KnownHosts holds known_hosts lines, used instead of files; nil is the files.
	KnownHosts []byte
	// Profile, if set, supplies the SSH options of the commands that hints suggest, and
	// the deadline that lengthens time limits.
	Profile *profiles.Profile
}

// TimeFactor is by how much the time limits of commands are lengthened on this host.
func (h *Host) TimeFactor() allowlist.TimeFactor {
	if h.Profile == nil {
		return 1
	}
	return allowlist.TimeFactor(h.Profile.Slowness())
}

// timeLimit is how long the host lets a command run.
func (h *Host) timeLimit(f allowlist.Form) time.Duration {
	if h.Role == allowlist.VM {
		return h.TimeFactor().Of(f.TimeoutInVM())
	}
	return h.TimeFactor().Of(f.Timeout())
}

// wire renders the line that the host is sent.
func (h *Host) wire(c allowlist.Command) string {
	if h.Role == allowlist.VM {
		return c.WireToVM(h.VMID, h.Become, h.TimeFactor())
	}
	return c.WireWith(h.Become, h.TimeFactor())
}

const defaultConnectTimeout = 5 * time.Second

// timing holds every duration that is no user's choice.
type timing struct {
	alive, busy, check, idle, orphan, settle, shrunk time.Duration
	retry, brief                                     time.Duration
	rest, restMost, penalty, touch, grace            time.Duration
	misses                                           int
}

var defaultTiming = timing{
	alive:  15 * time.Second,      // a connection that was silent this long is asked
	busy:   3 * time.Second,       // the same while a command runs, and how often to look
	misses: 3,                     // unanswered questions until a connection is dead
	check:  2 * time.Second,       // answer to a question before a suspect connection is used
	idle:   10 * time.Minute,      // an unused connection is closed
	orphan: 5 * time.Second,       // beyond a form's limit, until an abandoned session is given up
	settle: 20 * time.Millisecond, // sshd counts a session that has ended for this long
	shrunk: time.Minute,           // a session that the server refused is tried again

	retry: 3 * time.Second,        // pause after a dial that reached no sshd
	brief: 300 * time.Millisecond, // wait for a host that was silent a moment ago

	rest:     30 * time.Second, // first pause after a failed login, which doubles; and between full waits for a silent host
	restMost: 5 * time.Minute,
	penalty:  time.Minute,      // pause when sshd says that it penalises this address
	touch:    20 * time.Second, // how long the agent may wait for a person
	grace:    10 * time.Second, // beyond a form's limit on the node, for a slow .bashrc
}
