package session

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/history/statefile"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file keeps all processes from repeating what a host has rejected. By default, fail2ban bans
// a client after five failed logins in ten minutes, OpenSSH 10 after four in quick succession, and
// sudo mails root about each refusal.

// A retryPolicy permits some attempts at once, and then one after each pause. Without a pause,
// only doctor and init try again.
type retryPolicy struct {
	attempts int
	pause    time.Duration
}

// A route is spare while a guest agent answers in its place. Root's pause on a node is short: a node
// rejects root whenever pve-cluster is stopped, and fail2ban does not count that by default.
var (
	loginRetries      = retryPolicy{attempts: 3, pause: 10 * time.Minute}
	rootLoginRetries  = retryPolicy{attempts: 3, pause: 15 * time.Second}
	spareLoginRetries = retryPolicy{attempts: 1, pause: 10 * time.Minute}
	sudoRetries       = retryPolicy{attempts: 3, pause: time.Hour}
	spareSudoRetries  = retryPolicy{attempts: 1, pause: 24 * time.Hour}
	unlistedRetries   = retryPolicy{attempts: 1, pause: 24 * time.Hour}
	noRetries         = retryPolicy{attempts: 1}
)

// A permission is what a host can reject: a login with certain keys, or sudo for certain commands.
type permission string

// sudoInVM covers all commands of a VM, and those for rootless Docker on a host, since
// they begin with the same program.
const sudoInVM permission = "sudo in VM"

func sudoPermission(host *transport.Host, c allowlist.Command) permission {
	if host.Role == allowlist.VM || isRootlessOnHost(c) {
		return sudoInVM
	}
	if needsListedProgram(host, c.Form()) {
		return permission("sudo " + sudoProgram(c.Form()))
	}
	return permission("sudo " + c.ID())
}

func isRootOnNode(host *transport.Host) bool {
	return host.Role == allowlist.PVE && host.Target.User == "root"
}

func isRootlessOnHost(c allowlist.Command) bool {
	return c.Form().Role == allowlist.Docker && asksRootlessDocker(c.Form())
}

// loginPermission differs with the keys, so that a process without the SSH agent holds back no other.
func loginPermission(host *transport.Host) permission {
	settings, _ := json.Marshal(host.Target) // it is plain data
	hash := sha256.Sum256(append(settings, os.Getenv("SSH_AUTH_SOCK")...))
	return permission(fmt.Sprintf("login %x", hash[:6]))
}

// A rejection with a Count of 0 says when sudo on a node has accepted a program.
type rejection struct {
	Err   Error     `json:"error"`
	At    time.Time `json:"at"`
	Count int       `json:"count"`
}

func (r rejection) isOfProgram() bool { return r.Err.Cause == show.CauseSudoRefused }

type rejections map[permission]rejection

// A rejectionLog is one call's view of what was rejected for one account on one host.
type rejectionLog struct {
	file string // "" if nothing is remembered
	// isTest is set for doctor and init, which always try.
	isTest bool
	// isMonitor is set for calls that nobody waits for.
	isMonitor bool

	mu      sync.Mutex
	earlier rejections // by other calls
	own     rejections
	trials  map[permission]chan struct{} // see awaitTrial
}

func (s *Session) rejectionsOf(host *transport.Host) *rejectionLog {
	type account string
	t := host.Target
	key := account(fmt.Sprintln(t.Name, t.User, t.HostName, t.Port))
	if known, ok := s.root().once.values.Load(key); ok {
		return known.(*rejectionLog)
	}
	log := &rejectionLog{isTest: s.Tool == "doctor" || s.Tool == "init", isMonitor: s.Tool == "watch"}
	log.own, log.trials = rejections{}, map[permission]chan struct{}{}
	// The monitor paces itself, and would raise an alert for a node that has just been repaired.
	if s.History != "" && !(isRootOnNode(host) && s.Tool == "watch") {
		hash := sha256.Sum256([]byte(key))
		log.file = filepath.Join(s.History, fmt.Sprintf("rejected-%x.json", hash[:8]))
		log.earlier = log.read()
	}
	known, _ := s.root().once.values.LoadOrStore(key, log)
	return known.(*rejectionLog)
}

