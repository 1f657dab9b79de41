package locate

import (
	"fmt"
	"strings"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// UnknownName is the error for a name that selects nothing. It lists the valid names, or the nearest
// ones if there are too many.
func UnknownName(what, name string, valid []string) error {
	const mostListed = 80
	err := session.Errorf(show.NotFound, "no %s matches %s", what, show.Quote(name))
	seen := map[string]bool{"": true}
	valid = show.Only(valid, func(name string) bool {
		isNew := !seen[name]
		seen[name] = true
		return isNew
	})
	switch {
	case len(valid) == 0:
		return err.WithHint("there is none")
	case len(valid) <= mostListed:
		return err.WithHint("%s", show.Join(" ", show.DidYouMean(name, valid), "valid names: "+strings.Join(show.IDs(valid), ", ")))
	}
	hint := fmt.Sprintf("there are %d, too many to list here", len(valid))
	return err.WithHint("%s", show.Join("; the nearest: ", hint, show.Few(show.IDs(show.Near(name, valid)))))
}
