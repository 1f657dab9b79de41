package main

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/notify"
	"pvelens/tools/session"
)

const (
	// targetPatience is how long a running monitor waits for a target. The delivery then goes on beside it.
	targetPatience = 500 * time.Millisecond
	// longestBacklog bounds the messages that wait for a target while the disk is full.
	longestBacklog = 20
)

// A background runs what a monitor must not wait for. A nil one, as in a single watch, waits for everything.
type background struct {
	ctx     context.Context // ends with the monitor
	running sync.WaitGroup
}

// start logs the error of work that runs in the background, and otherwise returns it.
func (b *background) start(ctx context.Context, work func(context.Context) error) error {
	if b == nil {
		return work(ctx)
	}
	b.running.Go(func() { logFailure(b.ctx, work(b.ctx)) })
	return nil
}

// await is like start, but waits for the result until targetPatience after the work has called detach.
func (b *background) await(ctx context.Context, work func(ctx context.Context, detach func()) error) error {
	if b == nil {
		return work(ctx, func() {})
	}
	result, left := make(chan error), make(chan struct{})
	b.running.Go(func() {
		err := work(b.ctx, sync.OnceFunc(func() { time.AfterFunc(targetPatience, func() { close(left) }) }))
		select {
		case result <- err:
		case <-left:
			logFailure(b.ctx, err)
		}
	})
	select {
	case err := <-result:
		return err
	case <-left:
		return nil
	}
}

func logFailure(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		slog.Error("watch failed", "error", joinFailures([]error{err}))
	}
}

// An outbox keeps one target's alerts in order, and lets nobody else wait for that target.
type outbox struct {
	target     notify.Target
	background *background

	// busy is held during a delivery, and hasFailed describes the last one.
	busy      sync.Mutex
	hasFailed atomic.Bool
	// behind is set while news waits for the delivery in progress.
	behind atomic.Pointer[session.Fleet]

	mu      sync.Mutex
	backlog []notify.Message // whose delivery cannot be recorded
}

// A teller is [history.Folder.Tell] or [history.Folder.Retell] for one target.
type teller func(t notify.Target, say func([]history.Piece) error) error

func retell(f *session.Fleet) teller {
	return func(t notify.Target, say func([]history.Piece) error) error {
		return history.Folder(f.History).Retell(t.ID(), judge.Warning, say)
	}
}

// deliver sends what the target has not received yet. The caller has locked the history.
func (o *outbox) deliver(ctx context.Context, f *session.Fleet, tell teller) error {
	if o.busy.TryLock() {
		return o.background.await(ctx, func(ctx context.Context, detach func()) error {
			defer o.busy.Unlock()
			return o.send(ctx, f, tell, detach)
		})
	}
	if o.behind.Swap(f) != nil {
		return nil
	}
	return o.background.start(ctx, o.catchUp)
}

// catchUp sends what was saved during the delivery in progress, once that has ended.
func (o *outbox) catchUp(ctx context.Context) error {
	o.busy.Lock()
	defer o.busy.Unlock()
	for ctx.Err() == nil {
		unlock, err := history.Folder(o.behind.Load().History).Lock(time.Now().Add(targetPatience))
		if errors.Is(err, history.ErrLocked) {
			continue
		}
		f := o.behind.Swap(nil)
		if err != nil {
			o.hasFailed.Store(true)
			return errors.Join(err, o.flush(ctx, f))
		}
		unlock = sync.OnceFunc(unlock)
		defer unlock()
		return o.send(ctx, f, retell(f), unlock)
	}
	return nil
}

// send needs busy. It calls detach once it has read the history, and before it uses the network.
func (o *outbox) send(ctx context.Context, f *session.Fleet, tell teller, detach func()) error {
	err := tell(o.target, func(news []history.Piece) error {
		if err := f.Connections.Tells(f.Profile.Name, o.target.Kind); err != nil {
			return err
		}
		message := notify.Compose(news, f.Profile.Share)
		detach()
		if err := o.flush(ctx, f); err != nil {
			return err
		}
		return o.target.Send(ctx, message)
	})
	if !isUndelivered(err) {
		detach()
		err = errors.Join(err, o.flush(ctx, f))
	}
	o.hasFailed.Store(err != nil)
	return err
}

func isUndelivered(err error) bool {
	_, is := errors.AsType[*notify.Error](err)
	return is
}

// hold adds a message to the backlog, which the next delivery sends first.
func (o *outbox) hold(m notify.Message) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.backlog = append(o.backlog, m); len(o.backlog) > longestBacklog {
		o.backlog = slices.Delete(o.backlog, 1, 2) // the first may be on its way
	}
}

// flush needs busy.
func (o *outbox) flush(ctx context.Context, f *session.Fleet) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for ; len(o.backlog) > 0; o.backlog = o.backlog[1:] {
		oldest := o.backlog[0]
		o.mu.Unlock()
		err := sendUnrecorded(ctx, f, o.target, oldest)
		if o.mu.Lock(); err != nil {
			return err
		}
	}
	return nil
}

// lacksNews waits for the delivery in progress, and reports whether the last one has failed.
func (o *outbox) lacksNews() bool {
	o.busy.Lock()
	defer o.busy.Unlock()
	return o.hasFailed.Load()
}
