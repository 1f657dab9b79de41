package collect

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pvelens/tools/show"
)

// agentMarker returns the path of an empty file which records that a VM's guest agent has responded.
func (s *Session) agentMarker(p *Place) string { return s.guestFile("agent-%s", p) }

// guestFile returns the path of a guest's file in the profile's history directory, or "" if no history is
// kept. A guest keeps the file that it got while its node stood alone.
func (s *Session) guestFile(format string, p *Place) string {
	if s.History == "" || s.Source == "demo" || p.Config == nil {
		return ""
	}
	clusters := []string{p.In.Name}
	for former, current := range s.Last().FormerNames() {
		if current == p.In.Name {
			clusters = append(clusters, former)
		}
	}
	files := show.Each(clusters, func(cluster string) string {
		return filepath.Join(s.History, fmt.Sprintf(format, guestKey(cluster, p)))
	})
	return files[max(0, slices.IndexFunc(files, exists))]
}

// guestKey has the MAC address, which distinguishes a new guest that reuses the VMID.
func guestKey(cluster string, p *Place) string {
	identity := cluster
	if nics := p.Config.Current.NICs; len(nics) > 0 {
		identity += " " + nics[0].MAC
	}
	hash := sha256.Sum256([]byte(identity))
	return fmt.Sprintf("%d-%x", p.VMID, hash[:6])
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func (s *Session) agentSeenBefore(p *Place) bool { return exists(s.agentMarker(p)) }

// rememberAgent ignores errors: without the marker, the VM's backup log is the evidence.
func (s *Session) rememberAgent(p *Place) {
	if marker := s.agentMarker(p); marker != "" && !exists(marker) && os.MkdirAll(s.History, 0o700) == nil {
		_ = os.WriteFile(marker, nil, 0o600)
	}
}
