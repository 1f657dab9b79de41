package profiles

import (
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/desktop"
)

// configured collects the settings of ssh_config that apply to a destination; the first
// value of each wins. It also returns the lines that it cannot evaluate exactly as ssh would.
func (r *resolution) configured(d destination) (found settings, unreadable []sshLine) {
	found = settings{}
	active := map[*sshBlock]bool{nil: true}
	ignoreUnknown := ""
	for _, l := range r.files.lines {
		if l.key == "ignoreunknown" && ignoreUnknown == "" {
			ignoreUnknown, _ = l.setting()
		}
		if l.key == "pubkeyacceptedkeytypes" { // its former name
			l.key = "pubkeyacceptedalgorithms"
		}
		readable := true
		switch {
		case l.key == "host" || l.key == "match":
			var applies bool
			applies, readable = r.blockApplies(l, d, found)
			active[l.block] = applies && active[l.block.parent]
		case plain[l.key] == nil:
			ignored := matchesPatterns(l.key, strings.Split(strings.ToLower(ignoreUnknown), ","))
			readable = l.odd == "" && (ignored || slices.Contains(harmless, l.key))
		case active[l.block] && found.accepts(l.key):
			var value string
			value, readable = l.setting()
			found[l.key] = append(found[l.key], value)
		}
		if !readable {
			unreadable = append(unreadable, l)
		}
	}
	return found, unreadable
}

// accepts reports whether another line with this keyword would still have an effect.
func (s settings) accepts(key string) bool {
	switch key {
	case "identityfile", "certificatefile":
		return true
	case "proxycommand":
		return s[key] == nil && isNone(s.one("proxyjump"))
	case "proxyjump":
		return s["proxyjump"] == nil && s["proxycommand"] == nil
	}
	return s[key] == nil
}

func (r *resolution) needsSSH(l sshLine) error {
	hint := "Simplify the line, or set ssh_config in the profile to another file."
	switch {
	case r.env.SSH != "":
		hint += ` Removing resolver = "builtin" from the profile also works.`
	case desktop.Current != desktop.Windows:
		hint += " Installing the OpenSSH client also works."
	}
	return &Error{Code: codeUnsupported, Message: l.at() + ": this " + quoteName(l.key) + " line cannot be read without the ssh program" + l.odd, Hint: hint}
}

// builtin resolves a destination without the ssh program.
func (r *resolution) builtin(d destination) (settings, error) {
	found, unreadable := r.configured(d)
	if len(unreadable) > 0 {
		return nil, r.needsSSH(unreadable[0])
	}
	if r.profile.Transport != "controlmaster" {
		delete(found, "controlpath") // unused, and it often contains %C, which only ssh can expand
	}
	for _, key := range algorithmLists {
		if strings.HasPrefix(found.one(key), "+") {
			delete(found, key) // the defaults have every secure algorithm
		}
	}
	s := settings{
		"resolver": {"builtin"}, "hostname": {d.host}, "user": {r.env.User}, "port": {"22"}, "addressfamily": {"any"}, "serveralivecountmax": {"3"},
		"userknownhostsfile": {"~/.ssh/known_hosts ~/.ssh/known_hosts2"}, "globalknownhostsfile": {systemDir + "/ssh_known_hosts " + systemDir + "/ssh_known_hosts2"},
	}
	for _, name := range []string{"rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk"} {
		s["identityfile"] = append(s["identityfile"], "~/.ssh/id_"+name)
	}
	maps.Copy(s, found)
	if d.user != "" {
		s["user"] = []string{d.user}
	}
	if d.port != 0 {
		s["port"] = []string{strconv.Itoa(d.port)}
	}
	return s, r.finish(d, s)
}

// finish expands what ssh -G prints expanded.
func (r *resolution) finish(d destination, s settings) error {
	refuse := func(key, why string) error {
		return unsupported(r.files.at(key, s.one(key)), why+" (without the ssh program)")
	}
	host, err := expand(s.one("hostname"), map[string]string{"%h": d.host, "%%": "%"}, nil)
	if err != nil {
		return refuse("hostname", err.Error())
	}
	if _, err := netip.ParseAddr(host); err != nil {
		if host = strings.ToLower(host); numeric.MatchString(host) {
			return refuse("hostname", "a non-standard IP address format")
		}
	}
	s["hostname"] = []string{host}
	s["hostkeyalias"] = []string{strings.ToLower(s.one("hostkeyalias"))}
	for _, key := range []string{"userknownhostsfile", "identityagent", "controlpath"} {
		if s[key] != nil && (s.one(key)[0] != '$' || strings.HasPrefix(s.one(key), "${")) {
			value, err := expand(s.one(key), r.tokens(d, s), r.env.Getenv)
			if err != nil {
				return refuse(key, err.Error())
			}
			s[key] = []string{value}
		}
	}
	return nil
}

