// Package topology describes a whole homelab: what contains what, and what needs what. The overview,
// the map and the Mermaid diagram are views of it. It is pure.
package topology

import (
	"cmp"

	"pvelens/tools/model"
)

// A Model holds everything that a scan knows of a profile. Its text is sanitised, but untrusted.
type Model struct {
	// Items are in the order for display, each after its parent.
	Items        []Item
	Dependencies []Dependency
	// Problems counts the items of status, including those about nothing in Items.
	Problems int
	// ProblemsOf numbers those about each item. One problem can be about several items.
	ProblemsOf map[ID][]int
	// WatchedSites is the count of status. It includes those that have only an address, and so are no items.
	WatchedSites int
}

// An ID identifies an item. That of a machine is its subject, as in a finding.
type ID string

// A Kind is the type of an item.
type Kind string

// The kinds of item.
const (
	Node       Kind = "node"
	LXC        Kind = "lxc"
	VM         Kind = "qemu"
	DockerHost Kind = "host"
	// Device is any other machine, such as a NAS or a backup server.
	Device Kind = "device"
	// Network is a bridge of a node.
	Network Kind = "network"
	// Storage is in a node, unless it is shared.
	Storage Kind = "storage"
	Stack   Kind = "stack"
	// Service is a unit, a program or a container, in a stack or directly in a machine.
	Service Kind = "service"
	// Site is in the service or machine that serves it. If that is not one known item, it is in its proxy.
	Site Kind = "site"
)

// IsGuest reports whether the kind is a guest of Proxmox VE.
func (k Kind) IsGuest() bool { return k == LXC || k == VM }

// A State says whether an item works. It is "" where nothing was measured, as for a site without probes.
type State string

// The states.
const (
	Up State = "up"
	// Degraded is an unhealthy container, or a stack or storage that works only in part.
	Degraded State = "degraded"
	// Down is a failure, whereas Stopped may be intended.
	Down    State = "down"
	Stopped State = "stopped"
	Paused  State = "paused"
	Unknown State = "unknown"
)

// An Item is one thing in the homelab. A field that does not apply, or was not read, is zero.
type Item struct {
	ID, Parent ID
	Kind       Kind
	// Name is short, such as "wiki". Label is the full name, such as "CT 103 (wiki)".
	Name, Label string
	// Cluster is set for nodes, storages and guests without a node, if the profile has several.
	Cluster string
	VMID    int
	State   State
	// Condition is what a screen prints for State. It is zero if State is already in the right word.
	Condition model.Condition
	// Runtime is set for a stack or service whose name another runtime on its machine also uses.
	Runtime string
	// Address is the main one of a machine, a container's own on the LAN, or that of a network with its prefix length.
	Address string
	// Gateway is the node's default gateway, if it is on this network.
	Gateway string
	// ManualStart is set for a guest that neither its node's boot nor HA starts.
	ManualStart bool
	// Detail is a container's image, a storage's type, or a network's ports.
	Detail string
	// Link is the URL of a site, or of a service's web interface.
	Link string
	// Ports are those of a service that other machines can connect to. UDPPorts are those without TCP.
	Ports, UDPPorts []uint16
	// Networks names the bridges of a guest, with their VLANs.
	Networks []string

	CPUs        float64
	MemoryBytes int64
	// DiskBytes is the size of a storage, or of a guest's disks.
	DiskBytes int64
	// UsedRatio is of a storage's space, or a node's memory.
	UsedRatio *float64
	// UsedBytes and FreeBytes are of a storage. Reserved space is in neither, unless FreeIsUpperBound is set.
	UsedBytes, FreeBytes *int64
	FreeIsUpperBound     bool
	// Backup is a guest's backup state in a few words.
	Backup string
	// BackupStorages are where a guest's backups were found. One may be no item, such as a remote datastore.
	BackupStorages []ID

	// Problems counts the items of status that are about this item itself.
	Problems int
	// NotInspected says why the contents of a machine are not fully known.
	NotInspected string
}

// Shown is its state as screens print it.
func (i Item) Shown() model.Condition { return cmp.Or(i.Condition, model.ConditionOf(i.State)) }

// A Role says what a server is to its client.
type Role string

// The roles.
const (
	Proxy    Role = "proxy"
	Login    Role = "login server"
	Upstream Role = "upstream"
	// Database includes caches.
	Database Role = "database"
	DNS      Role = "DNS server"
	Share    Role = "share"
	Disks    Role = "disks"
	Backups  Role = "backups"
	// BackupServer provides a storage.
	BackupServer Role = "backup server"
	// Namespace is the container whose network another one uses.
	Namespace Role = "network"
	Gateway   Role = "gateway"
	// Redirect is where a site sends its visitors.
	Redirect Role = "redirect"
	// Quorum is a node whose vote the others need.
	Quorum Role = "quorum"
	// Peer is any other service.
	Peer Role = "service"
)

// A Source says how a dependency is known.
type Source string

// The sources.
const (
	Configured Source = "configured"
	Observed   Source = "observed"
	// Inferred is a guess from what runs beside the client, and is never required.
	Inferred Source = "inferred"
)

// A Dependency says that Client needs Server. Both are items of the model. That an item needs its
// parent goes without saying.
type Dependency struct {
	Client, Server ID
	Role           Role
	Source         Source
	// Detail is the evidence, such as "connection to port 5432".
	Detail string
	// Required is set if the client can be expected to stop working without the server.
	Required bool
	// Redundant servers of one client and role can replace each other. HasOutsideSpare is set if a
	// server that is no item can replace this one.
	Redundant, HasOutsideSpare bool
}

// Caveat belongs under every list of dependencies.
const Caveat = "These dependencies are configured, observed or inferred; there may be others."
