// Package routine finds the reboots, migrations, backups and upgrades that are in progress, and
// marks the findings that they explain. Checks only report what they see.
package routine

import (
	"strings"
	"time"
)

// An operation is work in progress on one machine.
type operation struct {
	// text is a clause, such as "pve2 is shutting down".
	text    string
	effects effect
}

// An effect is a set of ways in which an operation disturbs a machine.
type effect uint8

const (
	// down: the machine does not run, or does not answer.
	down effect = 1 << iota
	// servicesDown: what runs in it is stopped, or not started yet.
	servicesDown
	// teardown: its programs are being killed, and its network and mounts removed.
	teardown
	// packages: its packages are half installed.
	packages
	// clients: what it provides to other machines is missing, or still recovering.
	clients

	starting = down | servicesDown | clients
	stopping = starting | teardown
)

// symptoms maps a code to the effects that explain it. behindShared has those that appear elsewhere.
var symptoms = byCode(map[effect]string{
	down: `NODE_OFFLINE NODE_SILENT COROSYNC_ISOLATED HA_FENCE NODE_LINK_DOWN NODE_GATEWAY_UNREACHABLE
		NODE_DNS_UNREACHABLE MOUNT_MISSING FSTAB_BLOCKS_BOOT STORAGE_DIR_NOT_MOUNTED STORAGE_INACTIVE
		GUEST_STOPPED_ONBOOT GUEST_PAUSED GUEST_LOCKED`,
	servicesDown: `NODE_SERVICE_DOWN NODE_CLUSTER_FS_DOWN NODE_STATUS_STALE HA_LRM_DEAD GUEST_AGENT_SILENT
		SERVICE_GONE DOCKER_UNREACHABLE DOCKER_DOWN DOCKER_UNHEALTHY DOCKER_RESTARTING COMPOSE_PARTIAL COMPOSE_SERVICE_MISSING`,
	teardown: `NODE_UNIT_FAILED NODE_GUESTS_DETACHED GUEST_SERVICE_FAILED GUEST_SHARE_NOT_MOUNTED GUEST_FS_READONLY
		MOUNT_GONE NET_ADDRESS_NOT_APPLIED NET_NO_DEFAULT_ROUTE NET_NO_LEASE PBS_DATASTORE_UNAVAILABLE`,
	teardown | packages: `DOCKER_EXITED_NONZERO DOCKER_NETWORK_LOST`,
	packages:            `PACKAGES_BROKEN PACKAGE_FILE_DAMAGED DKMS_UNBUILT BOOTLOADER_STALE`,
})

func byCode(table map[effect]string) map[string]effect {
	index := map[string]effect{}
	for effects, codes := range table {
		for code := range strings.FieldsSeq(codes) {
			index[code] = effects
		}
	}
	return index
}

// An operation explains nothing once it has taken longer than this.
const (
	// powerLimit is for a node to come back, and for a guest to start or stop.
	powerLimit = 15 * time.Minute
	// bulkLimit is for a node to stop or start all its guests, and for an installation.
	bulkLimit = time.Hour
	// bootLimit is for a machine to start its services.
	bootLimit = 2 * time.Minute
	// recoveryLimit is for Ceph, replication and storages to catch up with a node that is back.
	recoveryLimit = 5 * time.Minute
	// handoverLimit is for the next task to begin, and for pvestatd to notice the last.
	handoverLimit = time.Minute
)

// loopReboots of a node within bulkLimit are a loop, which would otherwise be excused forever.
const loopReboots = 6
