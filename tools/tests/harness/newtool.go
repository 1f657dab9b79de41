package harness

import (
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// NewTool makes a tool with the default policy, so that a test gets an open session.
func NewTool[In toolkit.Input, Out any, R interface {
	*Out
	show.Tabler
}](name, title, description string, run func(s *session.Session, in In) (R, error)) toolkit.Tool {
	return toolkit.Define(name, title, description, toolkit.Policy[In, R]{}, run)
}
