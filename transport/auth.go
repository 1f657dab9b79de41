package transport

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"pvelens/tools/desktop"
)

// maxOffers keeps below the number of attempts after which x/crypto gives up. An sshd ends the
// login much earlier.
const maxOffers = 60

// inAgentMark follows the file of a key that the agent holds.
const inAgentMark = " (agent)"

// An offer is a key that is shown to the server, and where it came from.
type offer struct {
	ssh.Signer
	source string
}

// A credentials is what one login can offer, and what it learned from the
// server. Only its atomic fields may be read before the login has ended.
type credentials struct {
	node  *node
	home  string
	ctx   context.Context
	limit *loginLimit
	agent []offer // the keys that the user's ssh-agent holds

	offers  []offer                // the keys that the server was shown
	left    []offer                // and those that it was not
	refused bool                   // the agent did not sign with a key that the server accepts
	notes   []string               // why a key was not offered
	missing []string               // key files that are not there
	context *ssh.ClientAuthContext // what the server admits, once the login began
	asking  atomic.Bool            // the agent was asked and has not answered
	greeted atomic.Value           // what the server said first
	closing atomic.Bool            // the server announced its shutdown
	browser atomic.Bool            // Tailscale SSH asked for a login in a browser
}

// ErrShuttingDown is the cause of an Error when a host refuses the login during its shutdown. Its
// text is the start of systemd's notice, which sshd sends as a banner.
var ErrShuttingDown = errors.New("system is going down")

// nextKey offers one key after another while the server admits public keys. Each is a method of
// its own, since x/crypto would give up the rest after one that the agent does not sign with.
func (c *credentials) nextKey(ctx *ssh.ClientAuthContext) (ssh.AuthMethod, error) {
	c.context = ctx
	if !slices.Contains(ctx.AllowedMethods, "publickey") {
		return nil, nil
	}
	if len(c.offers) == 0 {
		c.left = c.collect()
	}
	if len(c.left) == 0 || len(c.offers) == maxOffers {
		return nil, nil
	}
	next := c.left[0]
	c.offers, c.left = append(c.offers, next), c.left[1:]
	return ssh.PublicKeys(next.Signer), nil
}

// collect returns all usable keys, each once. The profile's own key comes first. The others are in ssh's order, so
// that they get as far within the server's limit of attempts: those of CertificateFile, the configured keys that the
// agent holds, the agent's other keys, and the other files. inOrder makes one exception.
func (c *credentials) collect() []offer {
	t, seen := c.node.target, map[string]bool{}
	if c.node.signers != nil {
		signer, err := ssh.ParsePrivateKey(c.node.signers)
		if err != nil {
			c.note("the given key cannot be used")
			return nil
		}
		return c.usable([]offer{{signer, "given key"}}, seen)
	}
	c.agent = c.askAgent()
	keys := make([]offer, len(t.IdentityFiles))
	for i, path := range t.IdentityFiles {
		keys[i] = c.identity(path)
	}
	isAbsent := func(o offer) bool { return o.Signer == nil }
	all := slices.DeleteFunc(slices.Concat(keys, c.agent), isAbsent)
	var own, namedCerts, configured []offer
	for _, path := range t.CertificateFiles {
		namedCerts = append(namedCerts, c.certificate(path, all, true)...)
	}
	for i, path := range t.IdentityFiles {
		certs := slices.Concat(c.certificate(path, all, false), c.certificate(path+"-cert.pub", all, false))
		if i == 0 && t.HasProfileKey {
			own = append(certs, keys[i])
		} else {
			configured = slices.Concat(configured, keys[i:i+1], certs)
		}
	}
	own, configured = slices.DeleteFunc(own, isAbsent), slices.DeleteFunc(configured, isAbsent)
	var held, others []offer
	for _, key := range c.agent {
		if i := slices.IndexFunc(configured, func(o offer) bool { return equalKeys(o.PublicKey(), key.PublicKey()) }); i >= 0 {
			held = append(held, configured[i])
		} else if !t.IdentitiesOnly {
			others = append(others, key)
		}
	}
	return inOrder(c.usable(slices.Concat(own, namedCerts, held), seen), c.usable(others, seen), c.usable(configured, seen))
}

