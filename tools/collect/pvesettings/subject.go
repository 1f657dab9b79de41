package pvesettings

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Select keeps the sections that a subject names. If that is a node or guest, it also keeps those
// that apply to it.
func Select(s *session.Session, inv *inventory.Inventory, listing settings.Listing, subject inventory.Text) (settings.Listing, error) {
	name, all := string(subject), listing
	node, _ := inv.Node(name)
	guest, guestErr := inv.Find(subject)
	// A storage is often named after the guest that serves it.
	if slices.ContainsFunc(all.Sections, func(x settings.Section) bool { return x.Kind == kindStorage && strings.EqualFold(x.ID, name) }) {
		guest = nil
	}
	var ofNode, ofGuest scope
	machine := ""
	if guest != nil {
		ofGuest = newScope(s, inv, guest.In, all.Sections)
		if len(all.Sections) == 0 || slices.ContainsFunc(all.Sections, canConcernGuest) {
			machine = guest.Who()
		}
	}
	if node != nil {
		ofNode, machine = newScope(s, inv, node.Cluster, all.Sections), show.ID(node.Node)
	}
	listing.Sections = show.Only(all.Sections, func(x settings.Section) bool {
		return x.IsNamed(name) ||
			node != nil && x.Cluster == ofNode.label && ofNode.appliesToNode(x, node.Node) ||
			guest != nil && x.Cluster == ofGuest.label && ofGuest.appliesToGuest(x, guest.Guest)
	})
	switch {
	case len(listing.Sections) > 0, !s.IsComplete():
	case machine != "":
		listing.Summary = "Nothing in this topic applies to " + machine + "."
	case guestErr != nil && session.AsError(guestErr).Code == show.Ambiguous:
		return listing, guestErr
	default:
		return listing, locate.UnknownName("entry of this topic", name, show.Each(all.Subjects(), show.Clean))
	}
	return listing, nil
}

// canConcernGuest is false for what a guest has of its own, if at all. That is not read.
func canConcernGuest(x settings.Section) bool {
	return !slices.Contains([]settings.Kind{"APT source", "certificate", "ACME order", "realm", "target", "matcher", "metric server"}, x.Kind)
}

// A scope holds the sections of one topic in one cluster, and follows their references.
type scope struct {
	s        *session.Session
	cluster  *inventory.Cluster
	label    string
	sections []settings.Section
	nodeOf   map[string]string // by VMID
}

func newScope(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, all []settings.Section) scope {
	in := scope{s: s, cluster: c, label: inv.Label(c), nodeOf: map[string]string{}}
	in.sections = show.Only(all, func(x settings.Section) bool { return x.Cluster == in.label })
	for _, g := range c.State.Guests {
		in.nodeOf[strconv.Itoa(g.VMID)] = g.Node
	}
	return in
}

// find returns an empty section if there is none.
func (in scope) find(kind settings.Kind, id string) settings.Section {
	return model.ValueOr(model.Find(in.sections, func(x settings.Section) bool { return x.Kind == kind && x.ID == id }), settings.Section{})
}

// words returns what some keys list, also in the forms vm:100 and NODE:PRIORITY.
func words(v settings.Values, keys ...string) []string {
	values := strings.Join(slices.Concat(show.Each(keys, v.All)...), ",")
	return strings.FieldsFunc(values, func(r rune) bool { return strings.ContainsRune(",;: ", r) })
}

// appliesToNode is true of a section that is not limited to any nodes.
func (in scope) appliesToNode(x settings.Section, node string) bool {
	isOnNode := func(vmid string) bool { return in.nodeOf[vmid] == node }
	switch x.Kind {
	case kindNode:
		return x.ID == node
	case kindHAResource:
		return isOnNode(x.ID)
	case kindHARule:
		return slices.Contains(words(x.Values, "nodes"), node) || slices.ContainsFunc(words(x.Values, "resources"), isOnNode)
	case kindReplicationJob:
		return x.Host == node || x.Get("target") == node
	case kindVNet:
		return in.appliesToNode(in.find(kindZone, x.Get("zone")), node)
	case kindSubnet:
		return in.appliesToNode(in.find(kindVNet, x.Get("vnet")), node)
	}
	if x.Host != "" {
		return x.Host == node
	}
	nodes := words(x.Values, "node", "nodes", "map.node")
	return len(nodes) == 0 || slices.Contains(nodes, node)
}

