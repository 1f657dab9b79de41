package allowlist

import (
	"fmt"
	"slices"
	"strings"
)

// A Command is a permitted command. The zero Command is none and is refused by
// transport; only [Check] and [CheckLine] return another one.
type Command struct {
	form  int // index in forms, plus one
	words []string
}

// IsZero reports whether c is the zero Command.
func (c Command) IsZero() bool { return c.form == 0 }

// Form returns a copy of the line of the table that permits c.
func (c Command) Form() Form {
	if c.IsZero() {
		return Form{}
	}
	return forms[c.form-1].clone()
}

// ID returns the form's identity, such as "guest-configs".
func (c Command) ID() string {
	if c.IsZero() {
		return ""
	}
	return forms[c.form-1].ID
}

// Argv returns a copy of the words.
func (c Command) Argv() []string { return slices.Clone(c.words) }

// Node returns the node that c must run on, or "" when any node will do: the
// value of {node}, save in a path under /etc/pve, which every node of a cluster
// shares. Such a command is sent only to that node, and a gate compares the value
// with its own host name.
func (c Command) Node() string {
	own := func(p string) bool { return strings.Contains(p, "{node}") && !strings.HasPrefix(p, "/etc/pve/") }
	if node := c.Values()["node"]; node != nil && slices.ContainsFunc(c.Form().Argv, own) {
		return node[0]
	}
	return ""
}

// Values returns what stands in c's slots, by the slot's name without braces, such
// as vmid: 101.
func (c Command) Values() map[string][]string {
	out := map[string][]string{}
	if c.IsZero() {
		return out
	}
	argv := stretch(forms[c.form-1].Argv, len(c.words))
	for i, w := range c.words {
		if w == argv[i] { // a literal, since no slot admits a brace
			continue
		}
		values, _ := matchWord(argv[i], w)
		for _, v := range values {
			if name := strings.Trim(v.slot.name, "{}"); out[name] == nil || v.slot.most > 1 {
				out[name] = append(out[name], v.text)
			}
		}
	}
	return out
}

// NeedsLogAccess reports whether c returns log text, or was told to search a log.
func (c Command) NeedsLogAccess() bool {
	return c.Form().ReadsLogs() || slices.Contains(c.Values()["logs"], logsRoot)
}

// Reads reports whether a path among c's words is dir, lies below it or holds it; df
// without a path looks at all that is mounted.
func (c Command) Reads(dir string) bool {
	dir = strings.TrimSuffix(dir, "/") + "/"
	below := c.Form().below
	if slices.Contains(c.Values()["packaged"], "0") {
		below = routeTrees
	}
	return slices.ContainsFunc(slices.Concat(c.words, below), func(w string) bool {
		path := strings.TrimSuffix(w, "/") + "/"
		switch w {
		case "df": // it opens no mount point of a type that it was not asked for
			return !slices.Contains(c.words, "--type=ext4")
		case "/":
			return !slices.Contains(c.words, "-xdev")
		}
		return strings.HasPrefix(w, "/") && (strings.HasPrefix(path, dir) || strings.HasPrefix(dir, path))
	})
}

// A Class says why words were refused. The texts are stable.
type Class string

// The classes of refusal.
const (
	Empty     Class = "empty"      // no words
	BadByte   Class = "bad-byte"   // a control byte, a byte outside ASCII, or too long
	NoForm    Class = "no-form"    // the words fit no form
	WrongRole Class = "wrong-role" // the form is for the other role
	BadSlot   Class = "bad-slot"   // the literal words fit, a value does not
	Narrowed  Class = "narrowed"   // the form goes further than the profile or the gate allows
	NoLogs    Class = "no-logs"    // the form reads logs, which the profile or the gate does not allow
)

// A Refusal is the error of Check and CheckLine. It never holds the refused
// words: a value that was refused is written nowhere.
type Refusal struct {
	Class Class
	Form  string // of wrong-role, bad-slot and narrowed
	Slot  string // of bad-slot
	Allow Reach  // of narrowed
	Rule  string // what was wanted, in words
	Len   int    // of the offending word or value, in bytes
	Byte  string // first byte that no word, or no value, may hold, as \xNN, or ""
}

func (r *Refusal) Error() string {
	return "refused (" + string(r.Class) + "): " + r.Reason()
}

// Reason names the command and parameter, if known, and the rule that was violated.
func (r *Refusal) Reason() string {
	switch {
	case r.Slot != "":
		return "command " + r.Form + ", parameter " + r.Slot + ": " + r.Rule
	case r.Form != "":
		return "command " + r.Form + ": " + r.Rule
	}
	return r.Rule
}

func noForm() *Refusal {
	return &Refusal{Class: NoForm, Rule: "not in the allowlist; `pvelens allowlist` lists the permitted commands"}
}

