package transport

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rsa"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"pvelens/profiles"
	"pvelens/tools/desktop"
)

// authority reports whether key signs this host's certificates.
func (k *hostKeys) authority(key ssh.PublicKey) bool {
	return slices.ContainsFunc(k.keys, func(l knownKey) bool { return l.marker == "cert-authority" && equalKeys(l.key, key) })
}

// ofKind returns this host's plain keys of one type. Those without the port count only while
// there is none with it: they may be those of another sshd.
func (k *hostKeys) ofKind(keyType string) []knownKey {
	hasExact := slices.ContainsFunc(k.keys[:k.exact], func(l knownKey) bool { return l.marker == "" })
	var out []knownKey
	for _, l := range k.keys {
		if l.marker == "" && l.key.Type() == keyType && !(l.portless && hasExact) {
			out = append(out, l)
		}
	}
	return out
}

// check is the host key callback: nil, or an *Error with code HOST_KEY. A
// certificate that does not count leaves its key to be judged as a plain one.
func (k *hostKeys) check(_ string, _ net.Addr, key ssh.PublicKey) error {
	if err := k.checkRevoked(key); err != nil {
		return err
	}
	plain, invalid := key, error(nil)
	cert, certified := key.(*ssh.Certificate)
	if certified {
		plain = cert.Key
	}
	k.shown = ssh.FingerprintSHA256(plain)
	if bits := rsaBits(plain); bits > 0 && bits < k.leastRSABits {
		return &Error{
			Code: HostKey, Message: fmt.Sprintf("host key %s has %d bits, and RequiredRSASize is %d", shownKey(plain), bits, k.leastRSABits),
			Hint: "give the host a larger key or one of another kind, and add that to known_hosts",
		}
	}
	if certified && k.authority(cert.SignatureKey) {
		if invalid = k.checkCert(cert); invalid == nil {
			return nil
		}
	}
	same := k.ofKind(plain.Type())
	switch {
	case slices.ContainsFunc(same, func(l knownKey) bool { return equalKeys(l.key, plain) }):
		return k.checkAddress(plain)
	case invalid != nil:
		return invalid
	case len(same) > 0 && !same[0].portless:
		return k.changed(same[0], plain)
	case k.ofVM != "" && !k.hasPlainKey():
		return k.checkKeyOfVM(plain)
	}
	return k.unknown(plain)
}

func (k *hostKeys) checkKeyOfVM(key ssh.PublicKey) error {
	if ssh.FingerprintSHA256(key) == k.ofVM {
		return k.checkAddress(key)
	}
	return &Error{
		Code: HostKey, Message: fmt.Sprintf("HOST KEY CHANGED: the VM's host_key is %s, got %s; not connecting", k.ofVM, shownKey(key)),
		Hint: fmt.Sprintf("another machine may have its address; if `%s` on the VM's console shows the new fingerprint, make that its host_key", showCommand(key)),
	}
}

// rsaBits returns the size of an RSA key, and 0 for another kind.
func rsaBits(key ssh.PublicKey) int {
	parsed, _ := ssh.ParsePublicKey(key.Marshal()) // since an agent lists its keys unparsed
	if cert, ok := parsed.(*ssh.Certificate); ok {
		parsed = cert.Key
	}
	if public, ok := parsed.(ssh.CryptoPublicKey); ok {
		if r, ok := public.CryptoPublicKey().(*rsa.PublicKey); ok {
			return r.N.BitLen()
		}
	}
	return 0
}

// checkAddress applies CheckHostIP: an address that is listed must be listed with this key.
func (k *hostKeys) checkAddress(key ssh.PublicKey) error {
	if k.ofAddress == nil {
		return nil
	}
	listed := slices.DeleteFunc(slices.Clone(k.ofAddress.keys), func(l knownKey) bool { return l.marker != "" })
	if len(listed) == 0 || slices.ContainsFunc(listed, func(l knownKey) bool { return equalKeys(l.key, key) }) {
		return nil
	}
	return k.ofAddress.changed(listed[0], key)
}