// usable drops keys that were seen before or that the configuration does not admit, and
// restricts RSA to SHA-2.
func (c *credentials) usable(all []offer, seen map[string]bool) []offer {
	var out []offer
	for _, o := range all {
		id := string(o.PublicKey().Marshal())
		if seen[id] {
			continue
		}
		seen[id] = true
		if bits := rsaBits(o.PublicKey()); bits > 0 && bits < c.node.target.RequiredRSASize {
			c.note("key %s is smaller than RequiredRSASize", o.source)
			continue
		}
		signer, ok := restrict(o.Signer, c.node.target.PubkeyAcceptedAlgorithms)
		if !ok {
			c.note("key %s is not among PubkeyAcceptedAlgorithms", o.source)
			continue
		}
		out = append(out, offer{signer, o.source})
	}
	return out
}

// restrict returns s limited to the accepted algorithms; nil accepts all but DSA, as ssh
// does. RSA with SHA-1 is never among them.
func restrict(s ssh.Signer, accepted []string) (ssh.Signer, bool) {
	accepts := func(algo string) bool {
		return accepted == nil && !strings.HasPrefix(algo, "ssh-dss") || slices.Contains(accepted, algo)
	}
	kind, isRSA := strings.CutPrefix(s.PublicKey().Type(), ssh.KeyAlgoRSA) // "", or what a certificate's name ends with
	if !isRSA {
		return s, accepts(s.PublicKey().Type())
	}
	algos := slices.DeleteFunc([]string{ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256}, func(a string) bool { return !accepts(a + kind) })
	as, ok := s.(ssh.AlgorithmSigner)
	if !ok || len(algos) == 0 {
		return nil, false
	}
	limited, err := ssh.NewSignerWithAlgorithms(as, algos)
	return limited, err == nil
}

func (c *credentials) banner(text string) error {
	if strings.HasPrefix(strings.ToLower(text), ErrShuttingDown.Error()) {
		c.closing.Store(true)
	}
	if strings.Contains(text, "Tailscale SSH requires an additional check") {
		c.browser.Store(true)
	}
	if strings.TrimSpace(text) != "" {
		c.greeted.CompareAndSwap(nil, "; server message: "+said(string(text)))
	}
	return nil
}

// words end a message with what the server said first.
func (c *credentials) words() string {
	text, _ := c.greeted.Load().(string)
	return text
}

func (c *credentials) note(format string, args ...any) {
	c.notes = append(c.notes, fmt.Sprintf(format, args...))
}

