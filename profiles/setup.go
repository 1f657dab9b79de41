package profiles

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const (
	defaultUser = "root"
	defaultPort = 22
)

// A Setup decides how a new profile logs in to each host. The user is, in this order: the
// one in the destination, First.User, ssh_config's User, or root.
type Setup struct {
	// First is the profile so far. Its destinations name their user unless ssh_config does.
	First First

	resolver   *Resolver
	user       string // First.User as it was given
	typedUsers bool   // a destination was given as user@host
}

// NewSetup checks the settings that a user typed. A non-zero port applies to the nodes that
// name none. Errors are *Error.
func NewSetup(ctx context.Context, env Env, first First, port int) (*Setup, error) {
	if first.User != "" && !userShape.MatchString(first.User) {
		return nil, &Error{Code: codeArgument, Message: quoteName(first.User) + " is not a valid user name"}
	}
	if !slices.Contains([]string{"", "none", "sudo", "gate"}, strings.ToLower(first.Become)) {
		return nil, &Error{Code: codeArgument, Message: "become must be " + forms["become"]}
	}
	if first.IdentityFile != "" {
		if _, err := os.Stat(env.expandHome(first.IdentityFile)); err != nil {
			return nil, &Error{Code: codeArgument, Message: "cannot use the identity file: " + err.Error()}
		}
	}
	s := &Setup{First: first, resolver: NewResolver(env), user: first.User}
	s.First.User = ""
	for _, list := range s.First.hostLists() {
		var completed []string
		for _, text := range *list {
			d, err := parseDestination(strings.TrimPrefix(strings.TrimSpace(text), "ssh "))
			if err != nil {
				return nil, &Error{Code: codeArgument, Message: err.Error()}
			}
			s.typedUsers = s.typedUsers || d.user != ""
			if list == &s.First.Nodes {
				d.port = cmp.Or(d.port, port)
			}
			d.user = s.userFor(ctx, d, s.fallbackUser())
			if !slices.Contains(completed, d.String()) {
				completed = append(completed, d.String())
			}
		}
		*list = completed
	}
	return s, nil
}

// fallbackUser is the login when neither the user nor ssh_config names one.
func (s *Setup) fallbackUser() string {
	if strings.EqualFold(s.First.Become, "gate") {
		return "pvelens" // the account that the gate's installer creates
	}
	return defaultUser
}

func (f *First) hostLists() []*[]string {
	return []*[]string{&f.Nodes, &f.DockerHosts, &f.BackupServers}
}

// resolve is nil if ssh_config cannot be used; connecting reports the reason later.
func (s *Setup) resolve(ctx context.Context, name string) *Target {
	target, _ := s.resolver.Resolve(ctx, &Profile{SSHConfig: s.First.SSHConfig, AllowLocalCommands: s.First.AllowLocalCommands}, name)
	return target
}

// userFor returns the user to write into a destination, or "" to leave it to ssh_config.
func (s *Setup) userFor(ctx context.Context, d destination, fallback string) string {
	if user := cmp.Or(d.user, s.user); user != "" {
		return user
	}
	if target := s.resolve(ctx, d.String()); target != nil && target.User != s.resolver.env.User {
		return ""
	}
	// ssh -G does not tell a User line that names the local user from its default.
	files, err := readSSH(s.resolver.env, s.First.SSHConfig)
	if err != nil {
		return fallback
	}
	if found, _ := (&resolution{Resolver: s.resolver, files: files}).configured(d); found["user"] != nil {
		return ""
	}
	return fallback
}

// Peers returns the destinations to try, most likely first, for another member of the cluster
// that seed belongs to. It inherits the seed's user and port unless ssh_config has its own.
func (s *Setup) Peers(ctx context.Context, seed, host string) []string {
	from := s.resolve(ctx, seed)
	if from == nil || !validHost(host) {
		return nil
	}
	peer := destination{host: host}
	peer.user = s.userFor(ctx, peer, from.User)
	configured := s.resolve(ctx, peer.String())
	if from.Port == defaultPort || configured == nil || configured.Port != defaultPort {
		return []string{peer.String()}
	}
	samePort := peer
	samePort.port = from.Port
	return []string{samePort.String(), peer.String()}
}

// Result is the profile to write. A user that all hosts share by default becomes ssh_user.
func (s *Setup) Result() First {
	if s.typedUsers {
		return s.First
	}
	shared := s.First
	shared.User = cmp.Or(s.user, s.fallbackUser())
	for _, list := range shared.hostLists() {
		*list = slices.Clone(*list)
		for i, text := range *list {
			d, err := parseDestination(text)
			if err != nil || d.user != shared.User {
				return s.First
			}
			d.user = ""
			(*list)[i] = d.String()
		}
	}
	return shared
}

// TrustLocalHost lets a profile connect to this machine's own sshd without a known_hosts
// entry. If a node is a loopback address, it copies the public host keys below etc to the
// file knownHosts. The host key is still verified, against those keys.
func (s *Setup) TrustLocalHost(ctx context.Context, etc, knownHosts string) error {
	keyFiles, _ := filepath.Glob(filepath.Join(etc, "ssh", "ssh_host_*_key.pub"))
	var lines strings.Builder
	for _, node := range s.First.Nodes {
		target := s.resolve(ctx, node)
		if target == nil || !target.isLoopback() {
			continue
		}
		name := target.HostName
		if target.Port != defaultPort {
			if !isNode(etc) {
				continue // most likely a tunnel to another machine
			}
			name = fmt.Sprintf("[%s]:%d", name, target.Port)
		}
		for _, file := range keyFiles {
			key, _, err := readFile(file, true)
			if fields := strings.Fields(string(key)); err == nil && len(fields) >= 2 {
				fmt.Fprintln(&lines, name, fields[0], fields[1])
			}
		}
	}
	if lines.Len() == 0 {
		return nil
	}
	err := os.MkdirAll(filepath.Dir(knownHosts), 0o700)
	if err == nil {
		err = os.WriteFile(knownHosts, []byte(lines.String()), 0o600)
	}
	if err != nil {
		return configError("", "%s: %v", knownHosts, plainError(err))
	}
	s.First.KnownHosts = knownHosts
	return nil
}

// IsThisNode reports whether this machine is a Proxmox VE node, and a destination is its own loopback address.
func (s *Setup) IsThisNode(ctx context.Context, etc, destination string) bool {
	target := s.resolve(ctx, destination)
	return isNode(etc) && target != nil && target.isLoopback()
}

func isNode(etc string) bool {
	_, err := os.Stat(filepath.Join(etc, "pve"))
	return err == nil
}

func (t *Target) isLoopback() bool {
	address, _ := netip.ParseAddr(t.HostName)
	direct := len(t.ProxyJump) == 0 && t.HostKeyAlias == ""
	return direct && (t.HostName == "localhost" || address.IsLoopback())
}
