package toolkit

import (
	"context"

	"pvelens/tools/session"
)

type screenKey struct{}

// WithScreen says whether a person will read a call's result as a screen. By default, that is so for a tool
// that is only a command.
func WithScreen(ctx context.Context, isScreen bool) context.Context {
	return context.WithValue(ctx, screenKey{}, isScreen)
}

func withDefaultScreen(ctx context.Context, isScreen bool) context.Context {
	if ctx.Value(screenKey{}) != nil {
		return ctx
	}
	return WithScreen(ctx, isScreen)
}

// IsForScreen reports whether the result may be about a likely match of a name, whose own name a person would notice.
func IsForScreen(s *session.Session) bool {
	isScreen, _ := s.Caller.Value(screenKey{}).(bool)
	return isScreen
}