// checkCert checks what a trusted authority signed: algorithm, type, principal, time.
func (k *hostKeys) checkCert(cert *ssh.Certificate) error {
	signedWith := cert.Signature.Format
	isWeak := signedWith == ssh.KeyAlgoRSA || signedWith == "ssh-dss"
	if k.caAlgorithms == nil && isWeak || k.caAlgorithms != nil && !slices.Contains(k.caAlgorithms, signedWith) {
		return &Error{
			Code: HostKey, Message: fmt.Sprintf("host certificate %s is signed with %s, which is not among CASignatureAlgorithms", said(cert.KeyId), said(signedWith)),
			Hint: "issue a new host certificate with another algorithm, or add this one to CASignatureAlgorithms in ssh_config",
		}
	}
	err := new(ssh.CertChecker).CheckCert(k.names[len(k.names)-1], cert)
	if err == nil && cert.CertType != ssh.HostCert {
		err = errors.New("it is a user certificate")
	}
	if err == nil {
		return nil
	}
	return &Error{
		Code: HostKey, Message: fmt.Sprintf("host certificate %s is not valid for %s: %s", said(cert.KeyId), k.names[0], said(err.Error())),
		Hint: "issue a new host certificate with this name as principal, or correct HostKeyAlias",
	}
}

func (k *hostKeys) checkRevoked(key ssh.PublicKey) error {
	parts := []ssh.PublicKey{key}
	if cert, ok := key.(*ssh.Certificate); ok {
		parts = append(parts, cert.Key, cert.SignatureKey)
	}
	for _, l := range k.revoked {
		for _, part := range parts {
			if equalKeys(l.key, part) {
				return &Error{
					Code: HostKey, Message: fmt.Sprintf("HOST KEY REVOKED: %s is marked as revoked (%s); not connecting", shownKey(part), l.where()),
					Hint: "do not trust this key; generate a new host key on the host",
				}
			}
		}
	}
	return nil
}

func (k *hostKeys) changed(old knownKey, got ssh.PublicKey) error {
	return &Error{
		Code: HostKey, Message: fmt.Sprintf("HOST KEY CHANGED: known %s (%s), got %s; not connecting", shownKey(old.key), old.where(), ssh.FingerprintSHA256(got)),
		Hint: fmt.Sprintf("if the host was reinstalled, verify the new fingerprint on its console (%s), then: %s",
			showCommand(got), desktop.Current.Line("ssh-keygen", "-R", k.names[0], "-f", old.file)),
	}
}

func (k *hostKeys) unknown(got ssh.PublicKey) error {
	also := ""
	if len(k.keys) > 0 {
		also = "; " + k.keys[0].where() + " has a different key for this host"
	}
	add := "accept it by running `" + k.sshCommand + "` once, or add to " + cmp.Or(k.add, "~/.ssh/known_hosts")
	if k.add == os.DevNull {
		add = "set UserKnownHostsFile in ssh_config to a file instead of " + k.add + ", and add to it"
	}
	looked := cmp.Or(strings.Join(k.looked, ", "), "no file")
	e := &Error{
		Code: HostKey, Message: fmt.Sprintf("host key unknown: %s for %s (looked in %s%s)", shownKey(got), strings.Join(k.names, ","), looked, also),
		Hint: fmt.Sprintf("compare it with `%s` on the host, then %s: %s", showCommand(got), add, knownhosts.Line(k.names[:1], got)),
	}
	if !k.hasPlainKey() {
		e.Err = &UnknownKey{Destination: k.destination, shown: shownKey(got) + " for " + k.names[0]}
	}
	return e
}

// An UnknownKey is a cause of an Error if known_hosts has no key at all for a host, which may be a bastion.
type UnknownKey struct {
	Destination string
	shown       string
}

func (u *UnknownKey) Error() string { return "host key unknown: " + u.shown }

func (k *hostKeys) hasPlainKey() bool {
	return slices.ContainsFunc(k.keys, func(l knownKey) bool { return l.marker == "" })
}

// shownKey is a key as people compare it: ED25519 SHA256:…
func shownKey(k ssh.PublicKey) string { return kindOf(k) + " " + ssh.FingerprintSHA256(k) }

func kindOf(k ssh.PublicKey) string {
	kind, _, _ := strings.Cut(strings.TrimPrefix(k.Type(), "ssh-"), "-") // ssh-ed25519, ecdsa-sha2-nistp256
	return strings.ToUpper(kind)
}

// showCommand is what prints the key's fingerprint on the node itself.
func showCommand(k ssh.PublicKey) string {
	return "ssh-keygen -lf /etc/ssh/ssh_host_" + strings.ToLower(kindOf(k)) + "_key.pub"
}

func equalKeys(a, b ssh.PublicKey) bool { return bytes.Equal(a.Marshal(), b.Marshal()) }

// A knownKey is one line of a known_hosts file.
type knownKey struct {
	marker   string // "", "cert-authority" or "revoked"
	key      ssh.PublicKey
	file     string
	line     int
	portless bool // of this host, but only under its name without the port
}

