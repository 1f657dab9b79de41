package transport

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// A failure is how the last dial ended. It counts for those who waited for it, and for
// all during a pause.
type failure struct {
	err       *Error
	at, until time.Time
	// failedLogins lengthens the pause, so that an sshd that counts them is not provoked.
	failedLogins int
	// briefUntil is set for a host whose silence made a caller wait. Until then, attempts are brief.
	briefUntil time.Time
}

// An attempt is one dial.
type attempt struct {
	began time.Time
	// patience is how long the host may take to send its first byte.
	patience time.Duration
	answered atomic.Bool
}

// Who comes this soon after a failed dial asks in the same moment as who met it.
const sameMoment = time.Second

// ErrNotRetried is a cause of an Error that repeats how an earlier connection failed.
var ErrNotRetried = errors.New("not tried again")

// again returns the error where it counts for somebody who came at a time.
func (f *failure) again(came, now time.Time) error {
	paused := now.Before(f.until)
	if f.err == nil || !paused && !came.Before(f.at) {
		return nil
	}
	e := *f.err
	e.Err = errors.Join(e.Err, ErrNotRetried)
	if paused && now.Sub(f.at) > sameMoment {
		e.Message += fmt.Sprintf(" (next attempt in %s)", seconds(f.until.Sub(now)))
	}
	return &e
}

func (n *node) nextAttempt() *attempt {
	try := &attempt{began: n.pool.opt.Now(), patience: n.timeout}
	if try.began.Before(n.last.briefUntil) {
		try.patience = min(n.timeout, n.pool.time.brief)
	}
	return try
}

// noteFailure starts the pause that a failed attempt calls for, and returns the error to report.
func (n *node) noteFailure(try *attempt, e *Error) *Error {
	f, times := &n.last, n.pool.time
	f.at = n.pool.opt.Now()
	// A ProxyCommand may have tried a login of its own.
	mayHaveTriedLogin := try.answered.Load() || n.target.ProxyCommand != "" || n.target.ControlPath != ""
	pause := min(times.retry, times.rest)
	switch {
	case e.pause == noPause, e.Code != Unreachable && e.Code != Timeout && e.Code != AuthFailed:
		pause = 0
	case mayHaveTriedLogin:
		pause = min(cmp.Or(e.pause, times.rest)<<min(f.failedLogins, 8), times.restMost)
		f.failedLogins++
	case try.patience < n.timeout && e.Code == Timeout:
		e = f.err // a brief attempt shows less than the full one did
	case f.at.Sub(try.began) > times.brief:
		f.briefUntil = f.at.Add(times.rest)
	default:
		f.briefUntil = time.Time{}
	}
	f.err, f.until = e, f.at.Add(pause+rand.N(pause/10+1)) // many nodes do not come back in one instant
	return e
}
