package inventory

import (
	"bytes"
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// MissOfflineNodes says that the answer lacks what only an offline node knows; only
// is "" or the one node that counts.
func MissOfflineNodes(s *session.Session, c *Cluster, only string) {
	if !model.Quorate(c.State) {
		e := session.Errorf(show.HostUnreachable, "cluster %s has no quorum on %s: the state of the other nodes is unknown", show.ID(c.Name), c.State.Members.Node)
		s.Miss(c.State.Members.Node, e.WithCause(show.CauseNoQuorum).WithHint("bring the other nodes back online; cluster_health shows the votes"))
	}
	for _, n := range c.Nodes() {
		if (only == "" || only == n) && model.Offline(c.State, n) && model.Quorate(c.State) {
			s.Miss(n, session.NodeOffline(n))
		}
	}
}

// ReadConfig reads one guest's configuration, unless the inventory has it.
func ReadConfig(s *session.Session, p *Place) (*parse.GuestConfig, error) {
	if p.Config != nil {
		MissBadLines(s, p.Config)
		return p.Config, nil
	}
	out, err := s.Ask(s.Ctx, p.In.Server, p.Type+"-config", p.Node, fmt.Sprint(p.VMID))
	if err != nil {
		return nil, err
	}
	cfg, err := parse.GuestConfigFile(p.Type, p.Node, p.VMID, out)
	if err != nil {
		return nil, session.Errorf(show.Internal, "%s", show.Clean(err.Error()))
	}
	rooted := p.Type != "lxc" || cfg.Current.Lock == "create" || slices.ContainsFunc(cfg.Current.Disks, func(d parse.GuestDisk) bool { return d.Key == "rootfs" })
	if len(bytes.TrimSpace(out)) == 0 || !rooted {
		s.Miss(p.Node, session.Errorf(show.Internal, "the configuration of %s is incomplete", p.Who()))
	}
	MissBadLines(s, &cfg)
	p.Config = &cfg
	return &cfg, nil
}

func MissBadLines(s *session.Session, c *parse.GuestConfig) {
	if c.BadLines > 0 {
		s.Miss(c.Node, session.Errorf(show.Internal, "configuration of %s: %s could not be parsed", show.Guest(c.Kind, c.VMID, c.Current.Name), show.Many(c.BadLines, "line")))
	}
}

// MissOldFiles says that a member without quorum may have files of yesterday.
func MissOldFiles(s *session.Session, c *Cluster) {
	if node := c.State.Members.Node; !model.Quorate(c.State) {
		const old = "cluster %s has no quorum on %s: its configuration files may be out of date"
		s.Miss(node, session.Errorf(show.HostUnreachable, old, show.ID(c.Name), node).WithCause(show.CauseNoQuorum))
	}
}

// PlacesOf are a cluster's guests whose configurations were sent, by VMID; the inventory
// says which were not.
func PlacesOf(s *session.Session, inv *Inventory, c *Cluster) []*Place {
	MissOldFiles(s, c)
	out := show.Only(inv.Places(c), func(p *Place) bool { return p.Config != nil })
	for _, p := range out {
		MissBadLines(s, p.Config)
	}
	return out
}

// Filed is what the cluster's files tell about a guest.
func (p *Place) Filed() model.GuestLook {
	c := p.In
	l := model.GuestLook{Row: p.Guest, Config: p.Config, Live: c.Live[p.VMID] != "" && c.Live[p.VMID] != model.Unknown}
	if r, ok := c.State.RRD.Guests[p.VMID]; ok && !l.Live { // a list was read because .rrd is old
		l.RRD = &r
	}
	if n, ok := c.State.RRD.Nodes[p.Node]; ok {
		l.Node = &n
	}
	if c.Cluster != nil {
		l.HAWanted = model.Find(c.Cluster.HAResources, func(r parse.HAResource) bool { return r.VMID == p.VMID })
	}
	if c.Ha != nil && c.Ha.Manager != nil {
		l.HA = model.Find(c.Ha.Manager.Services, func(s parse.HAService) bool { return s.SID == model.HAID(p.Type, p.VMID) })
	}
	return l
}
