package parse

import (
	"errors"
	"regexp"
	"slices"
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
	// Out is set for an OSD of [CephHealth.Out].
	Out bool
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
	for _, osd := range h.Out {
		out := CephFault{CephCheck: CephCheck{Code: "OSD_DOWN"}, Entity: osd.Name, DownOn: osd.Host, Out: true}
		if !slices.ContainsFunc(faults, func(f CephFault) bool { return f.Key() == out.Key() }) {
			faults = append(faults, out)
		}
	}
	return faults
}

// A CephOSD is an OSD, such as osd.1, with its host in the CRUSH map.
type CephOSD struct{ Name, Host string }

// CephOutOSDs returns the OSDs that are both down and out from ceph-osds-down, as Ceph 16.2 prints it:
//
//	{"nodes":[{"id":-3,"name":"pve2","type":"host","children":[1]},
//	{"id":1,"name":"osd.1","type":"osd","status":"down","reweight":0}],"stray":[]}
func CephOutOSDs(out []byte) ([]CephOSD, []Note, error) {
	tree, err := jsonOne("ceph osd tree", out)
	if err != nil {
		return nil, nil, err
	}
	if !tree.has("nodes") {
		return nil, nil, errors.New("ceph osd tree: expected nodes")
	}
	var osds []CephOSD
	hosts := map[string]string{} // by the IDs of their children, which follow them
	for _, node := range tree.objects("nodes") {
		if node.text("type") == "host" {
			for _, id := range node.texts("children") {
				hosts[id] = node.text("name")
			}
		}
		if node.text("status") == "down" && node.text("reweight") == "0" {
			osds = append(osds, CephOSD{node.text("name"), hosts[node.text("id")]})
		}
	}
	return osds, *tree.notes, nil
}

// Flags returns the flags that the check OSDMAP_FLAGS lists, as in "noout,noscrub flag(s) set".
func (c CephCheck) Flags() []string {
	if flags, ok := strings.CutSuffix(c.Message, " flag(s) set"); ok {
		return splitFields(flags)
	}
	return nil
}
