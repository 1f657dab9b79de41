package allowlist

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// A Role says where a form is sent.
type Role string

// Rights says what a form needs on the node.
type Rights string

// An Effect says what a form does there although it asks for no change.
type Effect string

// A Reach says how far a form goes, and how far a profile or a gate lets it go.
type Reach string

// A Trait is a property of some forms, which traits.go lists.
type Trait string

type argv []string

// exits lists a form's good exit statuses. With partial, exit 1 is good only if
// every line of stderr names a missing file or package. With mask, the status
// is a bit mask and every value is good.
type exits struct {
	codes         []int
	partial, mask bool
}

// A Form is one line of the table: one permitted command.
type Form struct {
	ID     string `json:"id"`
	Role   Role   `json:"role"`
	Rights Rights `json:"rights"`
	Effect Effect `json:"effect"`
	Limit  int    `json:"limit_s"`
	Cap    int    `json:"cap_bytes"` // of stdout
	exits  exits
	Argv   argv `json:"argv"`
	// then has the lists of arguments that follow those of an entry, and that several entries share.
	then    []argv
	Reveals string `json:"reveals"`
	Why     string `json:"why"`

	// Since is the allowlist revision that added the command, or 0 for the baseline that
	// every supported gate knows.
	Since int `json:"since,omitempty"`
	// OnPBS permits a command of role PVE on a Proxmox Backup Server too.
	OnPBS bool `json:"on_pbs,omitempty"`
	after look
	// below lists the directories that it enters below the root of a process; see [Command.Reads].
	below argv

	output output
	// variantOf names a command that reveals the same, or more, by another route.
	variantOf string
}

// An output is the kind of text that a command sends from the host.
type output string

var forms = func() []Form {
	all := slices.Concat(topics...)
	for i, f := range all {
		if f.then != nil {
			all[i].Argv = slices.Concat(f.Argv, slices.Concat(f.then...))
		}
	}
	return all
}()

// A Proof says how a form's effect is known.
type Proof struct {
	Words  argv // the first ones of the command: they decide
	Effect Effect
	Source string // program, and where in its source; or version, and how it was seen
	Does   string
}

// String returns the words for people: long patterns and templates are cut.
func (f Form) String() string {
	const most = 60
	words := slices.Clone(f.Argv)
	for i, w := range words {
		if len(w) > most {
			words[i] = w[:most] + "…"
		}
	}
	return strings.Join(words, " ")
}

// Evidence returns what proves the effect of the form: of the program, and of what
// it runs inside a guest. Plain programs, whose manual says that they only print,
// have none.
func (f Form) Evidence() (proofs []Proof) {
	for _, words := range slices.Concat(f.commands(), f.runtimeCalls()) {
		proves := func(p Proof) bool { return p.proves(words) }
		if i := slices.IndexFunc(evidence, proves); i >= 0 && !slices.ContainsFunc(proofs, proves) {
			proofs = append(proofs, evidence[i])
		}
	}
	return proofs
}

// runtimeCalls returns the words from each call of Docker or Podman on, also behind find -exec.
func (f Form) runtimeCalls() (calls []argv) {
	for i, word := range f.Argv {
		if word == "docker" || word == "podman" {
			calls = append(calls, f.Argv[i:])
		}
	}
	return calls
}

// commands splits the words into the program and what it runs inside a guest.
func (f Form) commands() []argv {
	if i := slices.Index(f.Argv, "--") + 1; i > 0 {
		return []argv{f.Argv[:i], f.Argv[i:]}
	}
	return []argv{f.Argv}
}

func (p Proof) proves(words argv) bool {
	if len(words) > 2 && words[0] == "timeout" {
		words = words[2:]
	}
	if len(words) > 2 && words[1] == "--host" { // which daemon is asked does not change the question
		words = slices.Concat(words[:1], words[3:])
	}
	return len(words) >= len(p.Words) && slices.Equal(words[:len(p.Words)], p.Words)
}

// EntersGuest reports whether the form starts a program inside a guest.
func (f Form) EntersGuest() bool { return len(f.commands()) > 1 }

// ReadsLogs reports whether the form returns unfiltered log text. It needs log access as well
// as its access level, and its Cap applies to standard error too, where containers also print.
func (f Form) ReadsLogs() bool { return f.output == logText }

// Is reports whether the form has a trait.
func (f Form) Is(t Trait) bool { return slices.Contains(traits[t], f.ID) }

// Locale returns the variable that sets the form's locale, as NAME=VALUE.
func (f Form) Locale() string {
	if f.Is(MatchesBytes) {
		return byteLocale
	}
	return textLocale
}

// Has reports whether e is or includes one.
func (e Effect) Has(one Effect) bool {
	return slices.Contains(strings.Split(string(e), ", "), string(one))
}

