package main

import (
	"maps"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools"
	"pvelens/tools/show"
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
func allowlistOfRelease(name string, rows []tools.AllowlistRow) earlierAllowlist {
	earlier := earlierAllowlist{name: name, same: map[string]bool{}}
	for _, row := range rows {
		now := allowlist.ByID(row.ID)
		earlier.commands = append(earlier.commands, row.Form)
		earlier.same[row.ID] = slices.Equal(now.Argv, row.Argv) && now.Role == row.Role && now.OnPBS == row.OnPBS &&
			now.Rights == row.Rights && now.Effect == row.Effect && now.Limit == row.Limit && now.Cap == row.Cap
	}
	return earlier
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
	Added        []allowlist.Form `json:"added"`
	Changed      []allowlist.Form `json:"changed"`
	Removed      []string         `json:"removed"`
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
	for _, argument := range arguments {
		pieces := []string{argument.Text}
		if argument.Kind == allowlist.PatternArgument {
			pieces = alternatives(argument.Text)
		}
		for _, piece := range pieces {
			argument.Text = strings.TrimSuffix(piece, "|")
			all = append(all, permission{argument, inGuest})
		}
		inGuest = inGuest || argument.Text == "--"
	}
	return all
}

func compareAllowlists(earlier earlierAllowlist, current []allowlist.Form) allowlistChanges {
	changes := allowlistChanges{
		ComparedWith: earlier.name,
		Programs:     []addition{}, Options: []addition{}, Paths: []addition{}, Patterns: []addition{}, Values: []addition{},
		Added: []allowlist.Form{}, Changed: []allowlist.Form{}, Removed: []string{},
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
			changes.Changed = append(changes.Changed, f)
		default:
			changes.Added = append(changes.Added, f)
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