func (l *rejectionLog) read() (stored rejections) {
	if statefile.ReadJSON(l.file, statefile.LargestCache, &stored) != nil || stored == nil {
		return rejections{} // which costs a few attempts
	}
	return stored
}

// update ignores errors, because the file is only a cache.
func (l *rejectionLog) update(change func(rejections)) {
	if l.file == "" {
		change(rejections{})
		return
	}
	stored := l.read()
	change(stored)
	maps.DeleteFunc(stored, func(p permission, r rejection) bool {
		return p != sudoInVM && !r.isOfProgram() && time.Since(r.At) > spareSudoRetries.pause
	})
	if len(stored) == 0 {
		_ = os.Remove(l.file)
	} else if os.MkdirAll(filepath.Dir(l.file), 0o700) == nil {
		_ = statefile.Replace(l.file, "", statefile.JSON(stored))
	}
}

// inForce returns the last rejection if it is too early for another attempt, or else nil.
func (l *rejectionLog) inForce(p permission, policy retryPolicy) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.earlier[p]
	age := time.Since(last.At)
	if isOver := policy.pause > 0 && (age < 0 || age >= policy.pause); l.isTest || last.Count < policy.attempts || isOver {
		return nil
	}
	last.Err.Message += " (last tried at " + show.At(last.At.Unix()) + ")"
	last.Err.Hint = show.Join("; ", "after a repair, run `pvelens doctor` to try again at once", last.Err.Hint)
	return &last.Err
}

// noteRejection counts the commands of one call once.
func (l *rejectionLog) noteRejection(p permission, err *Error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.own[p].Count == 0 {
		l.update(func(stored rejections) {
			stored[p] = rejection{Err: *err, At: time.Now(), Count: stored[p].Count + 1}
			l.own[p] = stored[p]
		})
	}
}

// noteSuccess forgets a rejection. The repair may cover more: a repaired sudo may run a VM's commands
// too, and once doctor or init has logged in, everything is worth another attempt.
func (l *rejectionLog) noteSuccess(p permission, isSudo bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.earlier) == 0 || l.earlier[p].Count == 0 && !l.isTest {
		return
	}
	isRepaired := func(other permission, r rejection) bool {
		return r.Count > 0 && l.own[other].Count == 0 && (l.isTest || other == p || isSudo && other == sudoInVM)
	}
	l.update(func(stored rejections) { maps.DeleteFunc(stored, isRepaired) })
	maps.DeleteFunc(l.earlier, isRepaired)
}

// holdsBack returns the rejection that keeps a command from a host without another route, or nil.
func (l *rejectionLog) holdsBack(host *transport.Host, c allowlist.Command) error {
	if l.file == "" || c.Form().Within(host.Allow) != nil {
		return nil
	}
	login := loginRetries
	if isRootOnNode(host) {
		login = rootLoginRetries
	}
	if err := l.inForce(loginPermission(host), login); err != nil || !c.Form().Raised(host.Become) {
		return err
	}
	if isRootlessOnHost(c) { // a sudoers rule that lists programs may leave it out for good
		return cmp.Or(l.inThisCall(sudoInVM), l.inForce(sudoInVM, noRetries))
	}
	if err := l.inForce(sudoPermission(host, c), sudoRetries); CauseOf(err) != show.CauseSudoRefused { // see lacksProgram
		return err
	}
	return nil
}

// lacksProgram reports whether a node's sudo has refused the program of a command too recently for another attempt.
func (l *rejectionLog) lacksProgram(host *transport.Host, c allowlist.Command) bool {
	if !needsListedProgram(host, c.Form()) || c.Form().Within(host.Allow) != nil {
		return false
	}
	p := sudoPermission(host, c)
	return CauseOf(cmp.Or(l.inThisCall(p), l.inForce(p, unlistedRetries))) == show.CauseSudoRefused
}

