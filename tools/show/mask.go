package show

import (
	"regexp"
	"strings"
)

// hints are what stands in every text that holds a secret: most have none, and are
// not searched further.
var hints = strings.Fields(`// pass pwd pw psk sig secret token key kennwort community bearer basic credential cookie -u
	eyj ghp_ gho_ ghs_ ghu_ ghr_ _pat_ glpat- xox akia aiza sk- sk_ hvs. hvb. hf_ npm_ sg.`)

// hintsByFirstByte lets one pass over a text look for all hints.
var hintsByFirstByte = func() (index [256][]string) {
	for _, hint := range hints {
		index[hint[0]] = append(index[hint[0]], hint)
	}
	return index
}()

func hinted(s string) bool {
	s = strings.ReplaceAll(strings.ToLower(s), "disk", "") // vm-101-disk-0 has no sk-
	for i := range len(s) {
		for _, hint := range hintsByFirstByte[s[i]] {
			if strings.HasPrefix(s[i:], hint) {
				return true
			}
		}
	}
	return false
}

// secrets are the shapes of secrets, each with what may stay of it.
var secrets = []struct {
	shape *regexp.Regexp
	stays string
}{
	// -----BEGIN … PRIVATE KEY-----, to its end or the text's
	{regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)`), masked},
	// Authorization: Bearer …, Basic …; PVEAPIToken=user@realm!id=uuid
	{regexp.MustCompile(`(?i)\b(bearer|basic|digest|apikey) +[A-Za-z0-9+/=._~-]{8,}`), "${1} " + masked},
	{regexp.MustCompile(`(?i)\b(PVEAPIToken|PBSAPIToken)[=: ]+[^\s,;"']+`), "${1}=" + masked},
	// password=…, "api_key": "…", --token …, DB_PASSWORD=…
	{regexp.MustCompile(`(?i)((?:password|passwd|passphrase|passwort|\bpass|\bpwd|secret|token|api[_-]?key|access[_-]?key|auth[_-]?key|account[_-]?key|encryption[_-]?key|private[_-]?key|license[_-]?key|credentials?|cookie|_pass|_pwd)(?:2|_in)?["']?(?:\s*=\s*|\s*:\s*["']|:|\s+["']))(?:"[^"]*"?|'[^']*'?|[^\s,;&"']+)`), "${1}" + masked},
	// …Key = …, &sig=…, psk=…: these words are common, and mean a secret only before =
	{regexp.MustCompile(`(?i)((?:key|\bsig|signature|psk|\bpw|community)\s*=\s*)(?:"[^"]*"?|'[^']*'?|[^\s,;&"']+)`), "${1}" + masked},
	{regexp.MustCompile(`(?i)((?:password|passwd|passwort|kennwort|_pass|\bpwd?|psk|secret|token|cookie|api[_-]?key):\s+)[^\s"']*[0-9][^\s"']*`), "${1}" + masked},
	// curl -u user:password, smbclient -U user%password, sshpass -p password
	{regexp.MustCompile(`((?:^|\s)-[uU] *[^\s:%]+[:%]|sshpass +-p *)[^\s"']+`), "${1}" + masked},
	// webhooks and repositories with a token in the path
	{regexp.MustCompile(`(?i)(://(?:hooks\.slack\.com/services|discord(?:app)?\.com/api/webhooks|api\.telegram\.org/bot|hc-ping\.com|[^/\s]*/(?:webhook|hooks?|token|key|dl|basic)s?)/?)[^\s"'<>]{8,}`), "${1}" + masked},
	{ownKeys, masked},
}

// ownKeys say themselves what they are. Every other shape needs one of the separators.
var ownKeys = regexp.MustCompile(`\b(?:gh[opsur]_[A-Za-z0-9]{16,}|github_pat_\w{16,}|glpat-[\w-]{16,}|xox[abprs]-[\w-]{10,}|AKIA[A-Z0-9]{12,}|sk-[\w-]{16,}|sk_(?:live|test)_\w{10,}|tskey-[\w-]{10,}|dckr_pat_[\w-]{10,}|hv[sb]\.[\w-]{16,}|(?:hf|npm)_\w{16,}|AIza[\w-]{16,}|AGE-SECRET-KEY-\w{10,}|SG\.[\w-]{8,}\.[\w-]{8,}|eyJ[\w-]{8,}\.[\w-]{8,}(?:\.[\w-]*)?)`)

const separators = "=:/% \t\n\f\r"

const masked = "[hidden]"

// logins are scheme://user:password@host, scheme://token@host, //user:password@host.
var logins = regexp.MustCompile(`(?:\bssh:)?//[^/\s"'<>]*@`)

// login keeps ssh://user@host whole: it is a node's destination, which people paste.
func login(s string) string {
	start := strings.Index(s, "//") + 2
	if start > 2 && !strings.Contains(s[start:], ":") {
		return s
	}
	return s[:start] + masked + "@"
}

var (
	// slashedLogins are //user:password@host with a slash in the password.
	slashedLogins = regexp.MustCompile(`//[^/:\[\s\x00"'<>]*:[^/\s\x00"'<>]*/[^\s\x00"'<>]*@`)
	// portAndPath is the look-alike //host:8006/users/root@pam.
	portAndPath = regexp.MustCompile(`^//(?:[^/]*@)?[\w.-]+:\d{2,5}/`)
)

func slashedLogin(s string) string {
	if portAndPath.MatchString(s) {
		return s
	}
	return "//" + masked + "@"
}

// Mask hides what has the shape of a secret. Forms leave secrets on the node
// where a pattern can; this is for what stands inside other text: an address with
// a password, a command line in a task's error.
//
// Where colours or invisible characters disguise a secret, they are removed too.
func Mask(s string) string {
	if plain(s) {
		return mask(s)
	}
	if text := visible(s); text != s {
		if safe := mask(text); safe != text {
			return safe
		}
	}
	return mask(s)
}

// visible is strip for a command's output, whose tabs, NULs and line feeds separate its fields.
func visible(s string) string {
	var out strings.Builder
	for {
		end := strings.IndexAny(s, "\t\x00")
		if end < 0 {
			return out.String() + strip(s, '\n')
		}
		out.WriteString(strip(s[:end], '\n'))
		out.WriteByte(s[end])
		s = s[end+1:]
	}
}

func mask(s string) string {
	if !hinted(s) {
		return s
	}
	if !strings.ContainsAny(s, separators) { // as in the tag community-script
		return ownKeys.ReplaceAllString(s, masked)
	}
	s = slashedLogins.ReplaceAllStringFunc(s, slashedLogin)
	s = logins.ReplaceAllStringFunc(s, login)
	for _, x := range secrets {
		s = x.shape.ReplaceAllString(s, x.stays)
	}
	return secretOptions.ReplaceAllStringFunc(s, secretOption)
}

var (
	// secretOptions are --password VALUE, --db-password VALUE and the like.
	secretOptions = regexp.MustCompile(`(?i)([\w.+-]*-(?:password|passwd|pass|secret|token|api-?key|auth-?key))[ =]+[^\s]+`)
	// nameInProse is their look-alike: a name such as base-passwd before a verb, its place or a version.
	nameInProse = regexp.MustCompile(`^\w[\w.+-]* (?:was|went|is|has|in|on|(?:\d+:)?\d+(?:\.\d+)+(?:(?:[+~-]|build|ubuntu)[a-z\d.+~-]*)?)$`)
)

func secretOption(s string) string {
	if nameInProse.MatchString(s) {
		return s
	}
	return secretOptions.ReplaceAllString(s, "${1} "+masked)
}

// Altered reports whether [Clean] has shortened or masked the text, or would change it.
func Altered(text string) bool {
	return strings.Contains(text, masked) || strings.Contains(text, "…") || Clean(text) != text
}
