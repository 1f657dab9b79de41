package session

import (
	"bytes"
	"context"
	"reflect"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
)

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
	h, err := HearWithin(s.Ctx, s, e, form, parser, values)
	return h.Value, err
}

func HearWithin[T any](ctx context.Context, s *Session, e *Entry, form string, parser func([]byte) (T, []parse.Note, error), values []string) (Heard[T], error) {
	return hearAs(ctx, s, e, reflect.ValueOf(parser).Pointer(), form, parser, values)
}

// HearAs is Hear for a parser that is identified by parserKey instead of its function.
func HearAs[K comparable, T any](s *Session, e *Entry, parserKey K, form string, parser func([]byte) (T, []parse.Note, error), values ...string) (T, error) {
	h, err := hearAs(s.Ctx, s, e, parserKey, form, parser, values)
	return h.Value, err
}

// Cache keys: a command is sent once per call, and its output is parsed once per parser.
type (
	outputKey                      Question
	parsedKey[K comparable, T any] struct {
		Question
		parser K
	}
)

type Parsed[T any] struct {
	Value T
	Notes []parse.Note
}

func hearAs[K comparable, T any](ctx context.Context, s *Session, e *Entry, parserKey K, form string, parser func([]byte) (T, []parse.Note, error), values []string) (Heard[T], error) {
	q := QuestionOf(e, form, values)
	defer s.Grades().Consult(q)
	result, err := Cached(s, parsedKey[K, T]{q, parserKey}, func() (Parsed[T], error) {
		text, err := s.output(ctx, e, form, values)
		if err != nil {
			return Parsed[T]{}, err
		}
		value, notes, err := parser(text)
		if err != nil {
			s.Grades().Record(q, reply.Failed)
			return Parsed[T]{}, Unread(form, err)
		}
		return Parsed[T]{value, notes}, nil
	})
	if err != nil {
		return Heard[T]{}, err
	}
	s.Notes(e.Name(), form, result.Notes) // for every reader, because each check has its own gaps
	return Heard[T]{Value: result.Value, Ok: true, Lost: len(result.Notes) > 0}, nil
}

// output is Ask, at most once a call.
func (s *Session) output(ctx context.Context, e *Entry, form string, values []string) ([]byte, error) {
	return Cached(s, outputKey(QuestionOf(e, form, values)), func() ([]byte, error) {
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
			answer := concurrent.OnceValues(func() ([]byte, error) { return view.ask(ctx, e, form) })
			if _, isUnderWay := s.root().ahead.LoadOrStore(Question{Entry: e, Form: form}, answer); isUnderWay {
				continue
			}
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
	h, err := HearWithin(s.Ctx, s, e, form, parser, values)
	if err != nil {
		problem(e.Name(), err)
		return Heard[T]{Why: AsError(err).Message, Cause: CauseOf(err)}
	}
	return h
}

// NotRecorded is the limit for a command that older recordings hold only for some guests.
func NotRecorded(command string) *Error {
	return &Error{Code: show.Unsupported, Cause: show.CauseNotRecorded, Command: command, Message: command + " was not recorded"}
}

// IsUnrecorded reports whether a recording lacks the command.
func IsUnrecorded(err error) bool { return CauseOf(err) == show.CauseNotRecorded }

// Notes records lines of an output that could not be read.
func (s *Session) Notes(node, form string, notes []parse.Note) {
	for _, n := range notes {
		s.Miss(node, Errorf(show.Internal, "%s: %s", form, show.Clean(string(n))))
	}
}

// Unread is the error of an output that could not be parsed.
func Unread(form string, err error) error {
	reason := strings.TrimPrefix(err.Error(), form+": ") // some parsers name the command themselves
	return Errorf(show.Internal, "%s: %s", form, show.Clean(reason))
}

// Ask is exec for commands of which only a good exit is of use. With become =
// sudo it learns once whether files of www-data need sudo too.
func (s *Session) Ask(ctx context.Context, e *Entry, id string, values ...string) (out []byte, err error) {
	q := QuestionOf(e, id, values)
	if w, ok := s.root().ahead.LoadAndDelete(q); ok {
		defer s.Grades().Consult(q)
		out, err = w.(func() ([]byte, error))()
	} else {
		out, err = s.ask(ctx, e, id, values...)
	}
	if err == nil {
		s.noteLook(e, id, values, out)
	}
	return out, err
}

func (s *Session) ask(ctx context.Context, e *Entry, id string, values ...string) ([]byte, error) {
	out, err := s.exec(ctx, e, id, values)
	if err != nil {
		out, err = s.searchInParts(ctx, e, out, err)
	}
	s.Grades().RecordOutput(QuestionOf(e, id, values), out, err)
	if err != nil {
		return nil, err
	}
	bad := Failure(out)
	if bad != nil && bad.Code == show.PermissionDenied && out.Become == allowlist.Sudo && out.Form.Rights == allowlist.WWWData {
		e.sudoAll.Store(true)
		if out, err = s.Exec(ctx, e, id, values...); err != nil {
			if AsError(err).Code == show.PermissionDenied {
				e.sudoAll.Store(false) // it does not help; the user may be put into the group meanwhile
			}
			return nil, err
		}
		bad = Failure(out)
	}
	if bad == nil {
		bad = partOf(out)
	}
	if bad != nil {
		s.Grades().Record(QuestionOf(e, id, values), reply.Failed)
		return nil, bad
	}
	return out.Stdout, nil
}

func IgnoreProblem(string, error) {}