func (k knownKey) where() string { return fmt.Sprintf("%s:%d", k.file, k.line) }

// A hostKeys is what the known_hosts files say about one host. Checking is
// always strict: an unknown key is an error, and nothing is ever written.
type hostKeys struct {
	sshCommand string     // connects to the host by hand
	names      []string   // what is looked up: the name with its port, then without
	keys       []knownKey // of this host, those under the name with the port first
	exact      int        // how many those are
	revoked    []knownKey // of any host
	looked     []string   // the files, as shown to people
	add        string     // the file that a new line belongs into
	shown      string     // SHA-256 of the key that the server showed

	destination  string
	ofVM         string    // the fingerprint in the VM's entry of the profile, or ""
	ofAddress    *hostKeys // for CheckHostIP; nil if it does not apply
	leastRSABits int
	caAlgorithms []string // nil is all but those with SHA-1
}

// readKnownHosts reads the files anew for each dial, so that a mended file counts at
// once. Files that do not exist are as good as empty.
func (n *node) readKnownHosts(ctx context.Context, peer net.Addr) (*hostKeys, error) {
	t, home := n.target, n.pool.opt.Getenv("HOME")
	h := &hostKeys{
		sshCommand: sshCommand(t, n.profile), names: namesOf(t.HostName, t.Port, t.HostKeyAlias),
		destination: t.Name, ofVM: t.VMHostKey, leastRSABits: t.RequiredRSASize, caAlgorithms: t.CASignatureAlgorithms,
	}
	if tcp, ok := peer.(*net.TCPAddr); ok && t.CheckHostIP && n.via == nil && !tcp.IP.IsLoopback() && tcp.IP.String() != t.HostName {
		h.ofAddress = &hostKeys{names: namesOf(tcp.IP.String(), t.Port, "")[:1]}
	}
	if n.knownHosts != nil {
		h.parse(n.knownHosts, "known_hosts")
		h.looked, h.add = []string{"known_hosts"}, "known_hosts"
	} else {
		for _, file := range slices.Concat(t.UserKnownHosts, t.GlobalKnownHosts) {
			b, err := os.ReadFile(file)
			shown := tilde(file, home)
			h.add = cmp.Or(h.add, shown)
			if err != nil && !os.IsNotExist(err) {
				shown += " (unreadable)"
			} else if err != nil {
				shown += " (missing)"
			}
			h.looked = append(h.looked, shown)
			h.parse(b, tilde(file, home))
		}
	}
	if t.KnownHostsCommand != "" {
		b, err := knownHostsCommand(ctx, t.KnownHostsCommand, h.names[0])
		if err != nil {
			return nil, err
		}
		h.looked = append(h.looked, "KnownHostsCommand")
		h.parse(b, "KnownHostsCommand")
	}
	return h, h.revoke(t.RevokedHostKeys, home)
}

// namesOf returns the names that OpenSSH looks up, in its order. An alias is
// looked up as it is.
func namesOf(host string, port int, alias string) []string {
	if alias != "" {
		return []string{strings.ToLower(alias)}
	}
	host = strings.ToLower(host)
	if port == 22 {
		return []string{host}
	}
	return []string{"[" + host + "]:" + strconv.Itoa(port), host}
}

// revoke adds the keys of a RevokedHostKeys file. One that cannot be read, or is
// a binary revocation list, stops everything, as with OpenSSH.
func (k *hostKeys) revoke(file, home string) error {
	if file == "" {
		return nil
	}
	shown := tilde(file, home)
	b, err := os.ReadFile(file)
	if err != nil {
		return &Error{Code: Config, Message: "RevokedHostKeys " + shown + " cannot be read", Hint: "correct the path, or remove the line from ssh_config"}
	}
	for i, line := range strings.Split(string(b), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		key, _, _, _, err := ssh.ParseAuthorizedKey([]byte(line))
		if err != nil {
			return &Error{
				Code: Config, Message: fmt.Sprintf("RevokedHostKeys %s:%d: expected a public key", shown, i+1),
				Hint: "list the revoked keys as text, one per line: binary lists (KRL) are not read; until then no host key is trusted",
			}
		}
		k.revoked = append(k.revoked, knownKey{key: key, file: shown, line: i + 1})
	}
	return nil
}

