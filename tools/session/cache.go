package session

import (
	"strings"

	"pvelens/tools/concurrent"
	"pvelens/tools/parse/reply"
)

// Once works something out at most once a call, however many ask for it at the same
// time. What it returns is shared: nobody may change it.
func Once[T any](s *Session, key any, f func() (T, error)) (T, error) {
	type traced struct {
		value T
		reads []reply.Read
	}
	result, err := Cached(s, key, func() (result traced, err error) {
		result.reads = s.reads.During(func() { result.value, err = f() })
		return result, err
	})
	s.reads.Inherit(result.reads) // every caller depends on what the first one read
	return result.value, err
}

// Cached is Once for a caller that records its own reads.
func Cached[T any](s *Session, key any, f func() (T, error)) (T, error) {
	value, err := s.cachedValue(key, func() (any, error) { return f() })
	return value.(T), err
}

// cachedValue is not generic, so that the binary has one copy of it instead of one for each parser.
func (s *Session) cachedValue(key any, f func() (any, error)) (any, error) {
	if s.IsAnswered() {
		panic(concurrent.ErrCallOver) // its time has passed: who still works on it ends here
	}
	known, ok := s.root().once.values.Load(key)
	if !ok {
		known, _ = s.root().once.values.LoadOrStore(key, concurrent.OnceValues(f))
	}
	return known.(func() (any, error))()
}

// DropCache frees the replies and results that the call has cached. Call it only after the last
// command, because a later read would be sent again.
func (s *Session) DropCache() {
	s.root().once.values.Clear()
	s.root().sights.clear()
}

// A Question is one command with its arguments, sent to one host.
type Question struct {
	Entry        *Entry
	Form, Values string
}

func QuestionOf(e *Entry, command string, values []string) Question {
	return Question{Entry: e, Form: command, Values: strings.Join(values, " ")}
}