// failure explains a login that the server did not accept.
func (c *credentials) failure(err error) *Error {
	if c.closing.Load() {
		return &Error{
			Code: Unreachable, Message: "only root may log in, because the " + ErrShuttingDown.Error(), Err: ErrShuttingDown,
			Hint: "wait for the host to come back",
		}
	}
	ctx := c.context
	e := &Error{Code: AuthFailed}
	account := c.node.target.User + "@" + c.node.target.HostName
	others := slices.DeleteFunc(slices.Clone(ctx.AllowedMethods), func(m string) bool { return m == "none" })
	isOverLimit := strings.Contains(strings.ToLower(err.Error()), "too many authentication failures")
	switch {
	case c.refused:
		e.Message = "the ssh-agent did not sign for " + account
		e.Hint = "unlock the agent, and confirm its prompt or touch the key; a key that was added with ssh-add -h must be added without it"
	case (isOverLimit || len(c.offers) == maxOffers) && len(c.left) > 0:
		e.Message = fmt.Sprintf("%s refused %s (%s): too many authentication failures; %s not offered",
			account, plural(len(c.offers), "key"), c.offered(), plural(len(c.left), "more key"))
		e.Hint = "select the right key with IdentityFile and IdentitiesOnly yes in ssh_config; " +
			"if only the agent has it, save its line of `ssh-add -L` as that file"
	case slices.Contains(ctx.PartialSuccessMethods, "publickey"):
		e.Message = fmt.Sprintf("key accepted, server also requires %s (2FA)", strings.Join(others, " or "))
		e.Hint = "exempt this key on the host (Match User with AuthenticationMethods publickey), or set transport = \"controlmaster\" and log in once with ssh -M"
	case len(others) == 0 && len(c.offers) == 0:
		e.Message = account + " offers no authentication method"
		e.Hint = "check AuthenticationMethods and PubkeyAuthentication in sshd_config, and sshd's log on the host"
	case !slices.Contains(ctx.AllowedMethods, "publickey") && !slices.Contains(ctx.TriedMethods, "publickey"):
		e.Message = fmt.Sprintf("%s allows only %s, and pvelens uses keys only", account, listed(others))
		e.Hint = "set PubkeyAuthentication yes in sshd_config for this user, or transport = \"controlmaster\" and log in once with ssh -M"
	case len(c.offers) == 0:
		e.Message = "no key to offer to " + account + "; server allows: " + listed(others)
		e.Hint = "load a key with ssh-add, or name one with IdentityFile in ssh_config"
		if t := c.node.target; t.IdentitiesOnly && len(t.IdentityFiles) == 0 {
			e.Message += "; ssh_config turns keys off for this host"
			e.Hint = "name a key with identity_file in the profile, or with `pvelens init -i FILE`"
		}
		if len(c.missing) > 0 {
			e.Message += "; no such file: " + strings.Join(c.missing, ", ")
		}
	case strings.Contains(err.Error(), "no common public key signature algorithm"):
		e.Message = account + " does not support SHA-2 signatures for the RSA keys offered"
		e.Hint = "use an ed25519 key; pvelens never signs with SHA-1"
	case isOverLimit, strings.Contains(err.Error(), "unable to authenticate"):
		e.Message = fmt.Sprintf("%s refused %s (%s); server allows: %s", account, plural(len(c.offers), "key"), c.offered(), listed(others))
		e.Hint = "add one of these keys to ~" + c.node.target.User + "/.ssh/authorized_keys on the host, or correct ssh_user, User or IdentityFile; " +
			"sshd may also forbid this user (PermitRootLogin, AllowUsers)"
		if c.node.target.User == "pvelens" { // the gate's user, whose keys are not in its home directory
			e.Hint = "set identity_file in the profile to a key that was given to the gate's installer; " +
				"those are listed in /etc/ssh/pvelens_authorized_keys on the host"
		}
		if c.node.target.User == "root" && !c.node.isVM {
			e.Hint = authoriseRootAdvice() + ", or check PermitRootLogin and AllowUsers. If this login used to work, " +
				"run systemctl status pve-cluster on the console: root's authorized_keys is stored in /etc/pve"
		}
		if t := c.node.target; t.HasProfileKey && slices.Contains(c.missing, tilde(t.IdentityFiles[0], c.home)) {
			e.Message += "; identity_file names no file: " + t.IdentityFiles[0]
			e.Hint = "correct identity_file in the profile"
		}
	default:
		e.Code, e.Message, e.Hint = Unreachable, "the server dropped the connection during the login", "check sshd's log on the host: "+said(err.Error())
	}
	if len(c.notes) > 0 {
		e.Message += "; " + strings.Join(c.notes, "; ")
	}
	e.Message += c.words()
	return e
}

func (c *credentials) offered() string {
	var out []string
	for _, o := range c.offers {
		out = append(out, o.source+" "+ssh.FingerprintSHA256(o.PublicKey()))
	}
	return strings.Join(out, ", ")
}

func listed(methods []string) string {
	if len(methods) == 0 {
		return "nothing"
	}
	return strings.Trim(said(strings.Join(methods, ", ")), `"`)
}

// awaitAgent runs a request to the agent, which may have to ask a person first.
func (c *credentials) awaitAgent(request func()) {
	c.limit.extend()
	c.asking.Store(true)
	request()
	if c.ctx.Err() == nil { // or else the dial is over, and what was asked stays on record
		c.asking.Store(false)
		c.limit.restart()
	}
}

// askAgent lists the keys of the user's ssh-agent; none when there is no agent. One that
// cannot be asked is a note, not an error: key files may do.
func (c *credentials) askAgent() (keys []offer) {
	path := cmp.Or(c.node.target.IdentityAgent, c.node.pool.opt.Getenv("SSH_AUTH_SOCK"), usualAgent)
	if path == "" || path == "none" {
		return nil
	}
	conn, err := c.node.pool.dialAgent(path)
	if path == usualAgent && os.IsNotExist(err) {
		return nil
	}
	if err != nil {
		c.note("the agent at %s is unreachable: %s", tilde(path, c.home), reasonOf(err))
		return nil
	}
	context.AfterFunc(c.ctx, func() { conn.Close() }) // with the dial
	var signers []ssh.Signer
	c.awaitAgent(func() { signers, err = agent.NewClient(conn).Signers() })
	if err != nil {
		c.note("the agent at %s does not list its keys", tilde(path, c.home))
	}
	for _, s := range signers {
		if as, ok := s.(ssh.AlgorithmSigner); ok {
			keys = append(keys, offer{&agentSigner{as, c}, "agent"})
		}
	}
	return keys
}

// An agentSigner gives the dial more time while the agent may wait for a touch.
type agentSigner struct {
	ssh.AlgorithmSigner
	who *credentials
}