const maxWord = 8 * kib

// Check returns the Command for words sent to a host of the given role, or a
// *Refusal. [Both] stands for a host whose role is not known: a form of either
// role fits it. Check never changes a word.
func Check(role Role, words ...string) (Command, error) {
	if refusal := malformed(words); refusal != nil {
		return Command{}, refusal
	}
	refusal := noForm()
	for i := range forms {
		f := &forms[i]
		if !f.hasLiterals(words, fixedLiterals[i]) {
			continue
		}
		bad, fits := f.match(words)
		if !fits {
			continue
		}
		if !f.SentTo(role) {
			refusal = &Refusal{Class: WrongRole, Form: f.ID, Rule: "it requires host role " + string(f.Role)}
			continue
		}
		if bad == nil {
			return Command{form: i + 1, words: slices.Clone(words)}, nil
		}
		bad.Form = f.ID
		refusal = bad
	}
	return Command{}, refusal
}

// malformed refuses words that no form could match, with a more exact reason.
func malformed(words []string) *Refusal {
	if len(words) == 0 {
		return &Refusal{Class: Empty, Rule: "the command is empty"}
	}
	for _, w := range words {
		if b := firstUnprintable(w); b != "" {
			return &Refusal{Class: BadByte, Rule: "arguments must be printable ASCII", Len: len(w), Byte: b}
		}
		if len(w) > maxWord {
			return &Refusal{Class: BadByte, Rule: fmt.Sprintf("an argument may have at most %d bytes", maxWord), Len: len(w)}
		}
	}
	return nil
}

// SentTo reports whether the form may be sent to a host of the role.
func (f Form) SentTo(role Role) bool {
	switch role {
	case PVE, Docker:
		return f.Role == role || f.Role == Both
	case PBS:
		return f.Role == PBS || f.Role == Both || f.OnPBS
	case VM:
		return f.isGuestExec() || slices.Contains(vmLoginCommands, f.ID)
	}
	return role == Both
}

// fixedLiterals has, for each form, the positions of its literal words before any argument repeats.
var fixedLiterals = func() [][]int {
	all := make([][]int, len(forms))
	for i, f := range forms {
		for at, pattern := range f.Argv {
			if isLiteral(pattern) {
				all[i] = append(all[i], at)
			} else if repeatingSlot(pattern) != nil {
				break
			}
		}
	}
	return all
}()

// hasLiterals is a shortcut that rules out most forms. It permits nothing: match compares every word.
func (f *Form) hasLiterals(words []string, positions []int) bool {
	return len(words) >= len(f.Argv) && !slices.ContainsFunc(positions, func(at int) bool { return words[at] != f.Argv[at] })
}

// match reports whether the literal parts of f fit words; bad is the first value
// that breaks its slot's rule, or nil.
func (f *Form) match(words []string) (bad *Refusal, fits bool) {
	argv := stretch(f.Argv, len(words))
	if argv == nil {
		return nil, false
	}
	first := map[string]string{}
	for i, w := range words {
		values, fits := matchWord(argv[i], w)
		if !fits {
			return nil, false
		}
		for _, v := range values {
			switch before, again := first[v.slot.name]; {
			case bad != nil:
			case !v.slot.holds(v.text):
				bad = &Refusal{Class: BadSlot, Slot: v.slot.name, Rule: v.slot.rule, Len: len(v.text), Byte: firstSyntax(v.text)}
			case again && v.text != before && v.slot.most == 1: // what is looked at first must be what is read
				bad = &Refusal{Class: BadSlot, Slot: v.slot.name, Rule: "must have the same value in every argument", Len: len(v.text)}
			default:
				first[v.slot.name] = v.text
			}
		}
	}
	return bad, true
}

// A value is what stands in a slot's place.
type value struct {
	slot *slot
	text string
}

// matchWord compares a word with its pattern, segment by segment.
// A segment with a slot is the slot, then a literal suffix.
func matchWord(pattern, word string) (values []value, fits bool) {
	if isLiteral(pattern) {
		return nil, word == pattern
	}
	ps, separator := segmentsOf(pattern)
	ws := strings.Split(word, "/")
	switch {
	case separator == "":
		head := min(len(ps[0]), len(word))
		ws = []string{word[:head], word[head:]}
	case len(ps) == 1:
		ws = []string{word} // a slash in a value breaks the slot's rule, not the form
	}
	if len(ps) != len(ws) {
		return nil, false
	}
	for i, p := range ps {
		s, suffix := slotOf(p)
		text, ok := strings.CutSuffix(ws[i], suffix)
		if !ok || s == nil && text != "" {
			return nil, false
		}
		if s != nil {
			values = append(values, value{s, text})
		}
	}
	return values, true
}
