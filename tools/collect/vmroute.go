package collect

import (
	"context"
	"errors"
	"sync/atomic"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file decides whether a VM is read over its own SSH or through its guest agent. The reply
// has the agent's format either way, so that no parser, check or recording knows the route.

// A vmRoute is the SSH destination that the owner has given for a VM.
type vmRoute struct {
	profiles.VM
	dockerHost  *Entry // set if the destination is an entry of docker_hosts
	withoutLogs bool
	isReplayed  bool // a recording holds its replies as those of the node
}

func (s *Session) findRoutes(inv *Inventory) {
	for _, c := range inv.Clusters {
		c.routes = map[int]*vmRoute{}
		for _, listed := range s.Profile.VMs {
			if vm, ok := s.Profile.VM(c.NameInProfile(), listed.VMID); ok {
				c.routes[vm.VMID] = &vmRoute{VM: vm, isReplayed: s.VMHost == nil}
			}
		}
	}
}

// NameInProfile is how a key of vms names the cluster: a node outside any has its own name.
func (c *Cluster) NameInProfile() string {
	if c.Lone {
		return c.Server.Node()
	}
	return c.Name
}

// routeThrough makes a Docker host the route of a VM, unless the profile gives it another.
func (c *Cluster) routeThrough(vmid int, dockerHost *Entry, allowsLogs bool) {
	if c.routes[vmid] == nil {
		c.routes[vmid] = &vmRoute{VM: profiles.VM{VMID: vmid, Destination: dockerHost.Dest}, dockerHost: dockerHost, withoutLogs: !allowsLogs}
	}
}

// VMsWithSSH returns the VMs that have an SSH destination.
func (inv *Inventory) VMsWithSSH() (vms []*Place) {
	for _, c := range inv.Clusters {
		if len(c.routes) > 0 {
			vms = append(vms, show.Only(inv.Places(c), func(p *Place) bool { return p.route() != nil })...)
		}
	}
	return vms
}

func (p *Place) route() *vmRoute {
	if p.Type != "qemu" || p.In == nil {
		return nil
	}
	return p.In.routes[p.VMID]
}

// Unreadable says why no command may be run in a running VM by any route, or returns "".
func (p *Place) Unreadable() (status, reason string) {
	status, reason = AgentAllowed(p.Config)
	switch {
	case p.route() == nil, runsWindows(p):
	case status == model.PlaceAgentOff:
		return "", ""
	case status == model.PlaceLocked: // its filesystems may be frozen, which blocks a login
		reason = "the VM is locked (" + show.ID(p.Config.Current.Lock) + "), and is not inspected meanwhile"
	}
	return status, reason
}

// HasAgent reports whether a VM's configuration permits commands through its guest agent.
func (p *Place) HasAgent() bool {
	status, _ := AgentAllowed(p.Config)
	return status == ""
}

// triesSSH is false below the access level guests, so that nothing connects to them.
func (s *Session) triesSSH(p *Place) bool {
	route := p.route()
	return route != nil && !route.isReplayed && !runsWindows(p) && s.permitsOwnSSH()
}

// ReadsOverSSH reports whether a VM's destination has proved to be that VM, and has not failed since.
// Callers may use it to order their reads, but never to decide a fact.
func (s *Session) ReadsOverSSH(p *Place) bool {
	if status, _ := p.Unreadable(); !s.triesSSH(p) || status != "" || p.Status != model.Running && p.Status != model.Unknown {
		return false
	}
	_, err := s.logIn(p)
	return err == nil
}

// sendToVM sends a command that is written for the guest agent by the best route.
func (s *Session) sendToVM(e *Entry, p *Place, form allowlist.Form, values []string) (Output, error) {
	if !s.triesSSH(p) {
		out, err := s.sendToAgent(e, p, form, values)
		if hasFailed := err != nil || out.Exit != 0; hasFailed && p.route() != nil && !s.permitsOwnSSH() {
			s.excludeOwnSSH()
		}
		return out, err
	}
	c, err := s.admit(s.asked(s.Ctx, e), e, form, values)
	if err != nil {
		return Output{}, err
	}
	s.announce(e, c)
	result, err := s.askLogin(p, c)
	switch {
	case err == nil:
		return s.deliverFromVM(e, c, result)
	case s.Ctx.Err() != nil:
		return Output{Form: form}, sshError{context.Cause(s.Ctx)} // the agent may have used up the time
	case CauseOf(err) == show.CauseNotAllowed:
		return Output{Form: form}, err
	case c.NeedsLogAccess() && s.hasGate(p): // which decides about the VM's logs, even if it cannot be asked
		return Output{Form: form}, s.Refused(sshFailure(p, err))
	}
	out, err := s.fallBack(e, p, c, values, err)
	return out, s.Refused(err)
}

func (s *Session) askLogin(p *Place, c allowlist.Command) (transport.Result, error) {
	login, err := s.logIn(p)
	if err != nil {
		return transport.Result{}, err
	}
	return login.answer(c)
}

// agentFailure is set once a VM's agent has failed in this call, which makes SSH its only route.
func (s *Session) agentFailure(p *Place) *atomic.Bool {
	type key struct{ subject string }
	flag, _ := s.root().once.LoadOrStore(key{p.Subject()}, new(atomic.Bool))
	return flag.(*atomic.Bool)
}

func (s *Session) hasGate(p *Place) bool {
	host, err := s.hostOfVM(p)
	return err == nil && host.Become == allowlist.ViaGate
}

// fallBack asks the guest agent for what SSH could not read.
func (s *Session) fallBack(e *Entry, p *Place, c allowlist.Command, values []string, sshErr error) (Output, error) {
	route, needsRoot := p.route(), errors.Is(sshErr, errNeedsRoot)
	if p.HasAgent() {
		out, err := s.sendToAgent(e, p, c.Form(), values)
		trouble := troubleOfReply(out, err)
		hasAnswered := err == nil && (trouble == parse.NoTrouble || trouble == parse.NoProgram)
		if !hasAnswered && !CauseOf(sshErr).IsLimit() && !Unavailable(err) {
			s.agentFailure(p).Store(true) // SSH may have been skipped in favour of the agent
			if result, err := s.askLogin(p, c); err == nil {
				return s.deliverFromVM(e, c, result)
			}
		}
		switch {
		case s.isUselessAgent(e, p, trouble):
		case route.dockerHost != nil && CauseOf(sshErr).IsLimit(): // the owner expects no more of it
			return out, err
		case hasAnswered:
			out.routeNote = routeNote(p, "was read through its guest agent instead of", sshErr)
			return out, nil
		default:
			out.routeNote = routeNote(p, "could not be read over", s.Refused(sshErr))
			return out, err
		}
	}
	if needsRoot && c.Form().Is(allowlist.PartialWithoutRoot) {
		return s.readPartially(e, p, c)
	}
	return Output{Form: c.Form()}, sshFailure(p, sshErr)
}

// isUselessAgent reports whether an agent's trouble is permanent, so that SSH is the only route.
func (s *Session) isUselessAgent(e *Entry, p *Place, trouble parse.Trouble) bool {
	return trouble == parse.AgentOff || trouble == parse.AgentBlocked || trouble == parse.AgentUnsupported ||
		trouble == parse.AgentSilent && !s.AgentWorked(e, p)
}

// readPartially lists as much of a VM's processes as a login without root can see.
func (s *Session) readPartially(e *Entry, p *Place, c allowlist.Command) (Output, error) {
	login, err := s.logIn(p)
	var result transport.Result
	if err == nil {
		result, err = login.run(c)
	}
	if err != nil {
		return Output{Form: c.Form()}, sshFailure(p, err)
	}
	out, err := s.deliverFromVM(e, c, asGuestExec(c, p.VMID, result))
	out.routeNote = routeNote(p, "does not show which service owns a port over", errNeedsRoot)
	return out, err
}

// deliverFromVM treats a result as one that the node has sent.
func (s *Session) deliverFromVM(e *Entry, c allowlist.Command, result transport.Result) (Output, error) {
	node, err := s.HostOf(s.Ctx, e)
	if err != nil {
		return Output{}, err
	}
	return s.deliver(s.Ctx, e, node, c, func() (transport.Result, error) { return result, nil })
}

func routeNote(p *Place, what string, sshErr error) *Error {
	note := Wrapf(sshErr, "%s %s SSH (%s)", p.Who(), what, p.route().Destination).About(p.Subject()).WithCause(show.CauseVMSSH)
	note.Node = ""
	return note
}

// An sshError is the failure of a command that had no route but SSH. It says nothing about the
// VM's agent or node.
type sshError struct{ error }

func (e sshError) Unwrap() error { return e.error }

func sshFailure(p *Place, sshErr error) error {
	if Unavailable(sshErr) { // its cause stands
		return sshErr
	}
	failure := Wrapf(sshErr, "SSH to %s", p.route().Destination).About(p.Subject())
	failure.Node, failure.Cause = "", ""
	if isBooting := p.UptimeS != nil && *p.UptimeS < StartsWithin; isBooting || CauseOf(sshErr).IsLimit() {
		failure.Cause = show.CauseNotInspectable
	}
	return sshError{failure}
}

// agentBesideSSH returns the trouble of the agent of a VM that is read without it, since backups and
// shutdowns still need it. With trustsProcess, an agent whose process runs is not asked.
func (s *Session) agentBesideSSH(e *Entry, p *Place, trustsProcess bool) parse.Trouble {
	if !p.HasAgent() || !s.ReadsOverSSH(p) {
		return parse.NoTrouble
	}
	if trustsProcess {
		search, _ := s.searchVM(placeAt(e, p)) // after a failure, the agent is asked
		for _, process := range search.proc.Processes {
			if process.Name == "qemu-ga" {
				return parse.NoTrouble
			}
		}
	}
	trouble, _ := cached(s, question{e: e, form: "agent state", values: p.Subject()}, func() (parse.Trouble, error) {
		values := []string{p.Node, placeAt(e, p).Vmid()}
		return troubleOfReply(s.sendToAgent(e, p, allowlist.ByID(agentFilesystemsCommand), values)), nil
	})
	return trouble
}
