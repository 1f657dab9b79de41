package main

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// A rank says how well a word fits an entry, by where it was found.
type rank int

const (
	loosely       rank = 10
	inCheck       rank = 40
	inDescription rank = 45
	asKey         rank = 44
	asValue       rank = 48
	asTypo        rank = 55
	inTitle       rank = 70
	exactly       rank = 70 // or better
	asChoice      rank = 75
	asCommand     rank = 120
)

// An entry is a command line that an unknown word can lead to.
type entry struct {
	c     *cobra.Command
	words []string // after the command's name
	title string
	// names match as a whole, with nameRank. The words of the title have titleRank, and those of text two thirds of it.
	names               []string
	text                string
	nameRank, titleRank rank
}

// entries lists the commands, their topics and other choices, the keys of settings, and the checks.
func entries(root *cobra.Command) (all []entry) {
	for _, c := range show.Only(root.Commands(), isListed) {
		e := entry{c: c, title: c.Short, names: append([]string{c.Name()}, c.Aliases...), nameRank: asCommand}
		isPlain := !isToolName(c) || descriptions[c.Name()] != ""
		if isPlain {
			if e.text = c.Long; isLookup(c) {
				e.text, _, _ = strings.Cut(c.Long, "\n\n")
			}
			e.titleRank = show.Either(c.GroupID == "words" || isLookup(c), inTitle, asTypo)
		}
		all = append(all, e)
		c.Flags().VisitAll(func(f *pflag.Flag) {
			p := paramOf(c, f.Name)
			if p == nil || !isPlain || !slices.Contains([]string{"topic", "by", "kind", "content", "health", "state"}, f.Name) || f.Changed {
				return
			}
			for _, value := range p.Enum {
				choice := entry{c: c, words: []string{"--" + f.Name, value}, title: c.Short, names: []string{value}, nameRank: asValue}
				if at, _ := nameSlot(c); at == 1 {
					choice.words = choice.words[1:]
				}
				if f.Name == "topic" {
					choice.title, choice.nameRank, choice.titleRank = topicTitles[value], asChoice, inTitle
				}
				if choice.title != "" {
					all = append(all, choice)
				}
			}
		})
	}
	all = append(all, guestFields(subcommandNamed(root, "list-guests"))...)
	settings, keys := subcommandNamed(root, "settings"), tools.SettingKeys()
	for _, topic := range paramOf(settings, "topic").Enum {
		for _, key := range slices.Compact(slices.Sorted(slices.Values(keys[topic]))) {
			all = append(all, entry{c: settings, words: []string{topic, "--keys", key}, title: "Show this setting", names: []string{key}, nameRank: asKey})
		}
	}
	for _, check := range scan.Checks() {
		rules := show.Each(check.Codes, func(code string) string { return code + " " + judge.RuleOf(code).Detection })
		all = append(all, entry{
			c: subcommandNamed(root, "checks"), words: []string{check.ID}, title: check.Title,
			names: append([]string{check.ID}, check.Codes...), text: strings.Join(rules, " "), nameRank: inDescription, titleRank: inCheck,
		})
	}
	return all
}

// guestFields has an entry for each field of a row of list-guests.
func guestFields(list *cobra.Command) (all []entry) {
	for _, field := range reflect.VisibleFields(reflect.TypeOf(tools.GuestList{}.Items).Elem()) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); len(name) > 1 {
			all = append(all, entry{
				c: list, words: []string{"--fields", "vmid,name," + name}, title: "Show this for every guest",
				names: []string{name, strings.NewReplacer("uptime_s", "uptime", "onboot", "autostart").Replace(name)}, nameRank: asTypo,
			})
		}
	}
	return all
}

// terms returns the words of a text in lower case, without the endings of plurals.
func terms(text string) []string {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return show.Each(words, func(word string) string {
		if len(word) <= len("dns") {
			return word
		}
		return word[:3] + strings.TrimRight(word[3:], "esiy")
	})
}

// rank is 0 unless every part of a word such as free-ip fits.
func (e entry) rank(word string) rank {
	parts := terms(word)
	if len(parts) > 0 && slices.ContainsFunc(e.names, func(name string) bool { return strings.Join(terms(name), "") == strings.Join(parts, "") }) {
		return e.nameRank
	}
	if e.titleRank == 0 || len(parts) == 0 || len(parts) > 1 && e.titleRank == inCheck {
		return 0
	}
	title, text := terms(strings.ReplaceAll(e.title, " up ", "up ")+" "+e.names[0]), terms(e.text)
	return slices.Min(show.Each(parts, func(part string) rank {
		begins := func(term string) bool {
			return len(part) >= 4 && strings.HasPrefix(term, part) || len(term) >= 6 && strings.HasPrefix(part, term)
		}
		switch {
		case slices.Contains(title, part):
			return e.titleRank
		case slices.Contains(text, part), slices.ContainsFunc(title, begins):
			return e.titleRank * 2 / 3
		case slices.ContainsFunc(text, begins):
			return e.titleRank / 2
		}
		return 0
	}))
}

// lookUp returns the entries that fit some words, the best first. Those of the command c come before their equals.
func lookUp(c *cobra.Command, words []string, least rank) []entry {
	type hit struct {
		entry
		rank rank
	}
	all := entries(c.Root())
	var commands []string
	hits := show.Each(all, func(e entry) hit {
		h := hit{entry: e}
		for _, word := range words {
			h.rank += e.rank(word)
		}
		if e.nameRank >= asChoice {
			commands = append(commands, e.names...)
		}
		if e.c == c && h.rank > 0 {
			h.rank += loosely
		}
		return h
	})
	if len(words) > 0 && !slices.ContainsFunc(all, func(e entry) bool { return e.rank(words[0]) >= inCheck }) {
		near := show.Near(commandName(words[0]), commands)
		for i, h := range hits {
			if h.nameRank >= asChoice && slices.ContainsFunc(h.names, func(name string) bool { return slices.Contains(near, name) }) {
				hits[i].rank += asTypo
			}
		}
	}
	slices.SortStableFunc(hits, func(a, b hit) int { return cmp.Compare(b.rank, a.rank) })
	least = max(least, hits[0].rank*11/20)
	return show.Each(show.Only(hits, func(h hit) bool { return h.rank >= least }), func(h hit) entry { return h.entry })
}
