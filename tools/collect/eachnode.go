package collect

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"sync"
	"sync/atomic"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
)

// Narrow returns the node that an argument names and its cluster alone, or with "" no
// node and every cluster.
func (inv *Inventory) Narrow(node string) (Site, []*Cluster, error) {
	if node == "" {
		return Site{}, inv.Clusters, nil
	}
	at, err := inv.Node(node)
	if err != nil {
		return Site{}, nil, err
	}
	return *at, []*Cluster{at.Cluster}, nil
}

// Wants reports whether a node is meant: the zero Site means every one.
func (at Site) Wants(node string) bool { return at.Node == "" || at.Node == node }

// SitesOf are the nodes that an argument chooses: one, or with "" all. It says which of
// them are offline.
func (s *Session) SitesOf(inv *Inventory, node string) ([]Site, error) {
	at, clusters, err := inv.Narrow(node)
	var out []Site
	for _, c := range clusters {
		s.OfflineNodes(c, at.Node)
		for _, n := range c.Nodes() {
			if at.Wants(n) {
				out = append(out, Site{c, n})
			}
		}
	}
	return out, err
}

// EntryOf is who is asked for a node. Where that is nobody, why says so, and the answer
// is incomplete, unless the cluster calls the node offline, which OfflineNodes says.
func (s *Session) EntryOf(c *Cluster, node string) (e *Entry, why string) {
	e, err := c.At(node)
	if err == nil {
		return e, ""
	}
	if s.IsInCheck() || !model.Offline(c.State, node) {
		s.Miss(node, err)
	}
	return nil, AsError(err).Message
}

// Once works something out at most once a call, however many ask for it at the same
// time. What it returns is shared: nobody may change it.
func Once[T any](s *Session, key any, f func() (T, error)) (T, error) {
	type traced struct {
		value T
		reads []reply.Read
	}
	result, err := cached(s, key, func() (result traced, err error) {
		result.reads = s.reads.During(func() { result.value, err = f() })
		return result, err
	})
	s.reads.Inherit(result.reads) // every caller depends on what the first one read
	return result.value, err
}

// cached is Once for a caller that records its own reads.
func cached[T any](s *Session, key any, f func() (T, error)) (T, error) {
	value, err := s.cachedValue(key, func() (any, error) { return f() })
	return value.(T), err
}

// errCallOver is the panic that ends work on a call which has been answered or abandoned.
var errCallOver = errors.New("the call is over")

// cachedValue is not generic, so that the binary has one copy of it instead of one for each parser.
func (s *Session) cachedValue(key any, f func() (any, error)) (any, error) {
	if s.IsAnswered() {
		panic(errCallOver) // its time has passed: who still works on it ends here
	}
	known, ok := s.root().once.values.Load(key)
	if !ok {
		known, _ = s.root().once.values.LoadOrStore(key, OnceValues(f))
	}
	return known.(func() (any, error))()
}

// DropCache frees the replies and results that the call has cached. Call it only after the last
// command, because a later read would be sent again.
func (s *Session) DropCache() {
	s.root().once.values.Clear()
	s.root().sights.clear()
}

// OnceValues is that of sync, for what waits for nodes: who comes second waits on a
// channel and not on a lock, during which the clock of a synctest stands still.
func OnceValues[A, B any](f func() (A, B)) func() (A, B) {
	var begun atomic.Bool
	done, values := make(chan struct{}), sync.OnceValues(f)
	return func() (A, B) {
		if begun.Swap(true) {
			<-done
		} else {
			defer close(done)
		}
		return values()
	}
}

// A question is one command with its arguments, sent to one host.
type question struct {
	e            *Entry
	form, values string
}

// Heard is what a form told; Ok is false when it could not be had, and Why says why.
type Heard[T any] struct {
	Value T
	Ok    bool
	Lost  bool // a part of it could not be read
	Why   string
	Cause show.Cause // of the failure, if it has one
}

// Hear runs a form, at most once a call, and parses what it prints.
func Hear[T any](s *Session, e *Entry, form string, parser func([]byte) (T, []parse.Note, error), values ...string) (T, error) {
	h, err := hear(s.Ctx, s, e, form, parser, values)
	return h.Value, err
}