// A look is a precondition: one of the passive commands in ids must have shown something.
type look struct {
	ids   argv
	shows string
}

// After returns the forms of which one must come before this one, for the same
// guest, host or storage, and what it must have shown to run: docker, podman,
// storage, lvm or zfs; or files, when none that the form reads is mounted on demand.
// Without it the question could start, wake or mount what it asks for. There are
// none, and "", for a form that can do nothing of that.
func (f Form) After() (ids []string, shows string) {
	return slices.Clone(f.after.ids), f.after.shows
}

// Reach returns the narrowest of files, node and guests that permits the form.
func (f Form) Reach() Reach {
	switch {
	case f.Effect.Has(Enters), f.Effect.Has(Agent):
		return Guests
	case slices.Contains(filePrograms, f.Argv[0]) && f.Rights != Root:
		return Files
	}
	return Node
}

// Perl reports whether a form starts one of Proxmox's own programs, which costs the
// node 0.5 to 2 s of CPU.
func (f Form) Perl() bool {
	return slices.Contains([]string{"/usr/sbin/pct", "/usr/sbin/qm", "/usr/bin/pvesh"}, f.Argv[0])
}

// Costly reports whether a form starts Perl, or a program inside a guest.
func (f Form) Costly() bool { return f.Perl() || f.EntersGuest() }

// MemoryLimit returns the words that the client, or else the gate, puts before a command that
// reads untrusted files on the host. It is nil if the command needs no limit or has its own.
func (f Form) MemoryLimit() []string {
	switch program := f.Argv[0]; {
	case f.Effect.Has(Activates):
		return slices.Clone(storageMemoryWords)
	case f.Costly(), program == prlimit, slices.Contains(unlimitedSearches, f.ID):
		return nil
	case slices.Contains(streamingPrograms, program) && !slices.Contains(f.Argv, grepPath):
		return nil
	case slices.ContainsFunc(f.Argv[1:], untrustedPath):
		return slices.Clone(fileMemoryWords)
	}
	return nil
}

func untrustedPath(word string) bool {
	holdsWord := func(dir string) bool { return strings.HasPrefix(word+"/", dir+"/") }
	return strings.HasPrefix(word, "/proc/{") || strings.HasPrefix(word, "/") && !slices.ContainsFunc(trustedDirectories, holdsWord)
}

// Within returns a *Refusal when the form goes further than allow. "" sets no limit;
// an unknown word allows nothing.
func (f Form) Within(allow Reach) error {
	switch {
	case allow == "",
		allow == Reports && slices.Contains(reportCommands, f.ID),
		slices.Contains(reaches, allow) && slices.Index(reaches, f.Reach()) <= slices.Index(reaches, allow):
		return nil
	}
	return &Refusal{Class: Narrowed, Form: f.ID, Allow: allow, Rule: fmt.Sprintf("it needs allow = %q, and %q is set", f.Needs(allow), allow)}
}

// Needs returns the level to set in place of one that excludes the form.
func (f Form) Needs(instead Reach) Reach {
	if instead == Reports {
		return Guests // any other would take reports away
	}
	return f.Reach()
}

// Reaches returns the values of the setting allow, the widest last.
func Reaches() []Reach { return []Reach{Files, Node, Reports, Guests} }

// FormsWithin returns the forms that a level permits, in the table's order.
func FormsWithin(allow Reach) []Form {
	return slices.DeleteFunc(Forms(), func(f Form) bool { return f.Within(allow) != nil })
}

// Effects returns each effect's name and what it is.
func Effects() [][2]string { return slices.Clone(effects) }

// Timeout is the form's time limit on the node.
func (f Form) Timeout() time.Duration { return time.Duration(f.Limit) * time.Second }

// Exits describes the good exit statuses: "0", "0 1", "0 1?" where 1 is good
// only if stderr names what is missing, "mask" where the status is a bit mask.
func (f Form) Exits() string {
	if f.exits.mask {
		return "mask"
	}
	s := strings.Trim(fmt.Sprint(f.exits.codes), "[]")
	if f.exits.partial {
		s += "?"
	}
	return s
}

// Good reports whether exit is a good status, given what stderr says. A stderr
// line that names a missing file or package, or a file that this kernel does not
// support, excuses exit 1 of stat, tail and dpkg-query.
func (f Form) Good(exit int, stderr []byte) bool {
	if f.exits.mask { // 1: the disk's kind was not, as behind a USB bridge; 124, 126: timeout and a gate
		return exit == 1 && len(stderr) == 0 || exit >= 0 && exit&1 == 0 && exit != 124 && exit != 126
	}
	if !slices.Contains(f.exits.codes, exit) {
		return false
	}
	if exit != 1 || !f.exits.partial {
		return true
	}
	said := messages.FindAllString(string(stderr), -1)
	return said != nil && !slices.ContainsFunc(said, func(line string) bool { return !absent.MatchString(line) })
}

