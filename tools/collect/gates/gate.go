package gates

import (
	"encoding/json"
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// FindUpToDate returns the hosts that are known to have no reason for a refusal with the cause.
func FindUpToDate(s *session.Session, cause show.Cause) (hosts []string) {
	quiet := s.Isolated()
	hosts = concurrent.Each(slices.Concat(s.Nodes, s.Dockers, s.BackupServers), func(e *session.Entry) string {
		host := e.Host.Load()
		switch {
		case host == nil || inventory.NodeFailure(s, e) != nil:
			return ""
		case cause == show.CauseSudoRefused:
			return show.If(!s.SudoLacksPrograms(host), e.Name())
		case host.Become != allowlist.ViaGate: // a gate for files needs no become, and shows only by refusing
			return show.If(s.IsCallComplete(), e.Name())
		}
		gate, err := Read(quiet, e)
		return show.If(err == nil && gate.IsCurrent(), e.Name())
	})
	if inv := inventory.Last(s); inv != nil && cause == show.CauseGateOutdated {
		for _, p := range show.Only(inv.VMsWithSSH(), func(p *inventory.Place) bool { return p.Routes(quiet).ReadsOverSSH() }) {
			hosts = append(hosts, p.Route().Destination)
		}
	}
	return hosts
}

// A Gate is what a gate says about itself.
type Gate struct {
	Version string            `json:"version"`
	SHA256  string            `json:"allowlist_sha256"`
	Forms   map[string]string `json:"forms"`
	Allow   allowlist.Reach   `json:"allow"`
	Logs    string            `json:"logs"` // none, all, or a list
}

// Read asks the gate of a host.
func Read(s *session.Session, e *session.Entry) (gate Gate, err error) {
	b, err := s.Ask(s.Ctx, e, "gate-version")
	if err == nil && (json.Unmarshal(b, &gate) != nil || gate.SHA256 == "") {
		err = session.Errorf(show.Unsupported, "the gate's version cannot be read").WithHint("%s", allowlist.GateUpdateHint())
	}
	return gate, err
}

// IsCurrent reports whether the gate has every command of this release.
func (g Gate) IsCurrent() bool {
	for id, hash := range allowlist.Hashes() {
		if g.Forms[id] != hash {
			return g.SHA256 == allowlist.Hash()
		}
	}
	return true
}
