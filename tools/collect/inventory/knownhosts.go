package inventory

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"pvelens/tools/history/statefile"
	"pvelens/tools/session"
)

const (
	identityLifetime = time.Hour
	// IdentityPatience is how long a call waits for a host that has been asked before.
	IdentityPatience = 2 * time.Second
)

// A Comparison is the result of listing the containers of both a Docker host and a guest.
type Comparison string

const (
	SameContainers  Comparison = "same_containers"
	OtherContainers Comparison = "other_containers"
	NoContainers    Comparison = "no_containers"
	NoAgent         Comparison = "no_agent"
	GuestUnread     Comparison = "guest_unread" // for another reason
	HostUnread      Comparison = "host_unread"
)

// A HostIdentity says which guest a Docker host is. VMID is 0 if it is none.
type HostIdentity struct {
	Cluster  string     `json:"cluster,omitempty"`
	VMID     int        `json:"vmid,omitempty"`
	MACs     []string   `json:"macs,omitempty"` // the guest's, which a later guest with its VMID lacks
	Evidence Comparison `json:"evidence,omitempty"`
	// CheckedAt is zero while the question is open.
	CheckedAt time.Time `json:"checked_at,omitzero"`
}

func (id *HostIdentity) IsGuest() bool { return id != nil && id.VMID != 0 }

func (id *HostIdentity) IsCurrent(now time.Time) bool {
	return id != nil && now.Sub(id.CheckedAt).Abs() < identityLifetime
}

// GuestIn returns the guest, or nil. isGone is false if the guest's cluster may just not have answered.
func (id *HostIdentity) GuestIn(inv *Inventory) (guest *Place, isGone bool) {
	if !id.IsGuest() {
		return nil, false
	}
	for _, c := range inv.Clusters {
		if c.Name != id.Cluster && c.Name != inv.formerNames[id.Cluster] {
			continue
		}
		for _, p := range inv.Places(c) {
			if p.VMID == id.VMID && (p.Config == nil || len(id.MACs) == 0 || (session.Identity{MACs: id.MACs}).Matches(p.ForSession())) {
				return p, false
			}
		}
		return nil, true
	}
	return nil, len(inv.Unplaced) == 0
}

func identityOf(e *session.Entry) *atomic.Pointer[HostIdentity] {
	return session.Kept[atomic.Pointer[HostIdentity]](&e.Memory)
}

// IdentityFile is "" for a recording, which must hold the evidence itself.
func IdentityFile(s *session.Session, e *session.Entry) string {
	if s.History == "" || s.Via != nil || s.Source != "" {
		return ""
	}
	hash := sha256.Sum256([]byte(e.Dest))
	return filepath.Join(s.History, fmt.Sprintf("host-%x.json", hash[:8]))
}

// KnownIdentity returns nil for a host that has never been asked.
func KnownIdentity(s *session.Session, e *session.Entry) *HostIdentity {
	if identityOf(e).Load() == nil {
		stored := new(HostIdentity)
		if statefile.ReadJSON(IdentityFile(s, e), statefile.LargestCache, stored) == nil {
			identityOf(e).CompareAndSwap(nil, stored)
		}
	}
	return identityOf(e).Load()
}

// PermitsRoute reports whether a VM's agent has confirmed the host's claim, or never can.
func (id *HostIdentity) PermitsRoute(p *Place) bool {
	return p.Type == "qemu" && (id.Evidence == SameContainers || id.Evidence == NoAgent)
}

// StoreIdentity ignores errors, because the next process then asks again.
func StoreIdentity(s *session.Session, e *session.Entry, id HostIdentity) {
	identityOf(e).Store(&id)
	if file := IdentityFile(s, e); file != "" && os.MkdirAll(s.History, 0o700) == nil {
		_ = statefile.Replace(file, "", statefile.JSON(id))
	}
}
