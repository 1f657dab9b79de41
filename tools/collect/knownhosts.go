package collect

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"pvelens/tools/history/statefile"
)

const (
	identityLifetime = time.Hour
	// identityPatience is how long a call waits for a host that has been asked before.
	identityPatience = 2 * time.Second
)

// A comparison is the result of listing the containers of both a Docker host and a guest.
type comparison string

const (
	sameContainers  comparison = "same_containers"
	otherContainers comparison = "other_containers"
	noContainers    comparison = "no_containers"
	noAgent         comparison = "no_agent"
	guestUnread     comparison = "guest_unread" // for another reason
	hostUnread      comparison = "host_unread"
)

// A hostIdentity says which guest a Docker host is. VMID is 0 if it is none.
type hostIdentity struct {
	Cluster  string     `json:"cluster,omitempty"`
	VMID     int        `json:"vmid,omitempty"`
	MACs     []string   `json:"macs,omitempty"` // the guest's, which a later guest with its VMID lacks
	Evidence comparison `json:"evidence,omitempty"`
	// CheckedAt is zero while the question is open.
	CheckedAt time.Time `json:"checked_at,omitzero"`
}

func (id *hostIdentity) isGuest() bool { return id != nil && id.VMID != 0 }

func (id *hostIdentity) isCurrent(now time.Time) bool {
	return id != nil && now.Sub(id.CheckedAt).Abs() < identityLifetime
}

// guestIn returns the guest, or nil. isGone is false if the guest's cluster may just not have answered.
func (id *hostIdentity) guestIn(inv *Inventory) (guest *Place, isGone bool) {
	if !id.isGuest() {
		return nil, false
	}
	for _, c := range inv.Clusters {
		if c.Name != id.Cluster && c.Name != inv.formerNames[id.Cluster] {
			continue
		}
		for _, p := range inv.Places(c) {
			if p.VMID == id.VMID && (p.Config == nil || len(id.MACs) == 0 || (identity{macs: id.MACs}).matches(p.ForSession())) {
				return p, false
			}
		}
		return nil, true
	}
	return nil, len(inv.Unplaced) == 0
}

func identityOf(e *Entry) *atomic.Pointer[hostIdentity] {
	return Kept[atomic.Pointer[hostIdentity]](&e.Memory)
}

// identityFile is "" for a recording, which must hold the evidence itself.
func identityFile(s *Session, e *Entry) string {
	if s.History == "" || s.Via != nil || s.Source != "" {
		return ""
	}
	hash := sha256.Sum256([]byte(e.Dest))
	return filepath.Join(s.History, fmt.Sprintf("host-%x.json", hash[:8]))
}

// knownIdentity returns nil for a host that has never been asked.
func knownIdentity(s *Session, e *Entry) *hostIdentity {
	if identityOf(e).Load() == nil {
		stored := new(hostIdentity)
		if statefile.ReadJSON(identityFile(s, e), statefile.LargestCache, stored) == nil {
			identityOf(e).CompareAndSwap(nil, stored)
		}
	}
	return identityOf(e).Load()
}

// permitsRoute reports whether a VM's agent has confirmed the host's claim, or never can.
func (id *hostIdentity) permitsRoute(p *Place) bool {
	return p.Type == "qemu" && (id.Evidence == sameContainers || id.Evidence == noAgent)
}

// storeIdentity ignores errors, because the next process then asks again.
func storeIdentity(s *Session, e *Entry, id hostIdentity) {
	identityOf(e).Store(&id)
	if file := identityFile(s, e); file != "" && os.MkdirAll(s.History, 0o700) == nil {
		_ = statefile.Replace(file, "", statefile.JSON(id))
	}
}