// numeric is what the system's library would take for an address: 10.1, 0x7f.1.
var numeric = regexp.MustCompile(`(^|\.)(0[xX][0-9a-fA-F]*|[0-9]+)\.?$`)

// plain are the keywords that matter here, with the values that can be read without ssh.
var plain = map[string]*regexp.Regexp{}

// harmless are keywords that change nothing here.
var harmless = strings.Fields(`addkeystoagent batchmode challengeresponseauthentication clearallforwardings compression
	connectionattempts controlmaster controlpersist dynamicforward enablesshkeysign exitonforwardfailure fingerprinthash forwardagent
	forwardx11 forwardx11trusted gatewayports gssapiauthentication gssapidelegatecredentials hashknownhosts hostbasedauthentication
	include ipqos kbdinteractiveauthentication localcommand localforward loglevel numberofpasswordprompts
	passwordauthentication permitlocalcommand remoteforward requesttty sendenv setenv streamlocalbindunlink tcpkeepalive
	updatehostkeys usekeychain visualhostkey escapechar enableescapecommandline forwardx11timeout gssapikeyexchange gssapitrustdns
	logverbose obscurekeystroketiming protocol rekeylimit streamlocalbindmask syslogfacility useroaming warnweakcrypto xauthlocation
	canonicaldomains canonicalizefallbacklocal canonicalizemaxdots channeltimeout forkafterauthentication hostbasedacceptedalgorithms
	hostbasedkeytypes kbdinteractivedevices permitremoteopen securitykeyprovider stdinnull tunnel tunneldevice versionaddendum`)

func init() {
	for _, form := range [][2]string{
		{"ignoreunknown", `\S+`},
		{"hostname user hostkeyalias bindaddress bindinterface preferredauthentications sessiontype", `[\w.:@%,\[\]-]+`},
		{"port serveralivecountmax requiredrsasize", `[1-9]\d{0,4}`},
		{"connecttimeout serveraliveinterval", `(\d{1,5}[smhSMH])*(\d{1,5})?`},
		{"identityfile certificatefile identityagent controlpath revokedhostkeys remotecommand", `.+`},
		{"userknownhostsfile globalknownhostsfile", `[^\s"'\\#=]+([ \t]+[^\s"'\\#=]+)*`},
		{"checkhostip identitiesonly proxyusefdpass pubkeyauthentication canonicalizehostname nohostauthenticationforlocalhost", `(?i:yes|no|true|false)`},
		{"stricthostkeychecking verifyhostkeydns", `(?i:yes|no|true|false|ask|off|accept-new)`},
		{"addressfamily", `(?i:any|inet|inet6)`},
		{"proxyjump", `[\w.:@,/\[\]-]+`},
		{"proxycommand knownhostscommand", `[^"#][^#]*`},
		{"pkcs11provider identityfile2 userknownhostsfile2 globalknownhostsfile2", `none`},
		{strings.Join(algorithmLists, " "), `\+?[a-z0-9][a-z0-9@.,-]*`},
	} {
		for _, key := range strings.Fields(form[0]) {
			plain[key] = regexp.MustCompile(`^(` + form[1] + `)$`)
		}
	}
}

// setting returns the value of a line without its quotes and comment. It is not ok if ssh
// might read the value differently.
func (l sshLine) setting() (value string, ok bool) {
	words, ok := splitWords(l.value)
	value = strings.Join(words, " ")
	if strings.HasSuffix(l.key, "file") {
		value = withSlashes(value)
	}
	switch {
	case strings.HasSuffix(l.key, "command"): // the shell gets the rest of the line
		value = l.value
	case strings.HasSuffix(l.key, "knownhostsfile"):
		ok = ok && len(strings.Fields(value)) == len(words)
	case l.key == "proxyjump":
		ok = ok && len(words) == 1 && strings.HasPrefix(l.value, value) // ssh keeps quotes here
	default:
		ok = ok && len(words) == 1
	}
	return value, ok && value != "" && !l.hasControl() && plain[l.key].MatchString(value)
}

// withSlashes spells a path of Windows with slashes, which its ssh takes too.
func withSlashes(path string) string {
	if desktop.Current != desktop.Windows {
		return path
	}
	return strings.ReplaceAll(path, `\`, "/")
}

func (l sshLine) hasControl() bool { return hasControl(strings.ReplaceAll(l.value, "\t", " ")) }
