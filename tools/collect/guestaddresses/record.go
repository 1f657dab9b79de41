package guestaddresses

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

const (
	// keepFormerFor is how long a guest keeps an address that it lost without getting another, as
	// when keepalived stops. It also applies to containers that are gone, and to a [Use].
	keepFormerFor = 30 * 24 * time.Hour
	// keepRangesFor applies when a running guest no longer has a DHCP server.
	keepRangesFor = 7 * 24 * time.Hour
	mostEntries   = 512
)

// A Source is one way to learn a guest's addresses. Each is read, and replaced, as a whole.
type Source string

// The sources.
const (
	IPv4       Source = "ipv4" // its interfaces
	IPv6       Source = "ipv6"
	Neighbour  Source = "neighbour" // its node's neighbour table
	Lease      Source = "lease"
	Containers Source = "containers"
	Networks   Source = "networks" // Docker's macvlan and ipvlan networks
	DHCP       Source = "dhcp"     // the ranges and reservations of its DHCP servers
	DNS        Source = "dns"      // the records of its servers that have DHCP off
	Attempt    Source = "attempt"  // has no entries; dates the last request for its interfaces
)

// FamilyOf returns the source of a guest's interfaces that would have an address.
func FamilyOf(a netip.Addr) Source { return show.Either(a.Is6(), IPv6, IPv4) }

// IsOwn reports whether the source has addresses of the guest itself.
func (s Source) IsOwn() bool { return s == IPv4 || s == IPv6 || s.IsIndirect() }

// IsSetting reports whether the source has addresses that the guest sets aside for others.
func (s Source) IsSetting() bool { return s == Networks || s == DHCP || s == DNS }

// IsIndirect reports whether the source knows the guest only by a MAC address.
func (s Source) IsIndirect() bool { return s == Neighbour || s == Lease }

// An Entry is an address, or with Last a range.
type Entry struct {
	Address netip.Addr `json:"address"`
	Last    netip.Addr `json:"last,omitzero"`
	MAC     string     `json:"mac,omitempty"`
	// What names the container, network or server that has it.
	What string `json:"what,omitempty"`
	// Network is the name of the Docker network whose range this is.
	Network string `json:"network,omitempty"`
	// SeenAt is zero if the guest had already stopped.
	SeenAt time.Time `json:"seen_at,omitzero"`
	// Configured is set if the guest's configuration had the address, and so says whether it still counts.
	Configured bool `json:"configured,omitempty"`
	Former     bool `json:"former,omitempty"`
	// OfBridge is set for the gateway of a container network, and NearGateway for the address that is closest
	// to the guest's own default gateway.
	OfBridge    bool `json:"bridge,omitempty"`
	NearGateway bool `json:"near_gateway,omitempty"`
	// Floating is set for a /32, as keepalived and kube-vip add it.
	Floating bool `json:"floating,omitempty"`
}

// A record holds the latest readings of one guest. It is never modified.
type record map[Source]reading

type reading struct {
	At time.Time `json:"at"`
	// NodeTime is by the clock of Node, like the tasks that it is compared with.
	Node     string `json:"node"`
	NodeTime int64  `json:"node_time"`
	// Origin and MACs tell the guest from another that has had its VMID. MACs are of its connected devices.
	Origin string   `json:"origin"`
	MACs   []string `json:"macs,omitempty"`
	// Version identifies what was read, if there is a cheaper way to see that it is unchanged.
	Version string  `json:"version,omitempty"`
	Entries []Entry `json:"entries,omitempty"`
	// Unapplied are the addresses that were configured then, and that the interfaces lacked.
	Unapplied []netip.Addr `json:"unapplied,omitempty"`
	// HasRuntime is set if Docker or Podman listed the containers.
	HasRuntime bool `json:"has_runtime,omitempty"`

	isLive bool
}

func (r reading) has(a netip.Addr) bool {
	return slices.ContainsFunc(r.Entries, func(e Entry) bool { return e.Address == a && !e.Former })
}

type update struct {
	guest      *inventory.Place
	source     Source
	version    string
	entries    []Entry
	hasRuntime bool
}

func keyOf(p *inventory.Place) string { return model.Subject(p.In.Name, "guest", strconv.Itoa(p.VMID)) }

func originOf(p *inventory.Place) string {
	return fmt.Sprint(p.Type, " ", model.ValueOr(p.Config.Current.CreatedAt, 0))
}

// of drops the readings of an earlier guest with the same VMID.
func (r record) of(p *inventory.Place) record {
	kept := record{}
	if p.Config != nil {
		maps.Copy(kept, r)
	}
	maps.DeleteFunc(kept, func(_ Source, old reading) bool {
		sharesMAC := slices.ContainsFunc(p.Config.Current.AllNICs(), func(n parse.GuestNIC) bool { return slices.Contains(old.MACs, n.MAC) })
		return old.Origin != originOf(p) || old.MACs != nil && !sharesMAC
	})
	return kept
}