// parse keeps the lines of this host. As with OpenSSH, a line under the name without the
// port can make a host known, but not changed. Lines that cannot be read are skipped:
// they can only make a host unknown.
func (k *hostKeys) parse(b []byte, file string) {
	if k.ofAddress != nil {
		k.ofAddress.parse(b, file)
	}
	n := 0
	for line := range bytes.Lines(b) {
		n++
		marker, patterns, key, _, _, err := ssh.ParseKnownHosts(line)
		if err != nil {
			continue
		}
		l := knownKey{marker: marker, key: key, file: file, line: n}
		switch i := slices.IndexFunc(k.names, func(name string) bool { return matches(patterns, name) }); {
		case marker == "revoked":
			k.revoked = append(k.revoked, l)
		case i == 0:
			k.keys = slices.Insert(k.keys, k.exact, l)
			k.exact++
		case i > 0:
			l.portless = true
			k.keys = append(k.keys, l)
		}
	}
}

// matches reports whether a line's patterns stand for name: a hashed name, or one with
// * and ?, where one negated match rules the line out.
func matches(patterns []string, name string) bool {
	found := false
	for _, p := range patterns {
		if strings.HasPrefix(p, "|") {
			found = found || hashedMatch(p, name)
			continue
		}
		plain, negated := strings.CutPrefix(strings.ToLower(p), "!")
		if !wildcard(plain, name) {
			continue
		}
		if negated {
			return false
		}
		found = true
	}
	return found
}

// hashedMatch compares a |1|salt|hash| name.
func hashedMatch(pattern, name string) bool {
	parts := strings.Split(pattern, "|")
	if len(parts) != 4 || parts[1] != "1" {
		return false
	}
	salt, err := base64.StdEncoding.DecodeString(parts[2])
	mac := hmac.New(sha1.New, salt) // the format's own hash; it hides names, it proves nothing
	mac.Write([]byte(name))
	return err == nil && base64.StdEncoding.EncodeToString(mac.Sum(nil)) == parts[3]
}

var plainBrackets = strings.NewReplacer("[", "\\[", "\\", "\\\\")

// wildcard matches * and ?; brackets stand for themselves.
func wildcard(pattern, s string) bool {
	ok, _ := path.Match(plainBrackets.Replace(pattern), s)
	return ok
}

// hostKeyAlgorithms are the plain ones, best first.
var hostKeyAlgorithms = []string{
	ssh.KeyAlgoED25519, ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256,
}

// algorithms asks the server first for the kinds of key that known_hosts has,
// so that a good key is found beside a stale one of another kind. The rest
// follows only so that the error can show the key the server has.
func (k *hostKeys) algorithms() []string {
	var certs, known, other []string
	for _, algo := range hostKeyAlgorithms {
		cert := algo + "-cert-v01@openssh.com"
		if slices.ContainsFunc(k.keys, func(l knownKey) bool { return l.marker == "cert-authority" }) {
			certs = append(certs, cert)
		}
		switch same := k.ofKind(keyTypeOf(algo)); {
		case len(same) == 0, k.isMarkedRevoked(same[0].key):
			other = append(other, algo)
		case certs == nil && len(k.revoked) > 0: // only the certificate shows that its authority is revoked
			known = append(known, cert, algo)
		default:
			known = append(known, algo)
		}
	}
	return slices.Concat(certs, known, other)
}

func keyTypeOf(algorithm string) string {
	if strings.HasPrefix(algorithm, "rsa-") {
		return ssh.KeyAlgoRSA
	}
	return algorithm
}

// isMarkedRevoked leaves out RevokedHostKeys, which does not change what ssh asks for.
func (k *hostKeys) isMarkedRevoked(key ssh.PublicKey) bool {
	return slices.ContainsFunc(k.revoked, func(l knownKey) bool { return l.marker == "revoked" && equalKeys(l.key, key) })
}

// askedFor returns the algorithms that a target is asked for, in order. allowed are those of its ssh_config.
func (k *hostKeys) askedFor(t *profiles.Target, allowed []string) []string {
	switch {
	case t.HostKeyAlgorithms == nil:
		return k.algorithms()
	case t.PreferKnownHostKeys:
		return k.reorder(allowed)
	}
	return allowed
}

// reorder returns the allowed algorithms, and no others, in the order of algorithms.
func (k *hostKeys) reorder(allowed []string) []string {
	first := slices.DeleteFunc(k.algorithms(), func(algo string) bool { return !slices.Contains(allowed, algo) })
	rest := slices.DeleteFunc(slices.Clone(allowed), func(algo string) bool { return slices.Contains(first, algo) })
	return append(first, rest...)
}