func (s *agentSigner) SignWithAlgorithm(rand io.Reader, data []byte, algorithm string) (sig *ssh.Signature, err error) {
	s.who.awaitAgent(func() { sig, err = s.AlgorithmSigner.SignWithAlgorithm(rand, data, algorithm) })
	s.who.refused = s.who.refused || err != nil
	return sig, err
}

// identity returns the key that an IdentityFile stands for, the agent's where that has
// it: of a public key, or an encrypted private one, only the agent has the rest. A file
// that does not exist is no fault: defaults are listed.
func (c *credentials) identity(path string) offer {
	shown, why := tilde(path, c.home), ""
	b, err := os.ReadFile(path)
	pub, isPublic := parsePublicKey(b)
	if !isPublic {
		pub, _ = publicKeyFile(path + ".pub")
	}
	var signer ssh.Signer
	switch mode, open := openToOthers(path); {
	case os.IsNotExist(err) && pub == nil:
		c.missing = append(c.missing, shown)
		return offer{}
	case err != nil:
		why = "cannot be read, and is not in the agent"
	case isPublic:
		why = "is a public key that is not in the agent"
	case open:
		why = fmt.Sprintf("is ignored: its mode %#o lets others read it; run: %s", mode, desktop.Current.Line("chmod", "600", shown))
	default:
		signer, err = ssh.ParsePrivateKey(b)
	}
	locked := (*ssh.PassphraseMissingError)(nil)
	switch {
	case signer != nil:
		pub = signer.PublicKey()
	case errors.As(err, &locked):
		pub = cmp.Or(locked.PublicKey, pub)
		why = "is passphrase-protected and not in the agent; " + unlockAdvice(shown)
	case why == "":
		why = "cannot be used: unknown private key format; a security key needs ssh-agent: " + desktop.Current.Line("ssh-add", shown)
	}
	i := slices.IndexFunc(c.agent, func(o offer) bool { return pub != nil && equalKeys(o.PublicKey(), pub) })
	if i >= 0 {
		return offer{c.agent[i].Signer, shown + inAgentMark}
	}
	if signer == nil {
		c.note("key %s %s", shown, why)
	}
	return offer{signer, shown}
}

// certificate returns the certificate in a file with its key among keys, if it can be
// used. One that was not named need not be there.
func (c *credentials) certificate(path string, keys []offer, named bool) []offer {
	shown := tilde(path, c.home)
	pub, _ := publicKeyFile(path)
	cert, ok := pub.(*ssh.Certificate)
	if !ok {
		if named {
			c.note("certificate %s cannot be read", shown)
		}
		return nil
	}
	i := slices.IndexFunc(keys, func(o offer) bool { return equalKeys(o.PublicKey(), cert.Key) || equalKeys(o.PublicKey(), cert) })
	if i < 0 {
		c.note("certificate %s has no matching private key file", shown)
		return nil
	}
	judge := ssh.CertChecker{Clock: c.node.pool.opt.Now, SupportedCriticalOptions: slices.Collect(maps.Keys(cert.CriticalOptions))}
	if err := judge.CheckCert(c.node.target.User, cert); err != nil { // which the server would only call a failure
		c.note("certificate %s: %s; issue a new one", shown, said(strings.TrimPrefix(err.Error(), "ssh: ")))
	}
	if uint64(c.node.pool.opt.Now().Unix()) >= cert.ValidBefore {
		return nil // it would take the place of a key that may do
	}
	if equalKeys(keys[i].PublicKey(), cert) { // the agent holds the certificate itself
		return []offer{{keys[i].Signer, shown + inAgentMark}}
	}
	signer, err := ssh.NewCertSigner(cert, keys[i].Signer)
	if err != nil {
		return nil
	}
	return []offer{{signer, shown}}
}

func publicKeyFile(path string) (ssh.PublicKey, bool) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, false
	}
	return parsePublicKey(b)
}

func parsePublicKey(b []byte) (ssh.PublicKey, bool) {
	if bytes.HasPrefix(bytes.TrimSpace(b), []byte("-----BEGIN")) {
		return nil, false
	}
	pub, _, _, _, err := ssh.ParseAuthorizedKey(b)
	return pub, err == nil
}

// openToOthers is the mode of a key file of this user that others can read; OpenSSH judges no one else's.
func openToOthers(path string) (os.FileMode, bool) {
	fi, err := os.Stat(path)
	if err != nil {
		return 0, false
	}
	others, mine := othersMay(fi)
	return fi.Mode().Perm(), mine && others != 0
}
