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
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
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
func namesOf(f *session.Fleet) (stored, current seenNames) {
	if f.Source == "" {
		stored = readNames(filepath.Join(f.History, namesFile))
	}
	current = seenNames{}
	maps.Copy(current, stored)
	maps.Copy(current, model.ValueOr(f.Known.Load(), nil))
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
func (a *app) lastFleet() *session.Fleet {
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

// lastSeen returns the names that this command or an earlier one has seen, without connecting.
func (a *app) lastSeen(c *cobra.Command) seenNames {
	if a.lastFleet() == nil && (a.isBuiltIn(a.profile) || a.replay != "") { // which is in this process, and stores no names
		_, _ = a.answer(c.Root().Context(), *toolkit.Named(tools.All(), "list_guest_containers"))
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
		f = &session.Fleet{Backend: &session.Backend{Profile: p, History: a.historyPath(p.Name)}}
	}
	_, current := namesOf(f)
	return current
}

// onlyCompleted are the kinds whose names are often plain words, such as cron. Those are no names in a mistyped command.
var onlyCompleted = []userinput.Kind{userinput.KindService, userinput.KindSite}

// of returns the names of some kinds, or of all but onlyCompleted.
func (seen seenNames) of(kinds ...userinput.Kind) (names []string) {
	for key, list := range seen {
		word, _, _ := strings.Cut(key, " ")
		if kind := userinput.Kind(word); slices.Contains(kinds, kind) || kinds == nil && !slices.Contains(onlyCompleted, kind) {
			names = append(names, list...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// vmidsOf returns the VMIDs of the guests that have a name. In the list of guests, each name follows its VMID.
func (seen seenNames) vmidsOf(name string) (vmids []string) {
	guests := seen["guest"]
	for i := 1; i < len(guests); i++ {
		if guests[i] == name && !session.Digits(name) && session.Digits(guests[i-1]) {
			vmids = show.AppendOnce(vmids, guests[i-1])
		}
	}
	return vmids
}

func (a *app) seen(c *cobra.Command, kinds ...userinput.Kind) []string {
	return a.lastSeen(c).of(kinds...)
}

// completions returns the names that begin with a word. VMIDs wait for their first digit, as they repeat the guests.
func (seen seenNames) completions(word string, kinds ...userinput.Kind) []string {
	return show.Only(seen.of(kinds...), func(name string) bool {
		return strings.HasPrefix(strings.ToLower(name), strings.ToLower(word)) && (word != "" || !session.Digits(name))
	})
}

func (a *app) completeNames(kinds ...userinput.Kind) cobra.CompletionFunc {
	return func(c *cobra.Command, _ []string, word string) ([]string, cobra.ShellCompDirective) {
		return a.lastSeen(c).completions(word, kinds...), cobra.ShellCompDirectiveNoFileComp
	}
}

// completeSubject offers what a command lists, and the other names that it takes only if none of those fits.
func (a *app) completeSubject(c *cobra.Command, word string) []string {
	seen, kinds := a.lastSeen(c), kindsOf(c)
	if own := traitsOf(c).lists; own != "" {
		if names := seen.completions(word, own); len(names) > 0 {
			return names
		}
	}
	if traitsOf(c).resolvesNames && word != "" {
		kinds = append(kinds, onlyCompleted...)
	}
	return seen.completions(word, kinds...)
}

// completeParam offers the values of a tool's argument.
func (a *app) completeParam(p toolkit.Param) cobra.CompletionFunc {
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
