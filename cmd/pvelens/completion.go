package main

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// namesFile, in a profile's history, holds its seenNames. It is only a cache, so its errors are ignored.
const namesFile = "names.json"

// largestNamesFile holds the names of 5,000 guests with 25 containers each.
const largestNamesFile = 4 << 20

// seenNames are the names that commands last saw. A key is a kind, and for a stack or a container
// also its machine: "guest", "stack 104".
type seenNames map[string][]string

// namesOf returns what earlier commands stored, and the same with what this one has seen.
func namesOf(f *ask.Fleet) (stored, current seenNames) {
	if f.Source == "" {
		stored = readNames(filepath.Join(f.History, namesFile))
	}
	current = seenNames{}
	maps.Copy(current, stored)
	maps.Copy(current, estate.ValueOr(f.Known.Load(), nil))
	isMachine := map[string]bool{}
	for _, name := range slices.Concat(current["guest"], f.Profile.DockerHosts) {
		isMachine[name] = true
	}
	for key, names := range current {
		current[key] = show.Only(names, func(name string) bool {
			return name != "" && name[0] != '-' && !strange(name) && name == show.Clean(name)
		})
		if _, machine, ok := strings.Cut(key, " "); ok && !isMachine[machine] {
			delete(current, key)
		}
	}
	return stored, current
}

// readNames returns nil for anything but a valid file of a plausible size. The next command replaces that.
func readNames(path string) (names seenNames) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > largestNamesFile {
		return nil
	}
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &names) != nil {
		return nil
	}
	return names
}

// lastFleet returns the hosts that the last tool has used, or nil.
func (a *app) lastFleet() *ask.Fleet {
	env := a.lastEnv.Load()
	if env == nil {
		return nil
	}
	env.Mu.Lock()
	defer env.Mu.Unlock()
	return env.Fleets[a.profile]
}

// saveNames stores the names that the command has seen, if they have changed.
func (a *app) saveNames() {
	if a.serving {
		return
	}
	f := a.lastFleet()
	if f == nil || f.Source != "" || f.History == "" || f.Known.Load() == nil {
		return
	}
	if stored, current := namesOf(f); !maps.EqualFunc(stored, current, slices.Equal) && os.MkdirAll(f.History, 0o700) == nil {
		_ = profiles.ReplaceFile(filepath.Join(f.History, namesFile), "", func(file *os.File) error { return json.NewEncoder(file).Encode(current) })
	}
}

// seen returns the names of some kinds, or of all, without connecting.
func (a *app) seen(c *cobra.Command, kinds ...userinput.Kind) (names []string) {
	if a.lastFleet() == nil && (a.isBuiltIn(a.profile) || a.replay != "") { // which is in this process, and stores no names
		_, _ = a.answer(c.Root().Context(), *tools.Named(tools.All(), "list_guest_containers"))
	}
	f := a.lastFleet()
	if f == nil {
		cfg, err := a.config()
		if err != nil {
			return nil
		}
		p, err := cfg.Select(a.profile)
		if err != nil {
			return nil
		}
		f = &ask.Fleet{Backend: &ask.Backend{Profile: p, History: a.historyPath(p.Name)}}
	}
	_, current := namesOf(f)
	for key, list := range current {
		if kind, _, _ := strings.Cut(key, " "); kinds == nil || slices.Contains(kinds, userinput.Kind(kind)) {
			names = append(names, list...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (a *app) completeNames(kinds ...userinput.Kind) cobra.CompletionFunc {
	return func(c *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
		begins := func(name string) bool { return strings.HasPrefix(strings.ToLower(name), strings.ToLower(word)) }
		return show.Only(a.seen(c, kinds...), begins), cobra.ShellCompDirectiveNoFileComp
	}
}

// completeParam offers the values of a tool's argument.
func (a *app) completeParam(p tools.Param) cobra.CompletionFunc {
	switch p.Name {
	case "guest", "node", "storage", "stack":
		return a.completeNames(userinput.Kind(p.Name))
	case "project":
		return a.completeNames(userinput.KindStack)
	case "subject":
		return a.completeNames()
	}
	return cobra.FixedCompletions(p.Enum, cobra.ShellCompDirectiveNoFileComp)
}

func (a *app) completeProfile(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return a.selectableProfiles(), cobra.ShellCompDirectiveNoFileComp
}

// strange reports whether a name holds a byte that means something to a shell. A
// node or a guest can call itself anything; such a name is not offered, whatever a
// shell's completion code would do with it.
func strange(name string) bool {
	return strings.ContainsFunc(name, func(r rune) bool {
		return (r|0x20 < 'a' || r|0x20 > 'z') && (r < '0' || r > '9') && !strings.ContainsRune("-._ ", r)
	})
}
