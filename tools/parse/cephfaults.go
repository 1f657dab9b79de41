package parse

import (
	"regexp"
	"strings"
)

// A CephFault is the part of a health check that concerns one daemon, host or pool.
type CephFault struct {
	// CephCheck has only the details about Entity.
	CephCheck
	// Entity is "osd.1", "mon.pve1", "host pve2" or "pool 'vms'". It is empty for the rest of a check.
	Entity string
	// DownOn is the node of a daemon that is down.
	DownOn string
}

// Key tells the fault from all others of its cluster.
func (f CephFault) Key() string { return strings.TrimSpace(f.Code + " " + f.Entity) }

var cephEntity = regexp.MustCompile(`^\s*(osd\.\d+|(?:mon|mgr|mds)\.[\w.-]+|host [\w.-]+|pool '[^']+')[ (:]`)

// Faults splits the checks by the entity with which each detail begins. Placement groups are no
// entities, because they change from one moment to the next.
func (h CephHealth) Faults() (faults []CephFault) {
	for _, check := range h.Checks {
		details := check.Details
		check.Details = nil
		if len(details) == 0 {
			faults = append(faults, CephFault{CephCheck: check})
		}
		index := map[string]int{}
		for _, detail := range details {
			entity := ""
			if m := cephEntity.FindStringSubmatch(detail); m != nil {
				entity = m[1]
			}
			if _, seen := index[entity]; !seen {
				index[entity] = len(faults)
				faults = append(faults, CephFault{CephCheck: check, Entity: entity})
			}
			fault := &faults[index[entity]]
			fault.Details = append(fault.Details, strings.TrimSpace(detail))
			if m := cephDownOn.FindStringSubmatch(detail); m != nil {
				fault.DownOn = m[1] + m[2]
			}
		}
	}
	return faults
}
