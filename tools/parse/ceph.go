package parse

import (
	"errors"
	"regexp"
	"slices"
)

// CephHealth is what the cluster's own Ceph says of itself: HEALTH_OK, HEALTH_WARN
// or HEALTH_ERR, and why.
type CephHealth struct {
	Status string `key:"status"`
	Checks []CephCheck
	// NoAnswer is set, and nothing else, when no monitor with quorum could be reached.
	NoAnswer bool
	// Out lists the OSDs that are down and marked out, which no check mentions.
	Out []CephOSD
}

var cephTimeout = regexp.MustCompile(`(?m)^(\[errno 110\] RADOS |Cluster connection interrupted or )?timed out`)

// CephTimedOut reports whether the standard error of ceph says that it could not connect in time.
func CephTimedOut(stderr []byte) bool { return cephTimeout.Match(stderr) }

// A CephCheck is one thing that Ceph warns of. Code is its own name, as OSD_DOWN; Details
// name the daemons, pools and hosts. To mute one takes the warning away, not what it is
// about.
type CephCheck struct {
	Code    string
	Error   bool   // else a warning
	Muted   bool   `key:"muted"`
	Message string `key:"summary.message"`
	Details []string
}

var cephDownOn = regexp.MustCompile(`^(?:osd\.\d+ \(\S*\bhost=([\w.-]+)\S*\)|mon\.([\w.-]+) \(rank .*) is down`)

// DownOn returns the hosts of the OSDs that are down, and the names of such monitors.
func (h CephHealth) DownOn() []string {
	var hosts []string
	for _, check := range h.Checks {
		for _, detail := range check.Details {
			if m := cephDownOn.FindStringSubmatch(detail); m != nil {
				hosts = append(hosts, m[1]+m[2])
			}
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// ReadCephHealth reads the form ceph-health, as Ceph 12.2 to 19 prints it; this is from
// 16.2:
//
//	{"status":"HEALTH_WARN","checks":{"OSD_DOWN":{"severity":"HEALTH_WARN","summary":
//	{"message":"1 osds down","count":1},"detail":[{"message":"osd.1 (root=default,host=pve2)
//	is down"}],"muted":false}},"mutes":[]}
func ReadCephHealth(out []byte) (*CephHealth, []Note, error) {
	o, err := jsonOne("ceph health", out)
	if err != nil {
		return nil, nil, err
	}
	h := &CephHealth{}
	if o.fill(h); h.Status == "" {
		return nil, nil, errors.New("ceph health: expected a status")
	}
	for code, check := range o.in("checks").each() {
		c := CephCheck{Code: code, Error: check.text("severity") == "HEALTH_ERR"}
		check.fill(&c)
		for _, d := range check.objects("detail") {
			c.Details = append(c.Details, d.text("message"))
		}
		h.Checks = append(h.Checks, c)
	}
	return h, *o.notes, nil
}

var cephMonitor = regexp.MustCompile(`^\[mon\.([A-Za-z0-9.-]+)\]$`)

// CephMonitors parses the command ceph-monitors, the [mon.ID] headings of ceph.conf. Proxmox
// VE names a monitor after its node unless told otherwise.
func CephMonitors(out []byte) ([]string, []Note, error) {
	return eachMatch("ceph monitors", "[mon.ID]", out, cephMonitor, func(m []string) string { return m[1] })
}

// A CephPool stores Size copies or shards, and blocks I/O with fewer than MinSize.
type CephPool struct {
	Name    string `key:"pool_name,required"`
	Size    *int64 `key:"size"`
	MinSize *int64 `key:"min_size"`
}

// CephPools parses ceph osd pool ls detail --format json:
//
//	[{"pool_id":2,"pool_name":"vms","type":1,"size":3,"min_size":2}]
func CephPools(out []byte) ([]CephPool, []Note, error) {
	return jsonRows("ceph pools", out, func(p *CephPool, o jsonObject) bool {
		return o.want(p.Size != nil && p.MinSize != nil, "size", "a size and a min_size")
	})
}
