package main

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"pvelens/tools/answer/scan"
	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/configuration"
)

// A rank says how well a word fits an entry, by where it was found.
type rank int

const (
	loosely       rank = 10
	asRareKey     rank = 24
	inCheck       rank = 40
	asKey         rank = 44
	inDescription rank = 45
	asValue       rank = 48
	asTypo        rank = 55
	inTitle       rank = 70
	asChoice      rank = 75
	asCommand     rank = 120

	onSubject rank = 40 // is added for what the typed command is about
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
	takesNoName         bool // although its command may
}

// isWhole reports whether an entry answers without further words.
func (e entry) isWhole() bool {
	at, _ := nameSlot(e.c)
	return isLookup(e.c) && !needsName(e.c) && len(e.words) >= at
}

// entries lists the commands, their topics and other choices, the keys of settings, and the checks.
func entries(root *cobra.Command) (all []entry) {
	for _, c := range show.Only(root.Commands(), isListed) {
		at, _ := nameSlot(c)
		names := slices.Concat([]string{c.Name()}, c.Aliases, strings.Fields(traitsOf(c).replaces))
		e := entry{c: c, title: c.Short, names: names, nameRank: asCommand, takesNoName: at > 0}
		switch {
		case !isLookup(c):
			e.nameRank = asChoice
			e.titleRank = asTypo
		case isToolName(c) && recordOf(c).help == "": // an everyday command has its answer
		default:
			e.titleRank = show.Either(isToolName(c) || needsName(c), inTitle-1, inTitle)
			e.text, _, _ = strings.Cut(longHelp(c), "\n\n")
		}
		all = append(all, e)
		if e.text != "" {
			all = slices.Concat(all, choices(c), columnEntries(c))
		}
	}
	all = append(all, settingKeys(subcommandNamed(root, "settings"))...)
	for _, check := range scan.Checks() {
		rules := show.Each(check.Codes, func(code string) string { return code + " " + judge.RuleOf(code).Detection })
		e := entry{
			c: subcommandNamed(root, "checks"), words: []string{check.ID}, title: check.Title, takesNoName: true,
			names: append([]string{check.ID}, check.Codes...), text: strings.Join(rules, " "), nameRank: inDescription, titleRank: inCheck,
		}
		if title := checkTitles[check.ID]; title != "" {
			e.title, e.titleRank = title, inDescription
		}
		all = append(all, e)
	}
	return all
}

// checksFor has an entry for each rule whose code names the subject of c, and whose code or first sentence has a word.
func checksFor(c *cobra.Command, word string) (found []entry) {
	subject, _, _ := strings.Cut(traitsOf(c).subject, " ")
	has := func(text, word string) bool { return slices.Contains(terms(text), strings.Join(terms(word), "")) }
	for _, check := range scan.Checks() {
		for _, code := range check.Codes {
			meaning, _, _ := strings.Cut(judge.RuleOf(code).Why+" ", ". ")
			fits := has(code+" "+meaning, word) || has(code, strings.TrimSuffix(word, "ed"))
			if len(word) > len("the") && has(code, subject) && fits {
				found = append(found, entry{c: subcommandNamed(c.Root(), "checks"), words: []string{check.ID}, title: "Check for " + code})
			}
		}
	}
	return found
}

// machineTopics are the topics of settings that take the name of a guest.
var machineTopics = []string{"guests", "os", "dns", "docker_containers"}

// choices has an entry for each topic of a command, and for each value of its main filters.
func choices(c *cobra.Command) (all []entry) {
	at, _ := nameSlot(c)
	for _, flag := range []string{"topic", "by", "kind", "content", "health", "state"} {
		p := paramOf(c, flag)
		if p == nil || c.Flags().Changed(flag) {
			continue
		}
		for _, value := range p.Enum {
			e := entry{c: c, words: []string{"--" + flag, value}, title: c.Short, names: []string{value}, nameRank: asValue}
			if flag == "by" {
				e.words[0] = "--sort"
			}
			if flag == "topic" {
				e = entry{c: c, words: e.words[at:], title: topicTitles[value], names: e.names, nameRank: asChoice, titleRank: inTitle}
				e.takesNoName = at > 0 && !slices.Contains(machineTopics, value)
			}
			all = append(all, e)
		}
	}
	return show.Only(all, func(e entry) bool { return e.title != "" })
}

// settingKeys has an entry for each key of each topic.
func settingKeys(settings *cobra.Command) (all []entry) {
	keys := configuration.SettingKeys()
	for _, topic := range paramOf(settings, "topic").Enum {
		for _, key := range slices.Concat(slices.Sorted(maps.Keys(keyTitles[topic])), keys[topic]) {
			e := entry{c: settings, words: []string{topic, "--keys", key}, title: "The setting " + key, names: []string{key}, nameRank: asKey}
			e.takesNoName = !slices.Contains(machineTopics, topic)
			if keyTitles[topic][key] != "" {
				e.title = keyTitles[topic][key]
				e.nameRank = inTitle
				e.titleRank = inTitle
			} else if e.takesNoName {
				e.nameRank = asRareKey
			}
			all = append(all, e)
		}
	}
	return all
}

