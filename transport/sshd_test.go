package transport

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/pem"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
)

// ci is where nobody waits: what takes long runs there only.
var ci = os.Getenv("CI") == "true"

// A testKeyPair is a private key in the forms that tests need.
type testKeyPair struct {
	raw    crypto.PrivateKey
	pem    []byte
	signer ssh.Signer
}

func (k testKeyPair) public() ssh.PublicKey { return k.signer.PublicKey() }

func (k testKeyPair) authorized() string {
	return strings.TrimSpace(string(ssh.MarshalAuthorizedKey(k.public())))
}

func pair(raw crypto.PrivateKey) testKeyPair {
	signer, err := ssh.NewSignerFromKey(raw)
	if err != nil {
		panic(err)
	}
	block, err := ssh.MarshalPrivateKey(raw, "")
	if err != nil {
		panic(err)
	}
	return testKeyPair{raw, pem.EncodeToMemory(block), signer}
}

func newEd25519() testKeyPair {
	_, k, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		panic(err)
	}
	return pair(k)
}

// keyKinds has a key of each kind, made once.
var keyKinds = sync.OnceValue(newKeyKinds)

func newKeyKinds() map[string]testKeyPair {
	e, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		panic(err)
	}
	r, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		panic(err)
	}
	return map[string]testKeyPair{"ed25519": newEd25519(), "ecdsa": pair(e), "rsa": pair(r), "ca": newEd25519(), "other": newEd25519()}
}

// write puts a file for this user only into dir.
func write(t testing.TB, path string, data string) string {
	t.Helper()
	if err := os.WriteFile(path, []byte(data), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// A daemon is a real sshd on a loopback port.
type daemon struct {
	dir    string
	port   int
	config string // the file
}

func startSSHD(t testing.TB, config string) *daemon {
	t.Helper()
	sshd := testbed.Program(t, "sshd")
	d := configureSSHD(t, config)
	d.port = testbed.SSHD(t, sshd, d.config)
	return d
}

// configureSSHD prepares an sshd with a host key of each kind. The lines of config
// come first and therefore win; $DIR in them is the daemon's folder. It is also
// the logins' home, so that no file of the real one is read.
func configureSSHD(t testing.TB, config string) *daemon {
	t.Helper()
	d := &daemon{dir: t.TempDir()}
	os.Chmod(filepath.Dir(d.dir), 0o755) // other users' logins read it
	os.Chmod(d.dir, 0o755)
	conf := strings.ReplaceAll(config, "$DIR", d.dir) + fmt.Sprintf(`
ListenAddress 127.0.0.1
PidFile none
UsePAM no
StrictModes no
PermitRootLogin yes
AcceptEnv LANG LC_*
SetEnv HOME=%s
AuthorizedKeysFile %s/authorized_keys
`, d.dir, d.dir)
	for _, kind := range []string{"ed25519", "ecdsa", "rsa"} {
		conf += "HostKey " + write(t, filepath.Join(d.dir, "host_"+kind), string(keyKinds()[kind].pem)) + "\n"
	}
	d.authorize(t, newEd25519())
	d.config = write(t, filepath.Join(d.dir, "sshd_config"), conf)
	return d
}

// authorize makes keys the only ones that may log in.
func (d *daemon) authorize(t testing.TB, keys ...testKeyPair) {
	t.Helper()
	text := ""
	for _, k := range keys {
		text += k.authorized() + "\n"
	}
	if err := os.WriteFile(filepath.Join(d.dir, "authorized_keys"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func me(t testing.TB) string {
	t.Helper()
	u, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	return u.Username
}

// knownHosts has the daemon's own keys.
func (d *daemon) knownHosts() string {
	text := ""
	for _, kind := range []string{"ed25519", "ecdsa", "rsa"} {
		text += knownhosts.Line([]string{fmt.Sprint("127.0.0.1:", d.port)}, keyKinds()[kind].public()) + "\n"
	}
	return text
}

// host is a Host that trusts the daemon and has no keys.
func (d *daemon) host(t testing.TB) *Host {
	return &Host{
		Target: &profiles.Target{
			Name: "pve1", HostName: "127.0.0.1", Port: d.port, User: me(t), IdentityAgent: "none",
		},
		Role: allowlist.PVE, Become: allowlist.AsIs, KnownHosts: []byte(d.knownHosts()),
		ConnectTimeout: testbed.Patience, Profile: &profiles.Profile{Deadline: time.Hour}, // the longest time limits
	}
}
