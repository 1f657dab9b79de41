package tools

import (
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/show"
)

// Define makes a tool of an input struct, a report type and the function
// between them. The function gets an open session; Define closes the report.
// If the name begins with list_, a concise result has the room of a list.
func Define[In common, Out any, R interface {
	*Out
	show.Tabler
}](name, title, description string, run func(s *ask.Session, in In) (R, error)) Tool {
	var p policy[In, R]
	if strings.HasPrefix(name, "list_") {
		p.MaxBytes = maxList
	}
	return define(name, title, description, p, run)
}
