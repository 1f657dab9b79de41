package session

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// StartsWithin is for how many seconds a VM may still be starting: its system does not
// answer on the network yet.
const StartsWithin = 300

// A Guest is what a session needs to know of an LXC container or a VM.
type Guest struct {
	model.Guest
	Config *parse.GuestConfig // nil if it was not read
	// ClusterName is that of its cluster. FormerClusterNames are those that its nodes had while they stood alone.
	ClusterName        string
	FormerClusterNames []string
	SSH                *SSHRoute // nil unless it is a VM with a destination
	IsNodeOffline      bool
}

// An SSHRoute is the SSH destination that the owner has given for a VM.
type SSHRoute struct {
	profiles.VM
	DockerHost  *Entry // set if the destination is an entry of docker_hosts
	WithoutLogs bool
	IsReplayed  bool // a recording holds its replies as those of the node
}

// AgentAllowed says why the agent of a running VM must not be asked, or "":
// it is off, or the VM is locked.
func AgentAllowed(cfg *parse.GuestConfig) (status, reason string) {
	switch {
	case cfg == nil:
		return model.PlaceUnknown, "its configuration could not be read"
	case cfg.Current.Lock != "":
		return model.PlaceLocked, "the VM is locked (" + show.ID(cfg.Current.Lock) + "); its guest agent is not queried while it is locked"
	case !cfg.Current.AgentEnabled():
		return model.PlaceAgentOff, "the guest agent is not enabled"
	}
	return "", ""
}

// HasAgent reports whether a VM's configuration permits commands through its guest agent.
func (g Guest) HasAgent() bool {
	status, _ := AgentAllowed(g.Config)
	return status == ""
}

// Unreadable says why no command may be run in a running VM by any route, or returns "".
func (g Guest) Unreadable() (status, reason string) {
	status, reason = AgentAllowed(g.Config)
	switch {
	case g.SSH == nil, g.RunsWindows():
	case status == model.PlaceAgentOff:
		return "", ""
	case status == model.PlaceLocked: // its filesystems may be frozen, which blocks a login
		reason = "the VM is locked (" + show.ID(g.Config.Current.Lock) + "), and is not inspected meanwhile"
	}
	return status, reason
}

// RunsWindows reports whether a VM's OS type is one of wxp, w2k*, wvista and win*.
func (g Guest) RunsWindows() bool {
	return g.Type == "qemu" && g.Config != nil && strings.HasPrefix(g.Config.Current.OSType, "w")
}

// IsOff reports whether the guest is stopped, or its node offline.
func (g Guest) IsOff() bool { return g.Status == model.Stopped || g.IsNodeOffline }

func (g Guest) isBooting() bool { return g.UptimeS != nil && *g.UptimeS < StartsWithin }

// MACs returns those of its configuration, in lower case.
func (g Guest) MACs() []string {
	if g.Config == nil {
		return nil
	}
	return show.Each(g.Config.Current.AllNICs(), func(nic parse.GuestNIC) string { return strings.ToLower(nic.MAC) })
}

// HistoryFile returns the path of a guest's file in the profile's history directory, or "" if no history is
// kept. A guest keeps the file that it got while its node stood alone.
func (g Guest) HistoryFile(b *Backend, format string) string {
	if b.History == "" || b.Source == "demo" || g.Config == nil {
		return ""
	}
	files := show.Each(append([]string{g.ClusterName}, g.FormerClusterNames...), func(cluster string) string {
		return filepath.Join(b.History, fmt.Sprintf(format, g.fileKey(cluster)))
	})
	return files[max(0, slices.IndexFunc(files, exists))]
}

// fileKey has the MAC address, which distinguishes a new guest that reuses the VMID.
func (g Guest) fileKey(cluster string) string {
	identity := cluster
	if nics := g.Config.Current.NICs; len(nics) > 0 {
		identity += " " + nics[0].MAC
	}
	hash := sha256.Sum256([]byte(identity))
	return fmt.Sprintf("%d-%x", g.VMID, hash[:6])
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