// lacksPrograms reports whether sudo has refused a program, and has not accepted it since.
func (l *rejectionLog) lacksPrograms() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(l.earlier)), rejection.isOfProgram)
}

// awaitTrial lets only the first command with a program go to a node's sudo, until that has had time to
// refuse it. The caller calls end once its outcome is noted. People do not wait for a program that worked lately.
func (l *rejectionLog) awaitTrial(ctx context.Context, host *transport.Host, c allowlist.Command) (end func()) {
	const refusedWithin = 2 * time.Second
	if !needsListedProgram(host, c.Form()) {
		return func() {}
	}
	p := sudoPermission(host, c)
	l.mu.Lock()
	trial, hasBegun := l.trials[p]
	isTrusted := l.workedLately(p) && !l.isMonitor && !l.isTest
	if !hasBegun {
		trial = make(chan struct{})
		l.trials[p] = trial
	}
	l.mu.Unlock()
	if !hasBegun {
		release := sync.OnceFunc(func() { close(trial) })
		timer := time.AfterFunc(refusedWithin, release)
		return func() { timer.Stop(); release() }
	}
	if !isTrusted {
		select {
		case <-trial:
		case <-ctx.Done():
		}
	}
	return func() {}
}

// workedLately needs the lock.
func (l *rejectionLog) workedLately(p permission) bool {
	last, isKnown := l.earlier[p]
	return isKnown && last.Count == 0 && time.Since(last.At).Abs() < spareSudoRetries.pause
}

// noteProgram remembers that a node's sudo has accepted a program.
func (l *rejectionLog) noteProgram(p permission) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, isNoted := l.own[p]; !isNoted && !l.workedLately(p) {
		l.own[p] = rejection{At: time.Now()}
		l.update(func(stored rejections) { stored[p] = l.own[p] })
	}
}

// inThisCall returns the rejection that this call has already had, or nil.
func (l *rejectionLog) inThisCall(p permission) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if own := l.own[p]; own.Count > 0 {
		return &own.Err
	}
	return nil
}

// note takes the outcome of a command.
func (l *rejectionLog) note(host *transport.Host, c allowlist.Command, result transport.Result, err error) {
	switch {
	case err == nil && isProgramRefused(host, c.Form(), result):
		l.noteSuccess(loginPermission(host), false)
		l.noteRejection(sudoPermission(host, c), programRefused(host.Target.Name, c.Form()))
	case l.file == "", errors.Is(err, transport.ErrNotRetried):
	case err == nil:
		l.noteSuccess(loginPermission(host), false)
		if refusal := sudoRefusal(host, c, result); refusal != nil {
			l.noteRejection(sudoPermission(host, c), refusal)
		} else if c.Form().Raised(host.Become) {
			l.noteSuccess(sudoPermission(host, c), true)
			if needsListedProgram(host, c.Form()) {
				l.noteProgram(sudoPermission(host, c))
			}
		}
	case AsError(err).Code == show.AuthFailed:
		l.noteRejection(loginPermission(host), AsError(err))
	}
}

// sudoRefusal returns why sudo did not start a command, or nil.
func sudoRefusal(host *transport.Host, c allowlist.Command, result transport.Result) *Error {
	if !c.Form().Raised(host.Become) {
		return nil
	}
	out := Output{Result: result, Form: c.Form(), Become: host.Become}
	refusal := SudoTrouble(out)
	if refusal == nil || host.Role != allowlist.VM {
		return refusal
	}
	return Errorf(show.PermissionDenied, "sudo failed: %s", FirstLine(WithoutLogText(out).Stderr)).
		WithHint("give the user passwordless sudo in the VM, or install the gate there")
}