// referringKeys has the sub-option by which a guest names a section of each kind.
var referringKeys = map[settings.Kind]string{
	kindPCIMapping: "hostpci.mapping", kindUSBMapping: "usb.mapping", kindDirectoryMapping: "virtiofs.dirid", kindVNet: "net.bridge",
}

func (in scope) appliesToGuest(x settings.Section, g model.Guest) bool {
	vmid := strconv.Itoa(g.VMID)
	isNamedBy := func(kind settings.Kind, keys ...string) bool {
		return slices.ContainsFunc(in.sections, func(other settings.Section) bool {
			return other.Kind == kind && in.appliesToGuest(other, g) && slices.Contains(words(other.Values, keys...), x.ID)
		})
	}
	switch x.Kind {
	case "VM", "CT", "guest", kindHAResource:
		return x.ID == vmid
	case kindNode, kindDatacenter, kindBackupDefaults:
		return in.appliesToNode(x, g.Node)
	case kindStorage:
		return in.usesStorage(g, pveconfig.Part{Type: x.Get("type"), ID: x.ID, Values: x.Values})
	case kindBackupJob, kindLegacyJob:
		return slices.Contains(words(x.Values, "vmid"), vmid) || chooses(x, g) && in.appliesToNode(x, g.Node)
	case kindReplicationJob:
		return strings.HasPrefix(x.ID, vmid+"-")
	case kindHARule:
		return slices.Contains(words(x.Values, "resources"), vmid)
	case kindHAGroup:
		return isNamedBy(kindHAResource, "group")
	case kindCPUModel:
		return in.guestHas(g, "cpu.cputype", "custom-"+x.ID)
	case kindSubnet:
		return in.appliesToGuest(in.find(kindVNet, x.Get("vnet")), g)
	case kindZone:
		return isNamedBy(kindVNet, "zone")
	case kindController, kindIPAM, kindDNSServer, kindFabric:
		return isNamedBy(kindZone, "controller", "ipam", "dns", "reversedns", "fabric")
	}
	key, isReferred := referringKeys[x.Kind]
	return isReferred && in.guestHas(g, key, x.ID)
}

func chooses(job settings.Section, g model.Guest) bool {
	vmids := func(key string) []int {
		return show.Each(words(job.Values, key), func(word string) int {
			vmid, _ := strconv.Atoi(word) // 0 is no guest
			return vmid
		})
	}
	chosen, _ := model.Chooses(parse.BackupJob{All: job.Get("all") == "1", Pool: job.Get("pool"), VMIDs: vmids("vmid"), Exclude: vmids("exclude")}, g)
	return chosen
}

func (in scope) fileOf(g model.Guest) (parse.GuestRef, pveconfig.File) {
	ref := parse.GuestRef{VMID: g.VMID, Node: g.Node, Type: g.Type}
	file, _ := session.Once(in.s, guestFileKey{in.cluster, ref}, func() (pveconfig.File, error) {
		files, ok := guestFiles.read(in.s, in.cluster.Server)
		file := files[pveconfig.GuestPath(ref)]
		if ok && file == nil {
			in.s.Miss(g.Node, unreadSettings(g.Who()))
		}
		return file, nil
	})
	return ref, file
}

type guestFileKey struct {
	cluster *inventory.Cluster
	guest   parse.GuestRef
}

// guestHas reports whether a sub-option has a value, now or after the guest's next start.
func (in scope) guestHas(g model.Guest, key, value string) bool {
	ref, file := in.fileOf(g)
	own := file.Guest(ref)
	return slices.Contains(own.All(key), value) || own.Pending != nil && slices.Contains(own.Pending.All(key), value)
}

func (in scope) usesStorage(g model.Guest, storage pveconfig.Part) bool {
	ref, file := in.fileOf(g)
	ofCluster, _ := clusterFiles.read(in.s, in.cluster.Server)
	return slices.ContainsFunc(guestReferences(ref, file, ofCluster), func(r pveconfig.Reference) bool { return r.IsOn(storage) })
}