// Coreutils begin a message with the path they were called by.
var (
	messages = regexp.MustCompile(`(?m)^\s*(/usr/bin/)?(stat|tail|head|find|dpkg-query): .*`)
	absent   = regexp.MustCompile(`(stat|tail|head|find): .*: No such file or directory\s*$|tail: .*: Operation not supported\s*$|dpkg-query: .*no packages found matching`)
)

// ByID returns a copy of the form with an identity, or an empty one.
func ByID(id string) Form {
	for i := range forms {
		if forms[i].ID == id {
			return forms[i].clone()
		}
	}
	return Form{}
}

// Words returns the form's words with values in the place of its slots, each slot once,
// in the order in which they first appear; what is left over repeats the last one. nil
// says that there are too few. It judges none: [Check] does.
func (f Form) Words(values ...string) (words []string) {
	given := map[string]string{}
	for _, w := range f.Argv {
		if isLiteral(w) {
			words = append(words, w)
			continue
		}
		segments, separator := segmentsOf(w)
		for i, segment := range segments {
			s, suffix := slotOf(segment)
			if s == nil {
				continue
			}
			if _, known := given[s.name]; !known {
				if len(values) == 0 {
					return nil
				}
				given[s.name], values = values[0], values[1:]
			}
			segments[i] = given[s.name] + suffix
		}
		words = append(words, strings.Join(segments, separator))
	}
	i := repeatingIndex(f.Argv)
	if i < 0 {
		return append(words, values...)
	}
	pattern, repeating := f.Argv[i], repeatingSlot(f.Argv[i]).name
	for name, value := range given {
		if name != repeating {
			pattern = strings.Replace(pattern, name, value, 1)
		}
	}
	for n, value := range values {
		words = slices.Insert(words, i+1+n, strings.Replace(pattern, repeating, value, 1))
	}
	return words
}

// Forms returns a copy of the table, in its order.
func Forms() []Form {
	out := make([]Form, len(forms))
	for i, f := range forms {
		out[i] = f.clone()
	}
	return out
}

// clone makes a form whose words a caller may change without changing the table.
func (f Form) clone() Form {
	f.Argv = slices.Clone(f.Argv)
	return f
}

// Slots returns each slot's name and its rule in words, in the table's order.
func Slots() [][2]string {
	out := make([][2]string, 0, len(slots))
	for _, s := range slots {
		out = append(out, [2]string{s.name, s.rule})
	}
	return out
}

// SlotsWithin is [Slots] for those that the forms of a level use.
func SlotsWithin(allow Reach) [][2]string {
	var words []string
	for _, f := range FormsWithin(allow) {
		words = append(words, f.Argv...)
	}
	all := strings.Join(words, " ")
	return slices.DeleteFunc(Slots(), func(s [2]string) bool { return !strings.Contains(all, s[0]) })
}

// Hash is the SHA-256 of everything that is enforced, in hex: the forms, the
// slots, the prefixes, the limits of a line and the level reports. Two programs with the same hash
// permit the same commands.
func Hash() string { return hashOnce() }

var hashOnce = sync.OnceValue(hashOfTable)

func hashOfTable() string {
	h := sha256.New()
	for _, prefix := range []argv{guestWords, vmWords, runtimeWords, timeoutWords, sudoWords, fileMemoryWords, storageMemoryWords} {
		fmt.Fprintf(h, "%q ", []string(prefix))
	}
	fmt.Fprintf(h, "%q %q %d %d %d\n", GatePath, ClientOnly, maxWord, maxWords, MaxLine)
	for _, f := range forms {
		fmt.Fprintln(h, f.hash(), f.OnPBS, slices.Contains(reportCommands, f.ID))
	}
	return hex.EncodeToString(h.Sum(nil))
}

// Hashes are the SHA-256 of each form's enforced columns and of the slots it uses, in
// hex, by identity: they tell which forms differ between two tables.
func Hashes() map[string]string {
	out := map[string]string{}
	for _, f := range forms {
		out[f.ID] = f.hash()
	}
	return out
}

func (f Form) hash() string {
	b := fmt.Appendf(nil, "%q %q %q %q %q %d %d %q %q", f.ID, f.Role, f.Rights, f.Effect, f.Reach(), f.Limit, f.Cap, f.Exits(), []string(f.Argv))
	for _, word := range f.Argv {
		segments, _ := segmentsOf(word)
		for _, segment := range segments {
			if s, _ := slotOf(segment); s != nil {
				b = fmt.Appendf(b, "\n%#v", *s)
			}
		}
	}
	if f.ReadsLogs() {
		b = append(b, "\nlogs"...)
	}
	s := sha256.Sum256(b)
	return hex.EncodeToString(s[:])
}