// columnEntries has an entry for each column of a list.
func columnEntries(c *cobra.Command) []entry {
	if !hasColumns(c) || recordOf(c).preset != nil {
		return nil
	}
	columns := show.Only(recordOf(c).tool.Columns(), func(p toolkit.Param) bool { return c.Flag(p.Name) != nil && isColumnFlag(c.Flag(p.Name)) })
	return show.Each(columns, func(p toolkit.Param) entry {
		title := "List " + c.Name() + " with the column " + p.Name
		return entry{c: c, words: []string{"--" + p.Name}, title: title, names: []string{p.Name}, nameRank: asTypo, takesNoName: true}
	})
}

// terms returns the words of a text in lower case, without the endings of plurals and participles.
func terms(text string) []string {
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return show.Each(words, func(word string) string {
		if len(word) <= len("dns") {
			return word
		}
		return word[:3] + strings.TrimRight(strings.TrimSuffix(word[3:], "ed"), "esiy")
	})
}

// titleWords joins "set up", and removes a placeholder.
var titleWords = strings.NewReplacer(" up ", "up ", "NAME", "")

// rank is 0 unless every part of a word such as free-ip or nextid fits.
func (e entry) rank(word string) rank {
	parts := terms(word)
	isName := func(name string) bool { return strings.Join(terms(name), "") == strings.Join(parts, "") }
	switch {
	case len(parts) == 0, len(word) == 1:
		return 0
	case slices.ContainsFunc(e.names, isName):
		return e.nameRank
	case e.titleRank == 0, len(parts) > 1 && e.titleRank == inCheck:
		return 0
	}
	title := terms(titleWords.Replace(e.title) + " " + e.names[0])
	text := terms(e.text)
	return slices.Min(show.Each(parts, func(part string) rank {
		begins := func(term string) bool { return len(part) >= 4 && strings.HasPrefix(term, part) }
		isStem := func(term string) bool {
			return len(term) >= 5 && len(part) <= len(term+"ing") && strings.HasPrefix(part, term)
		}
		isFirstHalf := func(term string) bool { return len(term) > 2 && slices.Contains(title, strings.TrimPrefix(part, term)) }
		switch {
		case slices.Contains(title, part), slices.ContainsFunc(title, isFirstHalf):
			return e.titleRank
		case slices.Contains(text, part), slices.ContainsFunc(title, begins), slices.ContainsFunc(slices.Concat(title, text), isStem):
			return e.titleRank * 2 / 3
		case slices.ContainsFunc(text, begins):
			return e.titleRank * 3 / 5
		}
		return 0
	}))
}

// bonus prefers the typed command c and its subject: most where the entry's own words name that.
func (e entry) bonus(c *cobra.Command) rank {
	isAbout := func(text string) bool {
		return slices.ContainsFunc(terms(traitsOf(c).subject), func(term string) bool { return slices.Contains(terms(text), term) })
	}
	switch {
	case e.c == c, e.words != nil && isAbout(e.c.Name()+" "+e.words[0]):
		return onSubject
	case isAbout(e.title):
		return onSubject * 3 / 4
	}
	return 0
}

type hit struct {
	entry
	rank rank
}

// canLookUp is false for more text than anyone types by mistake, which would take long to compare with every entry.
func canLookUp(words ...string) bool {
	const mostWords, longestWord = 16, 200
	return len(words) <= mostWords && !slices.ContainsFunc(words, func(word string) bool { return len(word) > longestWord })
}

// lookUp returns the entries that fit some words nearly as well as the best, which comes first. c is the typed command.
func lookUp(c *cobra.Command, words []string, least rank) (found []entry) {
	if !canLookUp(words...) {
		return nil
	}
	all := entries(c.Root())
	hasSubject := traitsOf(c).subject != ""
	var hits []hit
	if !c.HasParent() && len(words) > 0 {
		hits = mistyped(all, words[0])
	}
	for _, e := range all {
		var sum rank
		for _, word := range words {
			sum += e.rank(word)
		}
		if sum < least {
			continue
		}
		if hasSubject { // `containers --networks` does not ask for the command network
			sum = min(sum, asChoice)
		}
		isFarFetched := hasSubject && sum+e.bonus(c) < inDescription
		if !isFarFetched {
			hits = append(hits, hit{e, sum + e.bonus(c)})
		}
	}
	show.Sort(hits, func(a, b hit) int { return cmp.Compare(b.rank, a.rank) })
	for _, h := range hits {
		hasSameTopic := func(e entry) bool {
			return e.c == h.c && slices.Equal(e.words[:min(len(e.words), 1)], h.words[:min(len(h.words), 1)])
		}
		if h.rank >= hits[0].rank*13/20 && !slices.ContainsFunc(found, hasSameTopic) {
			found = append(found, h.entry)
		}
	}
	return found
}

// mistyped returns the commands and topics that are spelled nearly as a word, unless that means something itself.
func mistyped(all []entry, word string) (hits []hit) {
	if len(word) < 4 || slices.ContainsFunc(all, func(e entry) bool { return e.rank(word) >= inCheck }) {
		return nil
	}
	commands := show.Only(all, func(e entry) bool { return e.nameRank >= asChoice })
	near := show.Near(commandName(word), slices.Concat(show.Each(commands, func(e entry) []string { return e.names })...))
	for _, e := range commands {
		if slices.ContainsFunc(e.names, func(name string) bool { return slices.Contains(near, name) }) {
			hits = append(hits, hit{e, asTypo})
		}
	}
	return hits
}
