package recording

import (
	"encoding/json"
	"regexp"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A Filter rewrites what is saved in a recording.
type Filter interface {
	// Text rewrites a name or an error message.
	Text(s string) string
	// Output rewrites the standard output of the command with the given ID.
	Output(id, stdout string) string
}

// textFilter applies one function to everything.
type textFilter func(string) string

func (f textFilter) Text(s string) string      { return f(s) }
func (f textFilter) Output(_, s string) string { return f(s) }

// MaskSecrets is a Filter that keeps names, and hides only what looks like a secret.
type MaskSecrets struct{}

// Text implements [Filter].
func (MaskSecrets) Text(s string) string { return show.Mask(s) }

// Output implements [Filter].
func (MaskSecrets) Output(id, stdout string) string {
	if encodedOutput[id] != nil || wordOutput[id] != nil || routeCommand.MatchString(id) || dhcpCommand.MatchString(id) || composeCommand.MatchString(id) {
		return stdout
	}
	return maskOutput(id, stdout)
}

// namesWithheldKeys matches the commands whose lines can end in the bare name of a secret.
var namesWithheldKeys = regexp.MustCompile(`^(guest-configs|(lxc|qemu)-config|(guest|option|cluster|service)-settings)$`)

// maskOutput does not take the line after such a name for its value.
func maskOutput(id, stdout string) string {
	if !namesWithheldKeys.MatchString(id) {
		return show.Mask(stdout)
	}
	return strings.Join(show.Each(strings.Split(stdout, "\n"), show.Mask), "\n")
}

// encodedOutput anonymises the commands whose output is not plain text.
var encodedOutput = map[string]func(out []byte, rename func(string) string) []byte{
	"storage-history":     parse.RenameRRDFiles,
	"node-history":        parse.RenameRRDFiles,
	"guest-history":       parse.RenameRRDFiles,
	"guest-history-month": parse.RenameRRDFiles,
	"pbs-certificate":     func(out []byte, _ func(string) string) []byte { return parse.RedactCertificates(out) },
	"certificate-files":   func(out []byte, _ func(string) string) []byte { return parse.RedactCertificates(out) },
}

// A field is a part of a command's output that needs its own treatment.
type field struct {
	pattern *regexp.Regexp // the last group, or else the whole match, is the field
	replace func(a *anonymiser, value string) string
}

func verbatim(_ *anonymiser, value string) string { return value }
func removed(*anonymiser, string) string          { return "removed" }

func roleOfProgram(_ *anonymiser, name string) string { return string(parse.RoleOfProgram(name)) }

var (
	backupNotes = field{regexp.MustCompile(`"notes" ?: ?("(?:[^"\\]|\\.)*")`), (*anonymiser).backupNoteInJSON}
	notesFiles  = field{regexp.MustCompile(`\.notes:(.+)`), (*anonymiser).backupNote}
	statusNames = field{regexp.MustCompile(`Name:\t([^\n]+)`), roleOfProgram}
	fileModes   = field{regexp.MustCompile(`(?m)^(?:\d+:\d+: *\d+ +\d+ )?[-a-z][-rwxsStT]{9}[+.]? `), verbatim}

	fields = map[string]field{
		// Free text.
		"backups":            backupNotes,
		"content":            backupNotes,
		"local-dump-notes":   notesFiles,
		"storage-dump-notes": notesFiles,
		"snapshot-notes":     {regexp.MustCompile(`(?m)^#([^\n\x00]+)`), removed},
		"pools":              {regexp.MustCompile(`pool:[^:\n]*:([^:\n]+)`), removed},
		"sdn":                {regexp.MustCompile(`:[ \t]+alias (.+)`), removed},
		"addresses":          {regexp.MustCompile(`"ifalias": ?"((?:[^"\\]|\\.)+)"`), removed},

		// Serial numbers can hold spaces, or look like words.
		"disk-serials": {regexp.MustCompile(`"(?:serial|wwn)" ?: ?"((?:[^"\\]|\\.)+)"`), (*anonymiser).diskSerial},

		// The name of an application is often that of its guest.
		"node-access":        statusNames,
		"node-access-by-pid": statusNames,

		// File modes, which look like words.
		"node-device-modes": fileModes,
		"lxc-devices":       fileModes,

		// The time of a task, in hexadecimal.
		"guest-processes": {regexp.MustCompile(`[0-9A-F]{8}:qm(?:pause|resume):`), verbatim},

		// Addresses in the kernel's hexadecimal notation.
		"listeners":           {regexp.MustCompile(`:([0-9A-F]{8,32}:[0-9A-F]{4} .*)`), (*anonymiser).kernelAddresses},
		"lxc-routes":          {regexp.MustCompile(`(?:\s[0-9A-F]{8}){2}|:[0-9A-F]{8,32}:0035 .*`), (*anonymiser).kernelAddresses},
		"qemu-routing-tables": {regexp.MustCompile(`(?:\s[0-9A-F]{8}){2}`), (*anonymiser).kernelAddresses},
		"node-network":        {regexp.MustCompile(`(?:\s[0-9A-F]{8}){2}`), (*anonymiser).kernelAddresses},

		"processes":        procFields,
		"processes-by-pid": procFields,
		"sockets":          procFields,
		"host-processes":   procFields,
		"qemu-processes":   procFields,
		"qemu-survey":      procFields,

		"host-container-sockets": procFields,
		"qemu-container-sockets": procFields,
		"qemu-busybox-survey":    procFields,

		// Colon-separated numbers, which can look like an IPv6 or MAC address.
		"state":            {regexp.MustCompile(`(?m)(?::[0-9.eU+-]*){3,}$`), verbatim},
		"lxc-docker-roots": {regexp.MustCompile(`(?m):\d+:\d+$`), verbatim},
		"pbs-usage":        {regexp.MustCompile(`[0-9:]+`), verbatim},

		// Identifiers that a program defines, and that checks depend on.
		"smart":          {regexp.MustCompile(`"name" ?: ?"[\w/-]+"`), verbatim},
		"ceph-health":    {regexp.MustCompile(`"[A-Z][A-Z_]+" ?: ?\{`), verbatim},
		"node-packages":  {regexp.MustCompile(`(?m)^(?:pve|proxmox|qemu)-.*`), verbatim},
		"package-states": {regexp.MustCompile(`(?m)\t[uihrp][ncHUFWti][R ]?$`), verbatim},
		"node-hardware":  {regexp.MustCompile(`PRODUCT=.*`), verbatim},
		"node-proc":      {regexp.MustCompile(`(?s).+`), verbatim},

		"zpool-state":     {regexp.MustCompile(`\[[U_]+\]`), verbatim},
		"qemu-pool-state": {regexp.MustCompile(`\[[U_]+\]`), verbatim},
		"firewall-config": {firewallSyntax, verbatim},
	}

	firewallSyntax = regexp.MustCompile(`\b[\w/]+\((?:ACCEPT|DROP|REJECT)\)|-(?:[ds]port|p|proto) [\w,:-]+`)

	// guestNameIn finds the VMID and name of a guest in .rrd and in configuration files.
	guestNameIn = regexp.MustCompile(`(?m)(?:^pve[^/]*-vm[^/]*|/lxc|/qemu-server)/(\d+)(?::[^:\n]*:|\.conf:(?:host)?name: *)([\w.-]+)`)
	nodeOrJobIn = regexp.MustCompile(`(?:"node(?:name)?": *"|:vzdump: )([\w.-]+)`)
	noteWord    = regexp.MustCompile(`[\pL\pN\pM_.-]+|[^\x00-\x7f]`)
)

type anonymiser struct {
	*renamer
	ids map[string]bool // VMIDs, node names and backup job IDs

	hasDHCP bool
}

// Anonymiser returns a Filter that replaces names, addresses and serial numbers as
// [Renamer] does, and removes free text. Call it once the recording is complete.
func (r *Recording) Anonymiser(key string) Filter {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := &anonymiser{renamer: newRenamer(key), ids: map[string]bool{}}
	for _, answers := range r.answers {
		for key := range answers {
			a.hasDHCP = a.hasDHCP || dhcpCommand.MatchString(key)
		}
		for _, id := range []string{"state", "guest-configs", "cluster-configs"} {
			for _, match := range nodeOrJobIn.FindAllStringSubmatch(string(answers[id].Stdout), -1) {
				a.ids[match[1]] = true
			}
			for _, guest := range guestNameIn.FindAllStringSubmatch(string(answers[id].Stdout), -1) {
				a.ids[guest[1]] = true
				a.guestNames[strings.ToLower(guest[2])] = true
			}
		}
	}
	return a
}

func (a *anonymiser) Text(s string) string { return a.text(show.Mask(s)) }

func (a *anonymiser) Output(id, stdout string) string {
	if anonymise := encodedOutput[id]; anonymise != nil {
		return string(anonymise([]byte(stdout), a.text))
	}
	if anonymise := wordOutput[id]; anonymise != nil {
		return anonymise(a, stdout)
	}
	if strings.Contains(id, "-cloudflared-") {
		return a.tunnels(stdout)
	}
	if routeCommand.MatchString(id) {
		return a.routes(stdout)
	}
	if dhcpCommand.MatchString(id) {
		return a.dhcp(stdout)
	}
	if composeCommand.MatchString(id) {
		return a.compose(stdout)
	}
	f, ok := fields[id]
	if !ok {
		return a.text(maskOutput(id, stdout))
	}
	return claim(stdout, f.pattern, func(value string) string { return f.replace(a, value) }, a.betweenFields)
}

var notInSerial = regexp.MustCompile(`[^\w .-]`)

func (a *anonymiser) diskSerial(serial string) string {
	return a.serial(notInSerial.ReplaceAllString(serial, "_"))
}

// backupNote reduces a note to what shows which guest a backup belongs to: guest
// names, VMIDs, and the shape of a short template such as "{{node}}, {{guestname}}".
// Other words become placeholders of one length, or are dropped from a longer note.
func (a *anonymiser) backupNote(note string) string {
	const maxTemplateWords = 5
	var references []string
	words := 0
	note = noteWord.ReplaceAllStringFunc(note, func(word string) string {
		words++
		if a.ids[word] || a.guestNames[strings.ToLower(word)] {
			references = append(references, a.text(word))
			return a.text(word)
		}
		if strings.Trim(word, "_.-") == "" {
			return word
		}
		return a.randomLetters("note "+strings.ToLower(word), 6)
	})
	if words > maxTemplateWords {
		note = strings.Join(append(references, "(text removed)"), " ")
	}
	return note
}

func (a *anonymiser) backupNoteInJSON(quoted string) string {
	var note string
	if json.Unmarshal([]byte(quoted), &note) != nil {
		return `""`
	}
	encoded, _ := json.Marshal(a.backupNote(note)) // strings always encode
	return string(encoded)
}