func hear[T any](ctx context.Context, s *Session, e *Entry, form string, parser func([]byte) (T, []parse.Note, error), values []string) (Heard[T], error) {
	return hearAs(ctx, s, e, reflect.ValueOf(parser).Pointer(), form, parser, values)
}

// HearAs is Hear for a parser that is identified by parserKey instead of its function.
func HearAs[K comparable, T any](s *Session, e *Entry, parserKey K, form string, parser func([]byte) (T, []parse.Note, error), values ...string) (T, error) {
	h, err := hearAs(s.Ctx, s, e, parserKey, form, parser, values)
	return h.Value, err
}

// Cache keys: a command is sent once per call, and its output is parsed once per parser.
type (
	outputKey                      question
	parsedKey[K comparable, T any] struct {
		question
		parser K
	}
)

type parsed[T any] struct {
	value T
	notes []parse.Note
}

func hearAs[K comparable, T any](ctx context.Context, s *Session, e *Entry, parserKey K, form string, parser func([]byte) (T, []parse.Note, error), values []string) (Heard[T], error) {
	q := questionOf(e, form, values)
	defer s.Grades().Consult(q)
	result, err := cached(s, parsedKey[K, T]{q, parserKey}, func() (parsed[T], error) {
		text, err := s.output(ctx, e, form, values)
		if err != nil {
			return parsed[T]{}, err
		}
		value, notes, err := parser(text)
		if err != nil {
			s.Grades().Record(q, reply.Failed)
			return parsed[T]{}, Unread(form, err)
		}
		return parsed[T]{value, notes}, nil
	})
	if err != nil {
		return Heard[T]{}, err
	}
	s.Notes(e.Name(), form, result.notes) // for every reader, because each check has its own gaps
	return Heard[T]{Value: result.value, Ok: true, Lost: len(result.notes) > 0}, nil
}

// output is Ask, at most once a call.
func (s *Session) output(ctx context.Context, e *Entry, form string, values []string) ([]byte, error) {
	return cached(s, outputKey(questionOf(e, form, values)), func() ([]byte, error) {
		out, err := s.Ask(ctx, e, form, values...)
		return bytes.Clone(out), err // drops the spare capacity, since it is kept for the whole call
	})
}

// Anew is Hear for what may have changed since it was read in this call.
func Anew[T any](ctx context.Context, s *Session, e *Entry, form string, parser func([]byte) (T, []parse.Note, error), values []string) (h Heard[T], err error) {
	text, err := s.Ask(ctx, e, form, values...)
	if err != nil {
		return h, err
	}
	v, notes, err := parser(text)
	if err != nil {
		return h, Unread(form, err)
	}
	s.Notes(e.Name(), form, notes)
	return Heard[T]{Value: v, Ok: true, Lost: len(notes) > 0}, nil
}

// Ahead puts questions to every node beside the inventory and not after it. Ask takes
// the answers.
func (s *Session) Ahead(forms ...string) {
	ctx := s.Ctx         // the call may narrow it while these are under way
	view := s.Isolated() // whoever uses the output decides whether a limit matters
	for _, e := range s.Nodes {
		for _, form := range forms {
			answer := OnceValues(func() ([]byte, error) { return view.ask(ctx, e, form) })
			s.root().ahead.Store(question{e: e, form: form}, answer)
			go func() {
				defer func() { _ = recover() }() // it panics again where the answer is taken
				_, _ = answer()
			}()
		}
	}
}

// Tell is Hear for what an answer rests on: without it the answer is incomplete.
func Tell[T any](s *Session, e *Entry, form string, parser func([]byte) (T, []parse.Note, error), values ...string) Heard[T] {
	return Told(s, e, form, parser, s.Miss, values...)
}

// Told is Hear with somebody who is told of the trouble.
func Told[T any](s *Session, e *Entry, form string, parser func([]byte) (T, []parse.Note, error), problem func(string, error), values ...string) Heard[T] {
	h, err := hear(s.Ctx, s, e, form, parser, values)
	if err != nil {
		problem(e.Name(), err)
		return Heard[T]{Why: AsError(err).Message, Cause: CauseOf(err)}
	}
	return h
}