func (d Directory) apply(records map[string]record, u update) {
	p, now := u.guest, d.s.Begun.UTC()
	r := records[keyOf(p)].of(p)
	old := r[u.source]
	if ahead := old.At.Sub(now); ahead > 0 && ahead < time.Hour { // any more, and the clock was set back
		return
	}
	next := reading{
		At: now, Node: p.Node, NodeTime: model.ValueOr(p.In.State.RRD.Guests[p.VMID].Time, 0),
		Origin: originOf(p), Version: u.version, HasRuntime: u.hasRuntime, isLive: true,
	}
	for _, nic := range p.Config.Current.AllNICs() {
		if !nic.LinkDown {
			next.MACs = append(next.MACs, nic.MAC)
		}
	}
	configured := configuredAddresses(p)
	for _, e := range u.entries[:min(len(u.entries), mostEntries)] {
		before := cmp.Or(model.Find(old.Entries, e.sameAddress), &Entry{})
		e.SeenAt = show.Either(p.Status == model.Running, now, before.SeenAt)
		e.Configured = u.source.IsOwn() && slices.Contains(configured, e.Address)
		if u.source == IPv4 { // each way to read the interfaces shows only some of this
			e.Floating = e.Floating || before.Floating && e.MAC == ""
			e.MAC, e.OfBridge = cmp.Or(e.MAC, before.MAC), e.OfBridge || before.OfBridge && !e.NearGateway
		}
		next.Entries = append(next.Entries, e)
	}
	if u.source == IPv4 || u.source == IPv6 {
		next.compareInterfaces(u, old)
	}
	if u.source.IsOwn() || u.source == Containers {
		next.Entries = append(next.Entries, d.former(old.Entries, next.Entries)...)
	}
	if u.source == IPv4 {
		maps.DeleteFunc(r, func(source Source, other reading) bool { return source.IsIndirect() && !other.At.After(now) })
	}
	r[u.source] = next
	records[keyOf(p)] = r
}

// compareInterfaces notes the configured addresses that a reading lacks. One from the kernel's routing table
// has no MAC addresses and is in numerical order, so it takes the order in which the guest last listed them.
func (r *reading) compareInterfaces(u update, old reading) {
	isFromRoutes := !slices.ContainsFunc(u.entries, func(e Entry) bool { return e.MAC != "" })
	if isFromRoutes {
		rank := func(e Entry) int {
			i := slices.IndexFunc(old.Entries, func(before Entry) bool { return before.sameAddress(e) && before.MAC != "" })
			return show.Either(i < 0, len(old.Entries), i)
		}
		show.Sort(r.Entries, func(a, b Entry) int { return rank(a) - rank(b) })
	}
	// Before version 8.3, Proxmox gives only the last address of each interface of a container.
	isWhole := u.guest.Type == "qemu" || u.source == IPv4 && isFromRoutes
	r.Unapplied = show.Only(configuredAddresses(u.guest), func(a netip.Addr) bool {
		return FamilyOf(a) == u.source && !r.has(a) && (isWhole || slices.Contains(old.Unapplied, a))
	})
}

func (e Entry) sameAddress(other Entry) bool { return e.Address == other.Address }

// former returns the addresses that a guest or container has lost without getting a new one in their network.
func (d Directory) former(before, now []Entry) (lost []Entry) {
	gained := show.Only(now, func(e Entry) bool { return !slices.ContainsFunc(before, e.sameAddress) })
	for _, e := range before {
		network := d.networkOf(e.Address)
		isReplaced := slices.ContainsFunc(gained, func(g Entry) bool { return g.What == e.What && network.Contains(g.Address) })
		if network.IsValid() && !isReplaced && !slices.ContainsFunc(now, e.sameAddress) && d.s.Begun.Sub(e.SeenAt) < keepFormerFor {
			e.Former = true
			lost = append(lost, e)
		}
	}
	return lost[:min(len(lost), mostEntries)]
}

// networkOf returns the permitted network that has an address, or an invalid one.
func (d Directory) networkOf(a netip.Addr) netip.Prefix {
	return model.ValueOr(model.Find(d.s.Profile.PermittedNetworks, func(n netip.Prefix) bool { return n.Contains(a) }), netip.Prefix{})
}

// changingTasks begin a run of a guest, replace its disks, or let it run on another node.
var changingTasks = []string{"start", "reboot", "reset", "create", "restore", "rollback", "destroy", "migrate"}

// neverStarted matches errors of a start that come before the guest runs. After a timeout, it may run.
var neverStarted = regexp.MustCompile(`QEMU exited with code|startup for container \S+ failed|does not exist|already in use|no quorum`)

func mayHaveChanged(task parse.Task) bool {
	action := model.TaskAction(task.Type)
	return slices.Contains(changingTasks, action) && (action != "start" || !neverStarted.MatchString(task.Status))
}

// HadRuntime reports whether Docker or Podman was seen in a guest.
func (d Directory) HadRuntime(p *inventory.Place) bool {
	r := d.recordOf(p)
	return r[Containers].HasRuntime || r[Containers].Entries != nil || !r[Networks].At.IsZero()
}

// ContainersReadAt returns when a guest was last searched for containers, by the clock of its node.
func (d Directory) ContainersReadAt(p *inventory.Place) (unixTime int64, wasRead bool) {
	r, wasRead := d.recordOf(p)[Containers]
	return r.NodeTime, wasRead
}

// ReadInLastRun reports whether a source was read with this network device connected, and the task log
// shows that the guest has not been started or replaced since. nic may be empty.
func (d Directory) ReadInLastRun(p *inventory.Place, source Source, nic parse.GuestNIC) bool {
	r := d.recordOf(p)[source]
	node, err := p.In.At(p.Node)
	if err != nil || r.Node != p.Node || p.Status == model.Unknown || len(r.Entries) >= mostEntries || nic.MAC != "" && !slices.Contains(r.MACs, nic.MAC) {
		return false
	}
	log := inventory.ReadTasks(d.s.Isolated(), node)
	reachesBack := false
	for _, task := range log.Value.Tasks {
		if task.Start <= r.NodeTime {
			reachesBack = true
		} else if model.ValueOr(task.VMID, 0) == p.VMID && mayHaveChanged(task) {
			return false
		}
	}
	return reachesBack && !log.Lost
}
