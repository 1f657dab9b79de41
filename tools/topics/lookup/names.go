package lookup

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// NameIn is the input of a tool that takes the name of anything.
type NameIn struct {
	toolkit.Common
	Name inventory.Text `json:"name" help:"guest, stack, container, node, storage or site" required:"true" pos:"true"`
}

// FindDescribable is [FindExactly] for the commands that have no answer for a thing that is only remembered.
func FindDescribable(s *session.Session, name inventory.Text) (*inventory.Inventory, locate.Match, error) {
	inv, match, err := FindExactly(s, name)
	if err != nil {
		return inv, match, err
	}
	if absence := match.Absence(s, string(name)); absence != nil {
		return inv, match, absence
	}
	return inv, match, nil
}

// FindExactly is FindNamed for the commands that have no answer for a backup server, or for a part of a name.
func FindExactly(s *session.Session, name inventory.Text) (*inventory.Inventory, locate.Match, error) {
	inv, match, err := FindNamed(s, name)
	if match.Kind == userinput.KindBackupServer {
		err = session.Errorf(show.InvalidArgument, "%s is a backup server", show.ID(match.Name)).WithHint("run %s", toolkit.Suggestion(s, "pbs", match.Name))
	}
	if err == nil && match.Kind != userinput.KindSite {
		err = RequireExact(s, string(name), match.Target)
	}
	return inv, match, err
}

// RequireExact refuses a target whose name a text only resembles and, except on a screen, one that only stands in
// for what the text names.
func RequireExact(s *session.Session, text string, t locate.Target) error {
	isExact := !t.Resembles && (!t.IsStandIn() || toolkit.IsForScreen(s))
	if isExact {
		return nil
	}
	if absence := t.Absence(s, text); absence != nil { // so it is no match to offer
		return absence
	}
	return locate.Inexact(text, t)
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
	names = show.Only(model.CleanAll(names), func(n string) bool { return n != "" })
	slices.Sort(names)
	names = slices.Compact(names)
	err := session.Errorf(show.NotFound, "no %s named %s", kind, show.Quote(name))
	if len(names) > 0 {
		err.Hint = cmp.Or(show.DidYouMean(name, names), "available: "+show.Few(show.IDs(names)))
	}
	return err
}

// FindNamed resolves a name. Trouble with other machines does not make the result incomplete.
func FindNamed(s *session.Session, name inventory.Text) (*inventory.Inventory, locate.Match, error) {
	s.Whole = true
	quiet := s.Isolated()
	if ref, err := userinput.Guest(string(name)); err != nil || ref.VMID == 0 {
		quiet.ConnectToVMs() // any guest may have something of that name
	}
	inv, invErr := collect.ReadInventoryIfAny(quiet, scan.Needs)
	if invErr != nil && len(s.Dockers) == 0 {
		return nil, locate.Match{}, invErr
	}
	match, err := locate.Resolve(quiet, inv, string(name))
	if err != nil && len(s.Nodes) > 0 {
		err = cmp.Or(invErr, err)
	}
	if m := match.Machine; m != nil && m.Guest != nil {
		inventory.MissStateOf(s, m.Guest)
	}
	return cmp.Or(inv, &inventory.Inventory{}), match, err
}

// Recall returns a sentence on what has become of a stack, container or guest for which a search has found
// nothing. It returns "" if no call has seen one of that name.
func Recall(s *session.Session, name string) string {
	if fate := locate.Recall(s, show.Sought{Name: name}); fate != nil {
		return locate.Sentence(fate)
	}
	return ""
}
