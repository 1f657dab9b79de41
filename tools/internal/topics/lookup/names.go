package lookup

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/scan"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// NameIn is the input of a tool that takes the name of anything.
type NameIn struct {
	toolkit.Common
	Name ask.Text `json:"name" help:"guest, stack, container, node, storage or site" required:"true" pos:"true"`
}

// FindDescribable is FindNamed for the commands that have no answer for a backup server, or for a part of a name.
func FindDescribable(s *ask.Session, name ask.Text) (*ask.Inventory, locate.Match, error) {
	inv, match, err := FindNamed(s, name)
	if match.Kind == userinput.KindBackupServer {
		err = ask.Errorf(show.InvalidArgument, "%s is a backup server", show.ID(match.Name)).WithHint("run %s", toolkit.Suggestion(s, "pbs", match.Name))
	}
	if match.Resembles {
		err = locate.Inexact(string(name), match.Target)
	}
	return inv, match, err
}

// Mentions reports whether s has what a user looks for, in any case.
func Mentions(s, want string) bool {
	s, want = strings.ToLower(s), strings.ToLower(want)
	together := strings.NewReplacer(" ", "", "-", "", "_", "") // "home assistant" finds homeassistant and home-assistant
	return strings.Contains(s, want) || strings.Contains(want, " ") && strings.Contains(together.Replace(s), together.Replace(want))
}

// ContainsFold reports whether text contains want, in any case.
func ContainsFold(text, want string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(want))
}

// RequireName returns NOT_FOUND, with a suggestion, unless name is empty or one of names.
func RequireName(kind, name string, names []string) error {
	if name == "" || slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(show.Clean(n), name) }) {
		return nil
	}
	names = show.Only(estate.CleanAll(names), func(n string) bool { return n != "" })
	slices.Sort(names)
	names = slices.Compact(names)
	err := ask.Errorf(show.NotFound, "no %s named %s", kind, show.Quote(name))
	if len(names) > 0 {
		err.Hint = cmp.Or(show.DidYouMean(name, names), "available: "+show.Few(show.IDs(names)))
	}
	return err
}

// FindNamed resolves a name. Trouble with other machines does not make the result incomplete.
func FindNamed(s *ask.Session, name ask.Text) (*ask.Inventory, locate.Match, error) {
	s.Whole = true
	quiet := s.Isolated()
	inv, invErr := quiet.InventoryIfAny(scan.Needs)
	if invErr != nil && len(s.Dockers) == 0 {
		return nil, locate.Match{}, invErr
	}
	match, err := locate.Resolve(quiet, inv, string(name))
	if err != nil && len(s.Nodes) > 0 {
		err = cmp.Or(invErr, err)
	}
	return cmp.Or(inv, &ask.Inventory{}), match, err
}
