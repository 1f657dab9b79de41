package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

const trustClusterFlag = "trust-cluster"

// A keyConsent says how the owner decides on the host keys that a cluster has for its members.
type keyConsent int

const (
	// keysDeclined is for a caller whose input is not the owner's.
	keysDeclined keyConsent = iota
	keysIfAgreed
	keysTrusted
)

func keyConsentOf(hasFlag bool) keyConsent { return show.Either(hasFlag, keysTrusted, keysIfAgreed) }

// A memberSearch finds the members of a profile's clusters, and verifies them by the keys of a known one.
type memberSearch struct {
	*app
	// profile need not be saved. Its KnownHosts is set if keys are.
	profile *profiles.Profile
	path    string // of the profiles file
	consent keyConsent
	peers   func(seed, host string) []string
	// isThisNode reports whether a destination is the node that init runs on, whose keys need no consent.
	isThisNode func(destination string) bool
}

func (a *app) newMemberSearch(ctx context.Context, p *profiles.Profile, draft *profiles.Setup, path string, consent keyConsent) *memberSearch {
	return &memberSearch{
		app: a, profile: p, path: path, consent: consent,
		peers:      func(seed, host string) []string { return draft.Peers(ctx, seed, host) },
		isThisNode: func(destination string) bool { return draft.IsThisNode(ctx, etcDir, destination) },
	}
}

// discover tries the members with the host keys that are known already.
func (m *memberSearch) discover(ctx context.Context) (*setup.Discovery, error) {
	return m.connect(ctx, m.profile.KnownHosts, m.peers)
}

// offerKeys trusts the keys that the cluster has for the other members if the owner agrees, and updates found.
func (m *memberSearch) offerKeys(ctx context.Context, found *setup.Discovery) error {
	var offered []*setup.FoundNode
	for i := range found.Nodes {
		if found.Nodes[i].Offer != nil {
			offered = append(offered, &found.Nodes[i])
		}
	}
	file := m.keyFile()
	switch {
	case len(offered) == 0 || file == "":
		return nil
	case m.agrees(ctx, offered, file):
		return m.verify(ctx, found, offered, file)
	}
	for _, node := range offered {
		if node.RejectsKey {
			node.Step = "run `pvelens init --" + trustClusterFlag + show.If(m.app.profile != "", " --profile "+m.profile.Name) +
				"` to trust the key that " + node.Offer.Source + " has for it; or " + node.Step
		}
	}
	return ctx.Err()
}

func (m *memberSearch) connect(ctx context.Context, knownHosts string, peers func(seed, host string) []string) (*setup.Discovery, error) {
	return setup.Discover(ctx, m.profile.Nodes, peers, func(nodes []string) (*session.Backend, error) {
		candidate := *m.profile
		candidate.Nodes, candidate.KnownHosts = nodes, knownHosts
		return openForSetup(m.app, &candidate)
	})
}

// keyFile returns the file for the members' keys, or "" if the profile's known_hosts is one that the owner keeps.
func (m *memberSearch) keyFile() string {
	dir, err := filepath.Abs(filepath.Dir(m.path))
	if err != nil {
		return ""
	}
	current := m.profile.KnownHosts
	if current == "" {
		return filepath.Join(dir, "known_hosts."+m.profile.Name+".cluster")
	}
	isOfCluster, _ := filepath.Match("known_hosts.*.cluster", filepath.Base(current)) // the pattern is valid
	return show.If(filepath.Dir(current) == dir && (isOfCluster || filepath.Base(current) == localKnownHosts), current)
}

func (m *memberSearch) agrees(ctx context.Context, offered []*setup.FoundNode, file string) bool {
	isRemote := func(node *setup.FoundNode) bool { return !m.isThisNode(node.Offer.SourceDestination) }
	if m.consent == keysTrusted || !slices.ContainsFunc(offered, isRemote) {
		return true
	}
	if m.consent == keysDeclined || !m.canAsk() {
		return false
	}
	var sources []string
	keys := m.narrowPage()
	for _, node := range offered {
		sources = show.AppendOnce(sources, show.ID(node.Offer.Source))
		keys.say(2, show.ID(node.Name)+" ("+profiles.HostPart(node.Destination)+")")
		for _, fingerprint := range node.Offer.Fingerprints {
			keys.say(4, fingerprint)
		}
	}
	m.introduce("This computer does not know the host keys of all members. " + show.Few(sources) + ", which it has verified, " +
		show.Either(len(sources) == 1, "has", "have") + " these:")
	fmt.Fprint(m.err, keys.String())
	m.introduce("A yes saves them in " + file + ", which only pvelens reads.")
	answer, _ := m.choose(ctx, "Trust these keys?", replyNo) // no answer is a no
	fmt.Fprintln(m.err)
	return answer == replyYes
}

