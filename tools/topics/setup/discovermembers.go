package setup

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A KeyOffer holds the host keys that a verified node has for another member of its cluster.
type KeyOffer struct {
	// Source is the name of the verified node, and SourceDestination how it was reached.
	Source, SourceDestination string
	Fingerprints              []string
	// Lines are those for known_hosts, by each destination of the member that has no key yet.
	Lines map[string][]string
}

// An attempt is a destination that may lead to a member.
type attempt struct {
	destination string
	target      *profiles.Target // nil if ssh_config cannot be used for it
	err         *session.Error   // nil if it was not tried, or led to another node
}

func (a attempt) failedBy(cause show.Cause) bool { return a.err != nil && a.err.Cause == cause }

// isLikely reports whether the host exists, or if it was not tried, whether the owner has logged in to it.
func (a attempt) isLikely() bool {
	if a.err != nil {
		return !a.failedBy(show.CauseNoSuchHost)
	}
	return a.target != nil && len(transport.KnownKeys(a.target)) > 0
}

// hasOtherKey reports whether the host showed a key that is revoked, or that is not the known one.
func (a attempt) hasOtherKey() bool {
	return a.err != nil && a.err.Code == show.HostKey && a.err.Cause != show.CauseUnknownHostKey
}

// unreachedMember says why a member does not answer at any of its destinations. If isNamed is set, the
// owner has chosen the one that the cluster has for it.
func unreachedMember(s *session.Session, c *inventory.Cluster, node string, guesses []string, isNamed bool) FoundNode {
	_, err := c.At(node)
	failure, placed := session.AsError(err), c.Destination(node)
	n := FoundNode{Name: node, Destination: placed, Trouble: failure.Message, Step: failure.Hint}
	attempts := attemptsAt(s, append([]string{placed}, guesses...), !model.Offline(c.State, node))
	if len(attempts) == 0 {
		return n
	}
	chosen := attempts[0]
	if likely := model.Find(attempts, attempt.isLikely); likely != nil && !isNamed {
		chosen = *likely
	}
	n.Destination = chosen.destination
	switch {
	case chosen.err == nil:
	case chosen.destination != placed:
		n.failWith(chosen.err)
	case chosen.err.Code == show.HostKey: // the step of a report would lead back to init
		n.Step, n.RejectsKey = chosen.err.Hint, true
	}
	if other := model.Find(attempts, attempt.hasOtherKey); other != nil { // another name must not get around that
		n.failWith(other.err)
		return n
	}
	keys := reportedKeys(s, c, node)
	if err := conflict(keys, attempts); err != nil {
		n.failWith(session.AsError(err))
		return n
	}
	offer := newKeyOffer(c.Server, keys, attempts)
	helps := func(a attempt) bool {
		return offer.Lines[a.destination] != nil && (a.destination == n.Destination || a.failedBy(show.CauseUnknownHostKey))
	}
	if slices.ContainsFunc(attempts, helps) {
		n.Offer = offer
	}
	return n
}

// firstAnswering returns the best guess that leads to a member, so that the fastest does not win. It is "" if none does.
func firstAnswering(s *session.Session, c *inventory.Cluster, node string, guesses []string) string {
	for _, destination := range guesses {
		if e := entryOf(s, destination); e != nil && c.NodeName(destination) == node && inventory.AwaitNode(s, e) == nil && e.Node() == node {
			return destination
		}
	}
	return ""
}

func entryOf(s *session.Session, destination string) *session.Entry {
	if i := slices.IndexFunc(s.Nodes, func(e *session.Entry) bool { return e.Dest == destination }); i >= 0 {
		return s.Nodes[i]
	}
	return nil
}

func (n *FoundNode) failWith(err *session.Error) {
	n.Trouble, n.Step, n.RejectsKey = err.Message, err.Hint, err.Code == show.HostKey
}

// attemptsAt leaves out empty and repeated destinations.
func attemptsAt(s *session.Session, destinations []string, isOnline bool) (attempts []attempt) {
	for i, destination := range destinations {
		if destination == "" || slices.Contains(destinations[:i], destination) {
			continue
		}
		a := attempt{destination: destination}
		if host, err := s.Host(s.Ctx, destination, allowlist.PVE); err == nil {
			a.target = host.Target
		}
		if e := entryOf(s, destination); e != nil && isOnline {
			if err := inventory.AwaitNode(s, e); err != nil {
				a.err = session.AsError(err)
			}
		}
		attempts = append(attempts, a)
	}
	return attempts
}

// reportedKeys returns none before Proxmox VE 8.2, or if they cannot be read. The owner then verifies the key.
func reportedKeys(s *session.Session, c *inventory.Cluster, node string) (keys []transport.ReportedKey) {
	all, _ := session.Hear(s, c.Server, "member-keys", parse.MemberKeys)
	for _, blob := range all[node] {
		if key, ok := transport.ParseReportedKey(blob); ok {
			keys = append(keys, key)
		}
	}
	return keys
}

// conflict compares the keys with known_hosts, also under the names at which the member did not answer.
func conflict(keys []transport.ReportedKey, attempts []attempt) error {
	for _, a := range show.Only(attempts, func(a attempt) bool { return a.target != nil }) {
		for _, key := range keys {
			if err := key.ConflictAt(a.target); err != nil {
				return err
			}
		}
	}
	return nil
}

func newKeyOffer(source *session.Entry, keys []transport.ReportedKey, attempts []attempt) *KeyOffer {
	offer := &KeyOffer{Source: source.Name(), SourceDestination: source.Dest, Fingerprints: show.Texts(keys), Lines: map[string][]string{}}
	for _, a := range attempts {
		// Only a connection shows what a KnownHostsCommand knows.
		if a.target == nil || a.target.KnownHostsCommand != "" && !a.failedBy(show.CauseUnknownHostKey) {
			continue
		}
		for _, key := range keys {
			if line := key.LineFor(a.target); line != "" {
				offer.Lines[a.destination] = append(offer.Lines[a.destination], line)
			}
		}
	}
	return offer
}
