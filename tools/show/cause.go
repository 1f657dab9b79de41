package show

// A Cause classifies a [Problem], so that code never has to inspect its message.
// Problems that need no special handling have no cause.
type Cause string

// Failures: the source should have answered.
const (
	CauseAgentSilent   Cause = "agent_silent"    // a QEMU guest agent did not respond
	CauseNodeOffline   Cause = "node_offline"    // the cluster reports the node as offline
	CauseNoQuorum      Cause = "no_quorum"       // the node that answered has lost quorum
	CauseNotInProfile  Cause = "not_in_profile"  // the profile has no SSH destination for the node
	CauseClusterFSDown Cause = "cluster_fs_down" // SSH works, but /etc/pve is not mounted
	CauseStaleStatus   Cause = "stale_status"    // pvestatd is dead or lagging
	CauseNoSuchHost    Cause = "no_such_host"    // the host name does not resolve
	CauseSSHRefused    Cause = "ssh_refused"     // the host's SSH port is closed
	CauseShuttingDown  Cause = "shutting_down"   // the host admits only root during its shutdown
	CauseNotInstalled  Cause = "not_installed"   // the command's program is missing on the host
	CauseGateOutdated  Cause = "gate_outdated"   // the host's gate does not know the command
	CauseSudoRefused   Cause = "sudo_refused"    // a node's sudoers rule does not list the command's program

	// CauseUnknownHostKey: no known_hosts file has any key for the host.
	CauseUnknownHostKey Cause = "unknown_host_key"
	// CauseStorageInactive: the node answers, but a storage is inactive or not mounted.
	CauseStorageInactive Cause = "storage_inactive"
	// CauseDockerStopped: a machine has containers, which its stopped Docker daemon does not list.
	CauseDockerStopped Cause = "docker_stopped"
	// CauseGone: an earlier call saw what was asked for, and its machine does not have it any more.
	CauseGone Cause = "gone"
	// CauseOnlyRemembered: an earlier call saw what was asked for, and its machine cannot be read.
	CauseOnlyRemembered Cause = "only_remembered"
	// CauseStateUnsaved: pvelens cannot update what it keeps between scans.
	CauseStateUnsaved Cause = "state_unsaved"
)

// Limits: the source cannot answer in this setup, and a retry will not change that.
const (
	CauseNotAllowed     Cause = "not_allowed"     // excluded by the allow level of the profile or gate
	CauseNotRecorded    Cause = "not_recorded"    // the recording lacks the command
	CauseNotInspectable Cause = "not_inspectable" // for example a Windows VM, or guest-exec is disabled
	CauseDeepOnly       Cause = "deep_only"       // read only in a deep scan

	// CauseVMSSH notes that a VM's SSH destination failed or lacks rights. If nothing else could
	// answer, that is a problem of its own.
	CauseVMSSH Cause = "vm_ssh"
)

// IsLimit reports whether the cause is a known limit rather than a failure.
// A limit leaves a scan complete.
func (c Cause) IsLimit() bool {
	switch c {
	case CauseNotAllowed, CauseNotRecorded, CauseNotInspectable, CauseDeepOnly, CauseVMSSH:
		return true
	}
	return false
}

// IsRefusal reports whether a host's gate or sudoers rule has to be brought up to date. A result has at
// most one problem with each such cause, and its hint is the step.
func (c Cause) IsRefusal() bool { return c == CauseGateOutdated || c == CauseSudoRefused }
