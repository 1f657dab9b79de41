package services

import (
	"path"
	"slices"
	"strings"
)

// plumbing lists the services that every system of its kind has. A name that is missing here
// only makes a list longer.
var plumbing = strings.Fields(`
	systemd-* dbus dbus-* user@* getty@* *-getty *-getty@* agetty* polkit udev udevd eudev mdev
	cron crond cronie anacron atd rsyslog syslog syslog-ng syslogd klogd auditd acpid irqbalance
	networking ifup@* NetworkManager ModemManager networkd-dispatcher wpa_supplicant dhcpcd dhclient udhcpc
	chrony chronyd ntp ntpd ntpsec openntpd avahi-daemon ssh sshd ssh@* sshd@* dropbear postfix@- postfix exim4
	apt-daily* unattended-upgrades packagekit snapd fwupd udisks2 upower accounts-daemon man-db logrotate run-*
	qemu-guest-agent multipathd iscsid lvm2-* dm-event mdmonitor smartmontools smartd zfs-zed haveged rngd rng-tools*
	rpcbind rpc-* nfs-blkmap nfs-idmapd nfsdcld gssproxy firewalld tuned thermald
	docker containerd podman snap.docker.dockerd
	pve-* pvedaemon pvestatd pvescheduler pvefw-logger proxmox-firewall spiceproxy qmeventd rrdcached corosync
	lxcfs lxc-monitord watchdog-mux ksmtuned
`)

func isPlumbing(name string) bool {
	return slices.ContainsFunc(plumbing, func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // the patterns are valid
		return matches
	})
}
