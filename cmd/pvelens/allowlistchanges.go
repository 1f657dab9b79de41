package main

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

// An earlierAllowlist is what the allowlist is compared with.
type earlierAllowlist struct {
	name string
	// commands holds the commands whose arguments are known.
	commands []allowlist.Form
	// same says for each command's ID whether today's definition is identical.
	same map[string]bool
}

// allowlistOfRelease reads the rows that `pvelens allowlist --json` printed.
func allowlistOfRelease(name string, rows []setup.AllowlistRow) earlierAllowlist {
	earlier := earlierAllowlist{name: name, same: map[string]bool{}}
	for _, row := range rows {
		earlier.commands = append(earlier.commands, row.Form)
		earlier.same[row.ID] = differences(row.Form, allowlist.ByID(row.ID)) == nil
	}
	return earlier
}

// differences says how a command's definition has changed. New arguments are listed as additions.
func differences(old, now allowlist.Form) (all []string) {
	for _, field := range []struct{ name, old, now string }{
		{"role", string(old.Role), string(now.Role)},
		{"on backup servers", strconv.FormatBool(old.OnPBS), strconv.FormatBool(now.OnPBS)},
		{"rights", string(old.Rights), string(now.Rights)},
		{"effect", string(old.Effect), string(now.Effect)},
		{"time limit", strconv.Itoa(old.Limit), strconv.Itoa(now.Limit)},
		{"output limit", strconv.Itoa(old.Cap), strconv.Itoa(now.Cap)},
	} {
		if field.old != field.now {
			all = append(all, field.name+" was "+show.ID(field.old)+", is "+field.now)
		}
	}
	if slices.Equal(old.Argv, now.Argv) {
		return all
	}
	all = append(all, "its arguments differ")
	for _, word := range old.Argv {
		if !slices.Contains(now.Argv, word) {
			all = append(all, "it no longer has "+show.Quote(word))
		}
	}
	return all
}

// allowlistOfGate reads the hashes that a gate reports. An equal hash means equal arguments.
func allowlistOfGate(name string, hashes map[string]string) earlierAllowlist {
	earlier := earlierAllowlist{name: name, same: map[string]bool{}}
	current := allowlist.Hashes()
	for id, hash := range hashes {
		earlier.same[id] = hash != "" && hash == current[id]
		if earlier.same[id] {
			earlier.commands = append(earlier.commands, allowlist.ByID(id))
		}
	}
	return earlier
}

// allowlistChanges lists what this version permits beyond an earlier allowlist, in the order
// in which a reviewer needs it.
type allowlistChanges struct {
	ComparedWith string           `json:"compared_with"`
	Programs     []addition       `json:"programs"`
	Options      []addition       `json:"options"`
	Paths        []addition       `json:"paths"`
	Patterns     []addition       `json:"patterns"`
	Values       []addition       `json:"values"`
	Added        []changedCommand `json:"added"`
	Changed      []changedCommand `json:"changed"`
	Removed      []string         `json:"removed"`
}

// A changedCommand is new or different. A gate's hashes do not show what the differences are.
type changedCommand struct {
	allowlist.Form
	Differences []string `json:"differences,omitempty"`
}

// An addition is an argument that no earlier command gave to the program.
type addition struct {
	Program  string   `json:"program"`
	InGuest  bool     `json:"in_guest"`
	Text     string   `json:"text"`
	Commands []string `json:"commands"`
}

// A permission is one argument of one program, on the host or inside a guest.
type permission struct {
	allowlist.Argument
	inGuest bool
}

// permissionsOf lists a command's arguments, with each alternative of a pattern on its own.
// A command that today's table of programs rejects has none, so it hides no addition.
func permissionsOf(f allowlist.Form) (all []permission) {
	arguments, _ := f.Arguments()
	inGuest := false
	runsOnNode := slices.Contains(f.Argv, "NETWORK") // with only the guest's network namespace
	for _, argument := range arguments {
		pieces := []string{argument.Text}
		if argument.Kind == allowlist.PatternArgument {
			pieces = alternatives(argument.Text)
		}
		for _, piece := range pieces {
			argument.Text = strings.TrimSuffix(piece, "|")
			all = append(all, permission{argument, inGuest})
		}
		inGuest = inGuest || argument.Text == "--" && !runsOnNode
	}
	return all
}

func compareAllowlists(earlier earlierAllowlist, current []allowlist.Form) allowlistChanges {
	changes := allowlistChanges{
		ComparedWith: earlier.name,
		Programs:     []addition{}, Options: []addition{}, Paths: []addition{}, Patterns: []addition{}, Values: []addition{},
		Added: []changedCommand{}, Changed: []changedCommand{}, Removed: []string{},
	}
	known := map[permission]bool{}
	for _, f := range earlier.commands {
		for _, p := range permissionsOf(f) {
			known[p] = true
		}
	}
	var added []permission
	users := map[permission][]string{}
	removed := maps.Clone(earlier.same)
	for _, f := range current {
		delete(removed, f.ID)
		switch same, existed := earlier.same[f.ID]; {
		case same:
			continue
		case existed:
			changed := changedCommand{Form: f}
			if i := slices.IndexFunc(earlier.commands, func(old allowlist.Form) bool { return old.ID == f.ID }); i >= 0 {
				changed.Differences = differences(earlier.commands[i], f)
			}
			changes.Changed = append(changes.Changed, changed)
		default:
			changes.Added = append(changes.Added, changedCommand{Form: f})
		}
		for _, p := range permissionsOf(f) {
			if known[p] {
				continue
			}
			if users[p] == nil {
				added = append(added, p)
			}
			users[p] = show.AppendOnce(users[p], f.ID)
		}
	}
	sections := map[allowlist.ArgumentKind]*[]addition{
		allowlist.ProgramArgument: &changes.Programs,
		allowlist.OptionArgument:  &changes.Options,
		allowlist.PathArgument:    &changes.Paths,
		allowlist.PatternArgument: &changes.Patterns,
		allowlist.ValueArgument:   &changes.Values,
	}
	for _, p := range added {
		section := sections[p.Kind]
		*section = append(*section, addition{p.Program, p.inGuest, show.Join(" ", p.Option, p.Text), users[p]})
	}
	changes.Removed = append(changes.Removed, show.IDs(slices.Sorted(maps.Keys(removed)))...)
	return changes
}