// verify connects to the offered members with their keys, and updates found. It saves a key only for
// the destination that goes into the profile, and not if the host there has shown another.
func (m *memberSearch) verify(ctx context.Context, found *setup.Discovery, offered []*setup.FoundNode, file string) error {
	known, err := readLines(m.profile.KnownHosts)
	if err != nil {
		return err
	}
	var worthTrying []string // a further rejected login could get this computer blocked
	for _, node := range show.Only(found.Nodes, func(n setup.FoundNode) bool { return n.Trouble == "" }) {
		worthTrying = append(worthTrying, node.Destination)
	}
	for _, node := range offered {
		worthTrying = slices.AppendSeq(worthTrying, maps.Keys(node.Offer.Lines))
		for lines := range maps.Values(node.Offer.Lines) {
			known = append(known, lines...)
		}
	}
	again, err := m.connectKnowing(ctx, known, worthTrying)
	if err != nil {
		return err
	}
	found.Networks = again.Networks
	var trusted, names []string
	for _, node := range offered {
		now := model.Find(again.Nodes, func(n setup.FoundNode) bool {
			return n.Name == node.Name && node.Offer.Lines[n.Destination] != nil
		})
		switch {
		case now == nil:
		case now.RejectsKey:
			node.Trouble = "it did not show the host key that " + node.Offer.Source + " has for it"
			node.Step = "if its keys are new, run `pvecm updatecerts` on its console, and init again; otherwise " + node.Step
		default:
			trusted, names = append(trusted, node.Offer.Lines[now.Destination]...), append(names, show.ID(node.Name))
			*node = *now
		}
	}
	if len(trusted) == 0 {
		return nil
	}
	if err := saveHostKeys(file, trusted); err != nil {
		return err
	}
	m.profile.KnownHosts = file
	return m.screen().Print(m.out, show.Table{}.Noted("Saved the host "+show.Either(len(trusted) == 1, "key", "keys")+" of "+show.Few(names)+" in "+file))
}

// connectKnowing tries only some of the members' destinations, with lines instead of the profile's known_hosts.
func (m *memberSearch) connectKnowing(ctx context.Context, lines, destinations []string) (*setup.Discovery, error) {
	scratch, err := os.CreateTemp("", "pvelens-known_hosts-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(scratch.Name())
	_, err = fmt.Fprintln(scratch, strings.Join(lines, "\n"))
	if err := errors.Join(err, scratch.Close()); err != nil {
		return nil, err
	}
	return m.connect(ctx, scratch.Name(), func(seed, host string) []string {
		return show.Only(m.peers(seed, host), func(d string) bool { return slices.Contains(destinations, d) })
	})
}

// offerKeysToSavedProfile is offerKeys that also names the file in the profile.
func (m *memberSearch) offerKeysToSavedProfile(ctx context.Context, found *setup.Discovery) error {
	before := m.profile.KnownHosts
	if err := m.offerKeys(ctx, found); err != nil || m.profile.KnownHosts == before {
		return err
	}
	return profiles.Update{KnownHosts: m.profile.KnownHosts}.Apply(m.path, m.profile.Name)
}

// readLines returns none for a file that does not exist.
func readLines(path string) ([]string, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' }), err
}

// saveHostKeys keeps the lines of other hosts. A line for the same host is left over from a deleted profile.
func saveHostKeys(file string, added []string) error {
	lines, err := readLines(file)
	if err := cmp.Or(err, os.MkdirAll(filepath.Dir(file), 0o700)); err != nil {
		return err
	}
	for _, line := range added {
		host, _, _ := strings.Cut(line, " ")
		lines = slices.DeleteFunc(lines, func(old string) bool { return strings.HasPrefix(old, host+" ") })
	}
	return profiles.ReplaceFile(file, "", func(f *os.File) error {
		_, err := fmt.Fprintln(f, strings.Join(append(lines, added...), "\n"))
		return errors.Join(err, f.Sync())
	})
}
