// Package stackfiles reads what stacks leave on a machine besides their containers: Compose files,
// as filtered on the host, and Docker's volumes and images.
//
// A fact that is known equals what Compose would make of the file, whatever its variables hold.
// The zero value of each type says that nothing is known.
package stackfiles

import (
	"net/netip"
	"time"
)

// A Fact is a value that may be unknown. Value is then zero, unless its field says otherwise.
type Fact[T any] struct {
	Value   T
	IsKnown bool
}

// Known returns a fact that is known.
func Known[T any](value T) Fact[T] { return Fact[T]{value, true} }

// A Machine is what was read on one machine.
type Machine struct {
	Search
	Objects
}

// A File is a YAML file or an env file. That alone does not show that a stack ever ran from it.
type File struct {
	// Path is absolute, and the one on the machine, also for a file in a volume.
	Path       string
	ModifiedAt time.Time
	// ChangedAt is when its inode last changed. It is zero in an older recording.
	ChangedAt time.Time
	Version   Version
	Access    Access
	IsLink    bool
	// Target is the file that a symlink leads to, if the search has found it.
	Target string
	IsEnv  bool
	// IsCompose is unknown where the filter cannot run, as with BusyBox.
	IsCompose Fact[bool]
	Project

	// IsScanned is false if only its path and time are known. The fields below then say nothing.
	IsScanned  bool
	Ports      Mentions[PortRange]
	Addresses  Mentions[netip.Addr]
	References []Reference
	// NeedsVariables is set if it uses one without a default, other than those of every shell.
	NeedsVariables bool
	// These go by keywords, and so hold also for a file that is not understood. DefinesLAN is for macvlan and ipvlan.
	HasServices, HasVariables, NamesProfiles, DefinesLAN bool
}

// A Version has a file's inode, size and exact modification time. A replacement changes it, and so does an edit, unless
// that keeps the size and resets the time. No new owner or mode does, nor a move. It is "" in an older recording.
type Version string

// An Access has a file's owner, group and mode.
type Access string

// IsDated is false for the time that some package managers give to all their files.
func (f File) IsDated() bool { return f.ModifiedAt.Unix() > 1 }

// IsTouched reports whether it was moved, copied with its time, or given an owner or mode after it was written.
func (f File) IsTouched() bool { return f.ChangedAt.After(f.ModifiedAt) }

// A Project is what one file declares, or several; see [Search.Project].
type Project struct {
	// Name is the top-level name. It is known and empty if there is none.
	Name Fact[string]
	// Services are in the file's order. If they are unknown, Value may have some of them.
	Services Fact[[]Service]
	// HasInclude says that other files add services, so that Services is unknown.
	HasInclude bool
}

// A Service is an entry of services. What it could inherit from extends or a merge key is unknown.
type Service struct {
	Name string
	// Image is as written, such as "redis". It is known and empty if the service has none, and
	// unknown if it has a variable, even one with a default.
	Image Fact[string]
	// Ports are those published on a fixed port. If they are unknown, Value has those that are certain.
	Ports Fact[[]Port]
	// DefaultPorts are published unless a variable is set. Avoid them, but never compare them.
	DefaultPorts []Port
	// Addresses are the values of ipv4_address. If they are unknown, Value has those that are certain.
	Addresses Fact[[]netip.Addr]
	// HasUnreadAddress says that an ipv4_address is there, but has another form, such as a variable.
	HasUnreadAddress bool
	// HasProfiles says that the service starts only on request.
	HasProfiles Fact[bool]
	// UsesHostNetwork says that the service can listen on ports which it does not declare.
	UsesHostNetwork Fact[bool]
	// MayHaveNoContainer is set by scale, deploy.replicas or provider, unless it asks for one or more.
	MayHaveNoContainer bool
	// Inherits is set by extends and by a merge key.
	Inherits bool

	setsNetworkMode bool
}

// A Protocol is that of a published port.
type Protocol string

// The protocols that Docker publishes.
const (
	TCP  Protocol = "tcp"
	UDP  Protocol = "udp"
	SCTP Protocol = "sctp"
)

// A Port is a published port. A range that maps to a range gives one Port for each of its numbers.
type Port struct {
	// HostIP is the zero value if the file names none.
	HostIP netip.Addr
	// Published is the port on the machine. If PublishedEnd is not 0, Docker picks one up to that.
	Published, PublishedEnd int
	Target                  int
	Protocol                Protocol
}

// Objects are the volumes and images of root's Docker, without their sizes.
type Objects struct {
	Volumes Fact[[]Volume]
	Images  Fact[[]Image]
}

// A Volume is a row of docker volume ls.
type Volume struct {
	Name   string `json:"volume"`
	Driver string `json:"driver"`
	// Project and Key are Compose's labels: the stack, and the volume's name in its file.
	Project string `json:"project"`
	Key     string `json:"key"`
	// Path is where its data is. It can be "", as in an older recording.
	Path string `json:"path,omitempty"`
}

// An Image is an image that docker image ls shows.
type Image struct {
	// ID is "sha256:" and 64 digits.
	ID string
	// Tags are as Docker prints them, such as "redis:7". A dangling image has none.
	Tags []string
	// Digests are references such as "redis@sha256:…".
	Digests   []string
	CreatedAt time.Time
	// IsIntermediate is set if it has no name, and is the parent of another, like a step of a build.
	IsIntermediate bool
}
