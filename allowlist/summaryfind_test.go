package allowlist

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// A term is a test or an action in the expression of find.
type term struct {
	isNegated   bool
	name, value string
	command     argv // of -exec
}

// rulesOf splits the expression of find at each -o, and leaves out its global options.
func rulesOf(c call) (rules [][]term) {
	var rule []term
	for words := c.words[len(c.operands(PathArgument)):]; len(words) > 0; {
		var t term
		if t.isNegated = words[0] == "-not"; t.isNegated {
			words = words[1:]
		}
		t.name, words = words[0], words[1:]
		switch {
		case t.name == "-exec", t.name == "-execdir":
			end := slices.IndexFunc(words, func(word string) bool { return word == ";" || word == "+" })
			t.command, words = slices.Clone(words[:end]), words[end+1:]
			if t.name == "-execdir" {
				t.command = append(t.command[:end-2], foundDirectory)
			} else if t.command[end-1] == "{}" {
				t.command[end-1] = foundPath
			} else if t.command[end-1] == statusBesideNet {
				t.command[end-1] = "/proc/PID/status"
			}
		case c.values(t.name) != nil:
			t.value, words = words[0], words[1:]
		}
		switch t.name {
		case "-o":
			rules, rule = append(rules, rule), nil
		case "-maxdepth", "-xdev", "-regextype", "-ignore_readdir_race":
		default:
			rule = append(rule, t)
		}
	}
	return append(rules, rule)
}

func (s *summariser) find(c call) string {
	text := "**Reads** the names and metadata at or below " + inputs(c)
	if c.has("-maxdepth") {
		text += ", to a depth of " + c.value("-maxdepth")
	}
	if c.has("-xdev") {
		text += ", without entering other filesystems"
	}
	switch {
	case c.has("-exec"):
		text += ". The programs in the rules below also read contents"
	case c.has("-printf"):
		text += ". It reads no file's contents"
	default:
		s.lacks("find without an action")
	}
	text += ".\n\n**Prints** what the first rule that applies to each path says:\n\n"
	for i, rule := range rulesOf(c) {
		text += fmt.Sprintf("%d. %s\n", i+1, s.rule(rule, i == 0))
	}
	return text
}

// rule writes a sentence for each action, which begins with the tests before it.
func (s *summariser) rule(terms []term, isFirst bool) string {
	var sentences, conditions []string
	act := func(action string) {
		opening := "Otherwise, `find` "
		if conditions != nil {
			opening = "If " + strings.Join(conditions, ", and ") + ", `find` "
		} else if sentences != nil {
			opening = "Then `find` "
		} else if isFirst {
			opening = "`find` "
		}
		sentences, conditions = append(sentences, opening+action+"."), nil
	}
	for _, t := range terms {
		switch {
		case t.isNegated:
			conditions = append(conditions, s.condition(t))
		case t.name == "-print":
			act("prints its path")
		case t.name == "-prune":
			act("goes no further there")
		case t.name == "-quit" && sentences != nil:
			act("ends the search if that program succeeded")
		case t.name == "-quit":
			act("ends the search")
		case t.name == "-false", t.name == "-type" && t.value == "p":
			act("continues with the next rule")
		case t.name == "-printf" && t.value == partSucceeded: // the page explains it once
		case t.name == "-printf" && strings.HasPrefix(t.value, `\0`):
			act("prints a heading")
		case t.name == "-printf":
			act("prints " + s.format("find", t.value))
		case t.name == "-exec" && path.Base(t.command[0]) == "printf":
			act("starts `printf`, which prints a heading")
		case t.name == "-exec", t.name == "-execdir":
			c, _ := innermost(t.command) // the whole command has been unwrapped
			reads, prints := s.describe(c)
			act(fmt.Sprintf("starts `%s`, which reads %s. It prints %s", c.program, reads, prints))
		default:
			conditions = append(conditions, s.condition(t))
		}
	}
	if conditions != nil && sentences != nil {
		act("is then done with it, and in any other case continues with the next rule")
	} else if conditions != nil {
		act("passes over it")
	}
	return strings.Join(sentences, " ")
}

func (s *summariser) condition(t term) string {
	is, not := " is ", ""
	if t.isNegated {
		is, not = " is not ", "-not "
	}
	switch t.name {
	case "-regex":
		return "the path" + is + s.meaning(pathMeanings, t.value)
	case "-path", "-name":
		return "the " + t.name[1:] + is + "`" + t.value + "`"
	case "-fstype":
		return "its filesystem" + is + "`" + t.value + "`"
	case "-lname":
		return "its link target" + is + "`" + t.value + "`"
	case "-exec":
		if c, _ := innermost(t.command); t.isNegated && c.has("-F") {
			return "`grep -q` finds none of " + codeList("and", c.values("-e")...) + " in `/proc/mounts`"
		} else if t.isNegated && c.has("--devices") {
			reads, prints := s.describe(c)
			return "`prlimit` or GNU's `grep` fails when `find` starts them, which reads " + reads + " and prints " + prints
		} else if t.isNegated && c.has("-q") && c.has("--include") {
			return "`grep -q` does not find " + s.meaning(filterMeanings, c.operands(PatternArgument)[0]) +
				" in its " + codeList("or", c.values("--include")...)
		} else if t.isNegated && c.has("-q") && !c.has("-r") {
			return "`grep -q` does not find " + s.meaning(filterMeanings, c.operands(PatternArgument)[0]) + " in " + inputs(c)
		}
	}
	return s.meaning(conditionMeanings, not+t.name+" "+t.value)
}

// nestedRules describes a find that another one starts, within one paragraph.
func (s *summariser) nestedRules(c call) string {
	var rules []string
	for i, rule := range rulesOf(c) {
		rules = append(rules, fmt.Sprintf("(%c) %s", 'a'+i, s.rule(rule, i == 0)))
	}
	return strings.TrimSuffix(strings.Join(rules, " "), ".")
}
