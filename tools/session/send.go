package session

import (
	"context"
	"errors"
	"sync/atomic"

	"pvelens/allowlist"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file is the way of every command: a request is admitted, takes a route, and is run on a host.

// A request asks for one command on a host, or in a VM of that node.
type request struct {
	entry  *Entry
	vm     *VMRoutes // nil for the host itself, or one of its LXC guests
	form   allowlist.Form
	values []string
}

// An admitted command has passed every guard. Only [Session.admit] makes one, and no route takes anything else.
type admitted struct {
	allowlist.Command
	values []string
}

// An output is what a command printed and how it ended.
type Output struct {
	transport.Result
	Form   allowlist.Form
	Become allowlist.Become
	Root   bool // it ran as root, or should have

	routeNote *Error // why a VM's SSH destination did not give all of it
}

// Exec runs one form on an entry, with the values of its slots, and returns what
// it printed, whatever its exit status was. An error means that there is no exit
// status, that the output was cut, or that the time limit passed. Logs that were cut are
// returned with Truncated set.
func (s *Session) Exec(ctx context.Context, e *Entry, id string, values ...string) (Output, error) {
	out, err := s.exec(ctx, e, id, values)
	s.Grades().RecordOutput(QuestionOf(e, id, values), out, err)
	return out, err
}

func (s *Session) exec(ctx context.Context, e *Entry, id string, values []string) (Output, error) {
	r := request{entry: e, form: allowlist.ByID(id), values: values}
	return s.reuseOrSend(QuestionOf(e, id, values), r.form, func() (Output, error) { return s.send(ctx, r) })
}

func (s *Session) send(ctx context.Context, r request) (Output, error) {
	c, err := s.admit(s.asked(ctx, r.entry), r)
	if err != nil {
		return Output{}, err
	}
	if r.vm != nil {
		return r.vm.send(r.entry, c)
	}
	return s.sendToHost(ctx, r.entry, c)
}

// admit checks a request against the allowlist, the log switch and its precondition.
func (s *Session) admit(ctx context.Context, r request) (admitted, error) {
	c, err := allowlist.Check(r.entry.Role, r.form.Words(r.values...)...)
	if err != nil {
		if refusal, ok := errors.AsType[*allowlist.Refusal](err); ok {
			if host, herr := s.HostOf(ctx, r.entry); herr == nil {
				_ = s.Connections.pool.Refused(ctx, host, refusal)
			}
		}
		return admitted{}, err
	}
	if err := s.Logs().allowCommand(r.entry, c); err != nil {
		return admitted{}, err
	}
	guard := precondition{s, r.entry, r.vm, c}
	if err := guard.check(ctx); err != nil {
		return admitted{}, err
	}
	if err := guard.checkMountedFiles(ctx); err != nil {
		return admitted{}, err
	}
	if s.held(r.entry).Load() > mostHeld {
		return admitted{}, Errorf(show.Unsupported, "%s was skipped: the node has already sent more than %d MiB in this call", c.ID(), mostHeld>>20)
	}
	return admitted{c, r.values}, nil
}

// sendToHost takes a command to its entry's SSH server.
func (s *Session) sendToHost(ctx context.Context, e *Entry, c admitted) (Output, error) {
	ctx = s.asked(ctx, e)
	host, err := s.rights(ctx, e, c.Form())
	if err != nil {
		return Output{}, err
	}
	if node := c.Node(); node != "" && node != e.Node() {
		return Output{}, Errorf(show.Internal, "command %s is for node %s, not %s", c.ID(), node, e.Name())
	}
	s.announce(e, c.Command)
	return s.deliver(ctx, e, host, c.Command, func() (transport.Result, error) {
		log := s.rejectionsOf(host)
		defer log.awaitTrial(ctx, host, c.Command)()
		if log.lacksProgram(host, c.Command) {
			return transport.Result{}, programRefused(e.Name(), c.Form())
		}
		if err := log.holdsBack(host, c.Command); err != nil {
			return transport.Result{}, err
		}
		return s.runOnHost(ctx, host, c)
	})
}

// runOnHost is the only caller of the pool's Run. It notes whether the host accepted the login and sudo.
func (s *Session) runOnHost(ctx context.Context, host *transport.Host, c admitted) (transport.Result, error) {
	log := s.rejectionsOf(host)
	result, err := s.Connections.pool.Run(ctx, host, c.Command)
	log.note(host, c.Command, result, err)
	return withAttachFailure(c.Command, result), err
}

// deliver filters, records and classifies the result of a command.
func (s *Session) deliver(ctx context.Context, e *Entry, host *transport.Host, c allowlist.Command, run Send) (Output, error) {
	checked := c.Form()
	send := func() (transport.Result, error) {
		result, err := run()
		result.Stdout = reducedOutput(c, result.Stdout)
		if s.Via != nil && checked.Is(allowlist.Survey) {
			result.Stdout = withoutParts(result.Stdout)
		}
		return result, err
	}
	if s.Via != nil {
		sent := send
		send = func() (transport.Result, error) { return s.Via(host, c, sent) }
	}
	r, err := send()
	if checked.ReadsLogs() {
		s.held(e).Add(int64(len(r.Stdout) + len(r.Stderr)))
	} else if !r.Truncated { // which is discarded
		s.held(e).Add(int64(len(r.Stdout)))
	}
	if class, _ := allowlist.GateRefusal(r.Exit, r.Stderr); class == allowlist.NoLogs {
		return Output{Form: checked}, logsRefusedByGate(e, c)
	}
	if excluded := notAllowed(e.Name(), checked, r, err); excluded != nil {
		s.exclude(e.Name(), checked, excluded)
		return Output{Form: checked}, excluded
	}
	s.root().record(e, c, r)
	if r.HostKey != "" {
		e.hostKey.Store(r.HostKey)
	}
	raised := checked.Raised(host.Become)
	out := Output{Result: r, Form: checked, Become: host.Become, Root: raised || host.Target.User == "root"}
	if missing := unavailable(e.Name(), checked, r, err); missing != nil {
		return out, s.Refused(missing)
	}
	switch {
	case CauseOf(err).IsRefusal():
		return out, s.Refused(err)
	case err != nil:
		if cause := context.Cause(ctx); cause != nil && ctx.Err() != nil && !errors.Is(err, transport.ErrSlowShell) {
			if own := (*Error)(nil); errors.As(cause, &own) {
				return out, &Error{Code: own.Code, Message: c.ID() + ": " + own.Message, Hint: own.Hint, Node: e.Name()}
			}
		}
		return out, err
	case r.Truncated && checked.ReadsLogs(): // the part that arrived is of use
	case r.Truncated:
		return out, Errorf(show.Internal, "%s printed more than %d bytes; the truncated output was discarded", c.ID(), checked.Cap)
	case r.Exit == 124 || r.Exit == 137 && len(r.Stdout) == 0:
		return out, overTimeLimit(host, checked)
	case isProgramRefused(host, checked, r):
		return out, s.Refused(programRefused(e.Name(), checked))
	case raised:
		if bad := SudoTrouble(out); bad != nil {
			return out, bad
		}
	}
	return out, nil
}

// rights returns the host with the rights that the form is sent with. Where sudo may be
// used, a question of its own tells first whether the cluster's files need it: tail says
// that it may not read them, and grep finds nothing in them, as if they were empty.
func (s *Session) rights(ctx context.Context, e *Entry, f allowlist.Form) (*transport.Host, error) {
	host, err := s.HostOf(ctx, e)
	if err != nil || host.Become != allowlist.Sudo || f.Rights != allowlist.WWWData || f.ID == "members" || e.known.Load() != nil {
		return host, err
	}
	if who, err := HearWithin(ctx, s, e, "members", parse.ParseMembers, nil); err == nil {
		e.known.Store(who.Value)
	}
	return s.HostOf(ctx, e)
}

// HostOf tells how an entry is reached. It looks once a call, so that a corrected
// ssh_config counts from the next one on.
func (s *Session) HostOf(ctx context.Context, e *Entry) (*transport.Host, error) {
	type key struct{ e *Entry }
	look, _ := s.root().once.values.LoadOrStore(key{e}, concurrent.OnceValues(func() (*transport.Host, error) {
		if e.VM == nil {
			return s.Host(ctx, e.Dest, e.Role)
		}
		h, err := s.VMHost(ctx, *e.VM)
		if err == nil {
			h.Role = e.Role
		}
		return h, err
	}))
	h, err := look.(func() (*transport.Host, error))()
	if err != nil {
		return nil, err
	}
	if h.Become == allowlist.Sudo && e.sudoAll.Load() {
		all := *h
		all.Become = allowlist.SudoAll
		h = &all
	}
	e.Host.Store(h)
	return h, nil
}

// What one node may send in a call. An answer takes several times its size in memory,
// and a hostile node has an answer of the greatest length for each of its guests.
const mostHeld = 64 << 20

// held counts the bytes that an entry has sent in this call.
func (s *Session) held(e *Entry) *atomic.Int64 {
	n, _ := s.root().sent.LoadOrStore(e, new(atomic.Int64))
	return n.(*atomic.Int64)
}

// Release stops counting some output against its host's size limit, once the caller has dropped it.
func (s *Session) Release(e *Entry, out []byte) { s.held(e).Add(-int64(len(out))) }
