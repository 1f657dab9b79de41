package routine

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/ceph"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// behindShared returns the operation on another machine that explains a finding, or nil. If the
// finding has several possible sources, all of them must be at work.
func (w *Work) behindShared(f *judge.Finding) *operation {
	if n := w.nodes[f.Subject]; n != nil && n.entry != nil && judge.RuleOf(f.Code).During&(down|servicesDown) != 0 && !f.IsCrash() {
		return w.causing(clients, w.machineAt(addressOf(n.entry)))
	}
	thing := model.ThingOf(f.Subject)
	i := slices.IndexFunc(w.inv.Clusters, func(c *inventory.Cluster) bool { return w.inv.Label(c) == thing.Cluster })
	if i < 0 || w.inv.Clusters[i].Cluster == nil {
		return nil
	}
	c := w.inv.Clusters[i]
	switch f.Code {
	case "CLUSTER_NO_QUORUM":
		if len(c.Cluster.HAResources) == 0 { // otherwise the remaining nodes are about to self-fence
			return w.behindMissingVotes(c)
		}
	case judge.VoteMarginZero, "HA_CANNOT_RECOVER":
		return w.behindMissingVotes(c)
	case "HA_MANAGER_DEAD":
		return w.onAll(down, c, model.ManagerOf(c.Ha).Master)
	case "COROSYNC_LINK":
		id, _, _ := strings.Cut(f.Key, "/")
		if peer := model.Find(c.State.Members.Nodes, func(m parse.Member) bool { return m.ID != nil && strconv.FormatInt(*m.ID, 10) == id }); peer != nil && f.IsOngoing() {
			return w.onAny(down, c, thing.Name, peer.Name)
		}
	case "CEPH_UNHEALTHY":
		return w.behindCeph(f, c)
	case "REPL_FAILED", "REPL_LAG":
		job := model.Find(c.Cluster.ReplicationJobs, func(j parse.ReplicationJob) bool { return j.ID == f.Key })
		if job != nil {
			return w.onAny(clients, c, job.Source, job.Target)
		}
	case "STORAGE_INACTIVE", "MOUNT_STALE":
		storage := model.Find(c.Cluster.Storages, func(s parse.StorageConfig) bool {
			return thing.Kind == "storage" && s.ID == cmp.Or(thing.Part, thing.Name) || f.Key == "/mnt/pve/"+s.ID
		})
		if storage != nil && len(storage.Servers()) == 1 {
			server := storage.Servers()[0]
			if op := cmp.Or(w.causing(clients, w.machineAt(server)), w.causing(down, w.backupServerAt(server))); op != nil {
				return op
			}
		}
		if thing.Kind == "storage" {
			return w.onAll(down, c, c.Nodes()...)
		}
	}
	return nil
}

func offlineMembers(c *inventory.Cluster) []string {
	return show.Only(c.Nodes(), func(name string) bool { return model.Offline(c.State, name) })
}

// behindMissingVotes allows for a node that has left corosync but is still listed as online, and
// for one that answers before it has joined.
func (w *Work) behindMissingVotes(c *inventory.Cluster) *operation {
	if offline := offlineMembers(c); len(offline) > 0 {
		op := w.onAll(down, c, offline...)
		if op == nil && !slices.ContainsFunc(offline, func(name string) bool { return c.Isolated(name) == nil }) {
			return w.onAll(down, c, c.State.Members.Node)
		}
		return op
	}
	return w.onAny(down, c, c.Nodes()...)
}

// cephSymptoms says what explains Ceph's health checks. A node that has started must run its daemons.
var cephSymptoms = map[string]effect{
	"OSD_DOWN": down, "OSD_HOST_DOWN": down, "MON_DOWN": down, "MGR_DOWN": down, "MDS_INSUFFICIENT_STANDBY": down,
	"PG_DEGRADED": clients, "OBJECT_MISPLACED": clients, "MON_CLOCK_SKEW": clients,
}

// behindCeph excuses lost redundancy, but never blocked I/O or a daemon on another node.
func (w *Work) behindCeph(f *judge.Finding, c *inventory.Cluster) *operation {
	_, health := ceph.ReadHealth(w.s, c)
	if !health.Ok || f.Severity == judge.Critical {
		return nil
	}
	fault := model.Find(health.Value.Faults(), func(fault parse.CephFault) bool { return fault.Key() == f.Key })
	switch nodes := health.Value.DownOn(); {
	case fault == nil, cephSymptoms[fault.Code] == 0:
		return nil
	case fault.DownOn != "":
		return w.onAll(down, c, fault.DownOn)
	case len(nodes) > 0:
		return w.onAll(down, c, nodes...)
	}
	return w.onAny(cephSymptoms[fault.Code], c, c.Nodes()...)
}

// reboots returns, for each member, the stage of its reboot that has the effect, or nil.
func (w *Work) reboots(e effect, c *inventory.Cluster, members []string) []*operation {
	return show.Each(members, func(name string) *operation {
		op := w.powerOf(w.member(c, name)).operation()
		return show.Either(op.effects&e != 0, &op, nil)
	})
}

func (w *Work) onAny(e effect, c *inventory.Cluster, members ...string) *operation {
	return cmp.Or(w.reboots(e, c, members)...)
}

func (w *Work) onAll(e effect, c *inventory.Cluster, members ...string) *operation {
	ops := w.reboots(e, c, members)
	return show.Either(slices.Contains(ops, nil), nil, cmp.Or(ops...))
}

func addressOf(e *session.Entry) string {
	if h := e.Host.Load(); h != nil && h.Target != nil {
		return h.Target.HostName
	}
	return ""
}

// machineAt returns the subject of the only node or guest with an address or host name, or "".
func (w *Work) machineAt(server string) string {
	address, err := netip.ParseAddr(server)
	name, _, _ := strings.Cut(server, ".")
	var subjects []string
	consider := func(h *services.Host) {
		matches := slices.Contains(h.Addresses, address) || err != nil && name != "" && strings.EqualFold(h.Name, name)
		if matches && h.Kind != services.DockerHost {
			subjects = show.AppendOnce(subjects, h.Subject)
		}
	}
	for _, h := range w.hosts {
		consider(h)
	}
	known, _ := baseline.Known(w.s) // a stopped VM shows no address
	for i := range known {
		consider(&known[i])
	}
	if len(subjects) != 1 {
		return ""
	}
	return subjects[0]
}

// backupServerAt returns the subject of the backup server with an address or host name, or "".
func (w *Work) backupServerAt(server string) string {
	for _, e := range w.s.BackupServers {
		if strings.EqualFold(server, addressOf(e)) || strings.EqualFold(server, e.Name()) {
			return model.HostSubject(e.Dest)
		}
	}
	return ""
}

// hostsIn returns the subjects of the profile's Docker hosts and backup servers that a node runs.
func (w *Work) hostsIn(n *node) (subjects []string) {
	for _, e := range slices.Concat(w.s.Dockers, w.s.BackupServers) {
		machine := w.machineAt(addressOf(e))
		if p := w.guests[machine]; machine == n.subject || p != nil && w.member(p.In, p.Node) == n {
			subjects = append(subjects, model.HostSubject(e.Dest))
		}
	}
	return subjects
}
