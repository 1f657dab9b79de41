// Package services describes what runs on each node, guest and Docker host. It is pure: package
// survey collects the data.
package services

import (
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
)

// A Host is a node, a guest or a Docker host. Its text is sanitised.
type Host struct {
	// Subject is guest/VMID, node/NAME or host/NAME, as in a finding.
	Subject string
	// Place is Subject with the name of its cluster, even if the profile has only one.
	Place string
	// Identity tells a guest from another that has had its VMID. It is "" for other hosts, and if
	// the configuration was not read.
	Identity string
	Traits   Traits
	// Settings is nil if Identity is "".
	Settings Settings
	Kind     HostKind
	Name     string
	// Who is the label for people, such as "CT 103 (wiki)".
	Who string
	// Node is the node of a guest, or the node itself.
	Node    string
	Cluster string
	VMID    int
	State   State
	// BootedAt is when its first process started, or zero if that is unknown.
	BootedAt time.Time
	// ReadAt is when its processes were read, or zero. Like all start times, it is by its own clock.
	ReadAt time.Time
	// InitPID is that process, or 0. For an LXC guest, PIDs are those of its node.
	InitPID procfs.PID
	// InstallingSince is when its running package installer started, or zero.
	InstallingSince time.Time
	// Addresses starts with the one on the network of the default gateway. If none were
	// read, it holds those of the guest's configuration.
	Addresses []netip.Addr
	// Gateway is that of its IPv4 default route, if that was read.
	Gateway netip.Addr
	// NoGateway is set if its addresses were read and it has no IPv4 default gateway.
	NoGateway   bool
	Services    []Service
	Daemons     []Daemon
	Connections []Connection
	Mounts      []Mount
	// Devices and Passthrough are read only by scans, and only for nodes. Passthrough lists the PCI
	// devices that running VMs have taken.
	Devices     []Device
	Passthrough []string
	// FormerlyOnLAN is set only for a host that the baseline remembers. It holds the containers that had a
	// LANAddress when they last worked.
	FormerlyOnLAN []Service
	// Runtimes are the container runtimes that listed their containers.
	Runtimes []Kind
	// DockerStopped is set if root's Docker has containers, and does not run.
	DockerStopped bool
	// RemovedContainers are those that it was seen to have lost before it stopped.
	RemovedContainers []string
	// Routes are those of its reverse proxies, and Proxies the units whose routes were read. Sites holds
	// what leads to its services, by unit. Package sites sets all three.
	Routes  []routes.Route
	Proxies []string
	Sites   map[string][]Site
	// Tunnels is set with the routes. CloudflaredInodes holds the open files of all processes of that program.
	Tunnels           []Tunnel
	CloudflaredInodes []procfs.Inode
	// GoneRoutes are those that its proxies have recently lost.
	GoneRoutes []routes.Route
	// Unread says why a part is missing. The absence of something from such a part proves nothing.
	Unread map[Part]string
}

// Traits are the parts of [Host.Identity], by which a guest is recognised after one has changed.
type Traits struct {
	// Origin is its type and its time of creation.
	Origin string `json:"origin"`
	Name   string `json:"name"`
	MAC    string `json:"mac,omitempty"`
}

// A HostKind is the type of a [Host].
type HostKind string

// The kinds of host.
const (
	Node       HostKind = "node"
	LXC        HostKind = "lxc"
	VM         HostKind = "qemu"
	DockerHost HostKind = "host"
)

// A State is that of a host or a service.
type State string

// The states.
const (
	Running    State = "running"
	Restarting State = "restarting"
	Paused     State = "paused"
	Stopped    State = "stopped"
	Failed     State = "failed"
	Unknown    State = "unknown"
)

// A Part is a piece of a host's data that can be missing on its own.
type Part string

// The parts.
const (
	ProcessesPart  Part = "processes"
	PortsPart      Part = "ports"
	ContainersPart Part = "containers"
	MountsPart     Part = "mounts"
	DevicesPart    Part = "devices"
	RoutesPart     Part = "routes"
	TunnelsPart    Part = "tunnels"
	// RootlessDockerPart is apart from ContainersPart, so that no user can hide root's containers.
	RootlessDockerPart Part = "rootless containers"
	// ContainerPortsPart is marked if reading failed. Only [Service.Sockets] says that it succeeded.
	ContainerPortsPart Part = "container ports"
)

// Has reports whether nothing is missing from a part.
func (h Host) Has(part Part) bool { return h.State == Running && h.Unread[part] == "" }

// OffersDNS reports whether the host listens for the lookups of other machines.
func (h Host) OffersDNS() bool {
	const port = 53
	return slices.ContainsFunc(h.Services, func(s Service) bool {
		return slices.ContainsFunc(s.Ports, func(p Port) bool { return p.Number == port && !p.OnlyLoopback() })
	})
}

