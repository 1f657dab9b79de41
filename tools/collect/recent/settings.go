package recent

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A SettingChange is a change that Proxmox VE applies to a guest.
type SettingChange struct {
	Lead
	// Stages are those of the guest's path that it can affect.
	Stages []impact.Stage
	// IsKnown is set if scans show what has changed, and IsShared if it also applies to other guests.
	IsKnown, IsShared bool
}

// Settings returns the changes to a guest's configuration, its firewall and its node's network. The times of their
// files show them without an earlier scan. edits are those of the baseline, which are returned even with an error.
func Settings(s *session.Session, guest *inventory.Place, edits []normal.Edit) (changes []SettingChange, err error) {
	var stamps []parse.Stamp
	node, err := guest.In.At(guest.Node)
	if err == nil {
		stamps, err = session.Hear(s, node, "config-times", parse.Stamps)
	}
	writtenAt := func(file string) (at time.Time) {
		if stamp := model.Find(stamps, func(stamp parse.Stamp) bool { return stamp.Path == file }); stamp != nil {
			at = time.Unix(stamp.Modified, 0).UTC()
		}
		return at
	}
	add := func(at time.Time, what string, isShared bool, stages ...impact.Stage) {
		if s.Judged.Sub(at) <= Window {
			changes = append(changes, SettingChange{Lead: Lead{Kind: Setting, At: at, What: what}, Stages: stages, IsShared: isShared})
		}
	}

	written := writtenAt(fmt.Sprintf("/etc/pve/nodes/%s/%s/%d.conf", guest.Node, show.Either(guest.Type == "lxc", "lxc", "qemu-server"), guest.VMID))
	isAccountedFor := false
	for _, e := range show.Only(edits, func(e normal.Edit) bool { return e.Setting != "" }) {
		lead := OfEdit(Setting, e, written)
		isAccountedFor = isAccountedFor || lead.At.Equal(written)
		if !addsIdleDevice(guest, e) {
			changes = append(changes, SettingChange{Lead: lead, Stages: stagesOf(e.Setting), IsKnown: true})
		}
	}
	if !isAccountedFor && s.Judged.Sub(written) <= Window && !wasLocked(s, node, guest.VMID, written) {
		add(written, "the Proxmox configuration was written", false, impact.Guest, impact.Network, impact.Firewall, impact.Mounts)
	}
	add(writtenAt(fmt.Sprintf("/etc/pve/firewall/%d.fw", guest.VMID)), "the guest's Proxmox firewall was edited", false, impact.Firewall)
	add(writtenAt("/etc/pve/firewall/cluster.fw"), "the datacenter's firewall was edited", true, impact.Firewall)
	add(writtenAt("/etc/pve/sdn/.running-config"), "the SDN configuration was applied", true, impact.Network)
	add(writtenAt("/etc/network/interfaces"), "/etc/network/interfaces of "+show.ID(guest.Node)+" was written", true, impact.Network)
	return changes, err
}

// addsIdleDevice reports whether an edit gives an LXC guest a network device without an address, which carries
// none of its traffic. A VM configures its own.
func addsIdleDevice(guest *inventory.Place, e normal.Edit) bool {
	if guest.Type != "lxc" || guest.Config == nil || e.From != "" {
		return false
	}
	return slices.ContainsFunc(guest.Config.Current.NICs, func(n parse.GuestNIC) bool {
		return n.Key == e.Setting && !strings.Contains(e.To, "ip=") && !strings.Contains(e.To, "ip6=")
	})
}

// OfEdit dates an edit by the last write to what holds it, if that came between its two scans.
func OfEdit(kind Kind, e normal.Edit, written time.Time) Lead {
	if written.Before(e.After) || written.After(e.By) {
		return Lead{Kind: kind, What: e.Clause(), After: e.After, At: e.By}
	}
	return Lead{Kind: kind, What: e.Clause(), At: written}
}

var (
	networkSetting = regexp.MustCompile(`^(net\d+|ipconfig\d+|lxc\.net.*|nameserver)$`)
	diskSetting    = regexp.MustCompile(`^(rootfs|(mp|ide|sata|scsi|virtio|virtiofs)\d+)$`)
)

func stagesOf(setting string) []impact.Stage {
	switch {
	case networkSetting.MatchString(setting):
		return []impact.Stage{impact.Guest, impact.Network, impact.Firewall}
	case diskSetting.MatchString(setting):
		return []impact.Stage{impact.Guest, impact.Mounts}
	}
	return []impact.Stage{impact.Guest}
}

// wasLocked reports whether a backup, a snapshot or a migration of a guest was under way. Each writes its
// configuration, if only to lock it. The task of a backup job does not name its guests.
func wasLocked(s *session.Session, node *session.Entry, vmid int, at time.Time) bool {
	log, _ := session.Hear(s, node, "node-tasks", parse.Tasks) // without it, the write counts
	return slices.ContainsFunc(log.Tasks, func(t parse.Task) bool {
		locks := t.Type == "vzdump" || strings.HasSuffix(t.Type, "snapshot") || strings.HasSuffix(t.Type, "migrate")
		return locks && model.ValueOr(t.VMID, vmid) == vmid && t.Start <= at.Unix() && at.Unix() <= model.ValueOr(t.End, s.Judged.Unix())
	})
}