// A Service is a unit, a container, or a program outside both that listens on a port.
type Service struct {
	// Name is the unit without its suffix, the container's name or the program's.
	Name string
	Kind Kind
	// Unit is the name that its manager knows, such as nginx.service. Kind and Unit identify
	// the service within its host.
	Unit      string
	State     State
	StartedAt time.Time
	// NewestAt is when its newest process started, or zero.
	NewestAt time.Time
	// PID is its oldest process, or 0.
	PID procfs.PID
	// Programs are the names of its processes.
	Programs []string
	Ports    []Port
	// Plumbing marks a part of the system that people do not ask about, such as the journal.
	Plumbing bool
	// OfUser marks a unit that runs only under the service managers of users.
	OfUser bool
	// Container is set for Docker and Podman.
	Container *model.Container
	// ImageVersion is the version label of a container's image. It is read with the routes of a proxy
	// in Docker, and is "" until then.
	ImageVersion string
	// Sockets is set for a running container whose network namespace was read.
	Sockets *ContainerSockets
	// LANAddress is set for a container that other machines reach directly, as on a macvlan network.
	LANAddress netip.Addr
	// EvaluatedLANPorts is [Service.LANPorts] with their reach, once the firewall was evaluated.
	EvaluatedLANPorts []Port
	// LastSeen is set only for a service that the baseline remembers.
	LastSeen time.Time
	// IsMissed marks a service that should run and does not. It is set only for a list of failures.
	IsMissed bool
}

// A Kind says what manages a service.
type Kind string

// The kinds of service.
const (
	Systemd Kind = "systemd"
	OpenRC  Kind = "openrc"
	Docker  Kind = "docker"
	Podman  Kind = "podman"
	Program Kind = "process"
	// Kubernetes is one container of a pod.
	Kubernetes Kind = "kubernetes"
	// BarePort is a listener whose process is not known: one of the kernel, one that systemd holds
	// until the first connection, or one that the user may not inspect.
	BarePort Kind = "port"
)

// A Port is a port on which a service listens.
type Port struct {
	Protocol procfs.Protocol
	Number   uint16
	// Addresses holds an unspecified address if it listens on all.
	Addresses []netip.Addr
	// Activated is set if the init system holds the socket, and starts the service on demand.
	Activated bool
	// Published is set for a port that a container runtime forwards.
	Published bool
	// Ephemeral is set if the kernel or the runtime probably chose the number.
	Ephemeral bool
	// Reach is "" until the firewall was evaluated. ReachReason explains a limit, or why the
	// reach is unknown.
	Reach       Reach
	ReachReason string
	// BlockedAt lists the addresses at which a restricted port admits nobody.
	BlockedAt []netip.Addr
	// ReachChanges is set for the last listed port of a large range, if the others differ from it.
	ReachChanges []ReachChange
}

// A ReachChange is the reach of the ports of a range, from one of them up to the next change.
type ReachChange struct {
	From uint16
	Verdict
}

// A Reach says who can connect to a port, as far as its address and the Proxmox firewall decide.
type Reach string

// The values of [Reach].
const (
	LAN          Reach = "lan"
	Loopback     Reach = "loopback"
	Blocked      Reach = "blocked"
	ReachUnknown Reach = "unknown"
	// Restricted admits only some sources on the LAN, which ReachReason names.
	Restricted Reach = "restricted"
)

// OnlyLoopback reports whether no other machine can reach the port.
func (p Port) OnlyLoopback() bool {
	for _, address := range p.Addresses {
		if !address.IsLoopback() {
			return false
		}
	}
	return len(p.Addresses) > 0
}

// A Connection is TCP traffic between a host and a private address, now or in the last minute.
type Connection struct {
	// Inbound is set if Port is the host's own, and Peer the client. Otherwise Peer is the server.
	Inbound bool
	Peer    netip.Addr
	Port    uint16
	// Unit is that of the host's own service, or "" if the connection is already closed.
	Unit string
	// PeerUnit is set if the server is a container of the same host. Port is then one inside it.
	PeerUnit string
	// Unanswered is set if the server has not accepted the connection.
	Unanswered bool
	// Once is set for a remembered connection that is not yet known to be regular.
	Once bool
	// LastSeen is set only for a connection that the baseline remembers.
	LastSeen time.Time
}

// A Mount is a mounted disk or share.
type Mount struct {
	Target, Type string
	// Server is the address of a share's server.
	Server netip.Addr
	// ReadOnly is known only in a guest.
	ReadOnly bool
	// OnDemand is set below an automount, which comes and goes.
	OnDemand bool
	// Managed is set if Proxmox VE or a program mounts it as its configuration requires.
	Managed bool
}

// DiskPrefix starts the ID of a disk.
const DiskPrefix = "disk "

// A Device is a piece of a node's hardware.
type Device struct {
	// ID stays the same across reboots and ports, such as "usb 10c4:ea60".
	ID   string
	Name string
}
