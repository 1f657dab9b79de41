package allowlist

// The keys of Proxmox VE's configuration files. This file contains only data.
//
// The value of a shown key may leave the node, and of its sub-options only those in options. Of
// every other key and sub-option, only the name is sent. The filters never read withheld: it
// records a decision, so that TestEveryKeyOfTheSchemasIsAccountedFor notices a new key.
//
// [n] stands for a number, and * for the rest of a name.

// guestKeyTables serve the command guest-settings.
var guestKeyTables = []keyTable{
	{
		file: "nodes/*/qemu-server/*.conf",
		shown: lines{
			"acpi affinity agent allow-ksm amd-sev arch audio[n] autostart balloon bios boot",
			"bootdisk cdrom cicustom citype ciupgrade ciuser cores cpu cpulimit cpuunits delete",
			"efidisk[n] fleecing-images freeze hookscript hostpci[n] hotplug hugepages ide[n]",
			"intel-tdx ipconfig[n] keephugepages keyboard kvm localtime lock machine memory meta",
			"migrate_downtime migrate_speed name nameserver net[n] numa numa[n] onboot ostype",
			"parallel[n] parent protection reboot rng[n] running-nets-host-mtu runningcpu",
			"runningmachine sata[n] scsi[n] scsihw searchdomain serial[n] shares smp snapstate",
			"snaptime sockets spice_enhancements startdate startup tablet tags tdf template",
			"tpmstate[n] unused[n] usb[n] vcpus vga virtio[n] virtiofs[n] vmgenid vmstate",
			"vmstatestorage watchdog",
		},
		options: lines{
			"action aio allow-smt attestation aw-bits backup bps bps_* bridge cache clipboard",
			"cpus cputype creation-qemu ctime current cyls detect_zeroes device device-id",
			"direct-io dirid discard down driver e1000 e1000-* e1000e efitype enable-s3 enable-s4",
			"enabled expose-acl expose-xattr file firewall flags foldersharing format freeze-fs",
			"freeze-fs-on-backup fstrim_cloned_disks guest-fsfreeze guest-phys-bits gw gw6 heads",
			"hidden host host-tunnel hostnodes hv-vendor-id i82551 i82557b i82559er iops iops_*",
			"iothread ip ip6 kernel-hashes legacy legacy-igd level link_down macaddr mapping",
			"max_bytes mbps mbps_* mdev media memory meta model ms-cert mtu ne2k_isa ne2k_pci",
			"network no-debug no-key-sharing order pcie pcnet period phys-bits policy",
			"pre-enrolled-keys product queues rate replicate reported-model rerror ro rombar",
			"romfile rtl8139 scsiblock secs serial shared size snapshot source ssd sub-device-id",
			"sub-vendor-id tag trans trunks type up usb3 user vendor vendor-id version",
			"videostreaming viommu virtio vmxnet3 volume vsock-cid vsock-port werror wwn x-vga",
		},
		withheld: lines{"args cipassword description import-from ivshmem smbios1 sshkeys"},
	},
	{
		file: "nodes/*/lxc/*.conf",
		shown: lines{
			"arch cmode console cores cpulimit cpuunits debug delete dev[n] features hookscript",
			"hostname lock memory mp[n] nameserver net[n] onboot ostype parent protection rootfs",
			"searchdomain snapstate snaptime startup swap tags template timezone tty unprivileged",
			"unused[n] lxc.apparmor.allow_incomplete lxc.apparmor.allow_nesting",
			"lxc.apparmor.profile lxc.arch lxc.autodev lxc.cap.drop lxc.cap.keep lxc.cgroup.*",
			"lxc.cgroup2.* lxc.console.logfile lxc.console.path lxc.devtty.dir lxc.group",
			"lxc.idmap lxc.include lxc.init.cwd lxc.init.gid lxc.init.groups lxc.init.uid",
			"lxc.kmsg lxc.log.file lxc.log.level lxc.mount.auto lxc.mount.entry lxc.mount.fstab",
			"lxc.net.[n].flags lxc.net.[n].hwaddr lxc.net.[n].ipv4.* lxc.net.[n].ipv6.*",
			"lxc.net.[n].link lxc.net.[n].macvlan.mode lxc.net.[n].mtu lxc.net.[n].name",
			"lxc.net.[n].type lxc.net.[n].veth.pair lxc.net.[n].vlan.id lxc.prlimit.* lxc.pty.max",
			"lxc.rootfs.mount lxc.rootfs.path lxc.seccomp.notify.proxy lxc.seccomp.profile",
			"lxc.selinux.context lxc.signal.* lxc.start.* lxc.sysctl.* lxc.tty.max lxc.uts.name",
		},
		options: lines{
			"acl backup bridge create deny-write down firewall force_rw_sys fuse gid gw gw6",
			"host-managed hwaddr idmap ip ip6 keepattrs keyctl link_down mknod mode mount",
			"mountoptions mp mtu name nesting order path quota rate replicate ro shared size tag",
			"trunks type uid up volume",
		},
		withheld: lines{
			"description entrypoint env lxc.apparmor.raw lxc.environment lxc.environment.*",
			"lxc.hook.* lxc.init.cmd lxc.rootfs.options lxc.seccomp.notify.cookie",
		},
	},
}

// optionKeyTables serve the command option-settings.
var optionKeyTables = []keyTable{
	{
		file: "datacenter.cfg",
		shown: lines{
			"bwlimit console crs fencing ha keyboard language mac_prefix max_workers migration",
			"migration_unsecure next-id notify registered-tags replication tag-style",
			"user-tag-access",
		},
		options: lines{
			"case-sensitive clone color-map default enforce fencing ha ha-* lower migration move",
			"network ordering package-updates replication restore shape shutdown_policy target-*",
			"type unique upper user-allow user-allow-list",
		},
		withheld: lines{"consent-text description email_from http_proxy location u2f webauthn"},
	},
	{
		file:  "nodes/*/config",
		shown: lines{"acme acmedomain[n] ballooning-target startall-onboot-delay wakeonlan"},
		options: lines{
			"account alias bind-interface broadcast-address domain domains mac plugin",
		},
		withheld: lines{"description location"},
	},
	{
		file:     "vzdump.conf",
		shown:    lines{backupKeys},
		options:  lines{backupOptions},
		withheld: lines{withheldBackupKeys},
	},
}

// vzdump.conf holds the defaults of backup jobs.
const (
	backupKeys = "all bwlimit compress dumpdir exclude exclude-path fleecing ionice job-id " +
		"lockwait mailnotification maxfiles mode node notification-mode " +
		"notification-policy notification-target pbs-change-detection-mode performance " +
		"pigz pool protected prune-backups quiet remove stdexcludes stop stopwait " +
		"storage tmpdir vmid zstd"
	backupOptions      = "enabled keep-* max-workers pbs-entries-max storage"
	withheldBackupKeys = "mailto notes-template script"
)

// clusterKeyTables serve the command cluster-settings.
var clusterKeyTables = []keyTable{
	{
		file: "storage.cfg",
		shown: lines{
			"authsupported base blocksize bwlimit comstar_hg comstar_tg content content-dirs",
			"create-base-path create-subdirs data-pool datastore disable domain export",
			"fingerprint format fs-name fuse is_mountpoint iscsiprovider krbd lio_tpg",
			"max-protected-backups maxfiles mkdir monhost mountpoint namespace nocow nodes",
			"nowritecache path pool port portal preallocation prune-backups saferemove",
			"saferemove-stepsize saferemove_throughput server server2 share shared",
			"skip-cert-verification smbversion snapshot-as-volume-chain sparse subdir tagged_only",
			"target thinpool transport vgname volume zfs-base-path",
		},
		options: lines{
			"backup clone default images import iso keep-* migration move restore rootdir",
			"snippets vztmpl",
		},
		withheld: lines{"encryption-key keyring master-pubkey options password username"},
	},
	{
		file: "jobs.cfg",
		shown: lines{
			backupKeys,
			"dow enable-new enabled realm remove-vanished repeat-missed schedule scope starttime",
		},
		options:  lines{backupOptions},
		withheld: lines{withheldBackupKeys, "comment"},
	},
	{
		file:     "replication.cfg",
		shown:    lines{"disable rate remove_job schedule source target"},
		withheld: lines{"comment"},
	},
	{
		file: "ha/*.cfg",
		shown: lines{
			"affinity auto-rebalance disable failback group max_relocate max_restart nodes",
			"nofailback order resources restricted state strict",
		},
		withheld: lines{"comment"},
	},
	{
		file:     "mapping/*.cfg",
		shown:    lines{"live-migration-capable map mdev"},
		options:  lines{"id iommugroup node path subsystem-id"},
		withheld: lines{"description"},
	},
	{
		file: "virtual-guest/cpu-models.conf",
		shown: lines{
			"flags guest-phys-bits hidden hv-vendor-id level phys-bits reported-model",
		},
	},
}

// serviceKeyTables serve the command service-settings. These files describe other servers, and
// most hold credentials for them.
var serviceKeyTables = []keyTable{
	{
		file: "notifications.cfg",
		shown: lines{
			"disable invert-match mailto-user match-calendar match-field match-severity method",
			"mode port server target",
		},
		options: lines{"exact:* regex:*"},
		withheld: lines{
			"author body comment filter from-address header mailto origin password secret token",
			"url username",
		},
	},
	{
		file: "domains.cfg",
		shown: lines{
			"acr-values autocreate base_dn capath case-sensitive cert default domain",
			"group_classes group_name_attr groups-autocreate groups-claim groups-overwrite mode",
			"port prompt query-userinfo scopes secure server1 server2 sslversion",
			"sync-defaults-options tfa user_attr user_classes username-claim verify",
		},
		options: lines{"dc digits enable-new full ou purge remove-vanished scope step type"},
		withheld: lines{
			"audiences bind_dn certkey client-id client-key comment filter group_dn group_filter",
			"id issuer-url key password sync_attributes url",
		},
	},
	{
		file: "status.cfg",
		shown: lines{
			"bucket disable influxdbproto max-body-size mtu otel-compression otel-max-body-size",
			"otel-protocol otel-timeout otel-verify-ssl port proto server timeout",
			"verify-certificate",
		},
		withheld: lines{
			"api-path-prefix organization otel-headers otel-path otel-resource-attributes path",
			"token",
		},
	},
	{
		file: "sdn/*.cfg",
		shown: lines{
			"advertise-subnets area asn bgp-mode bgp-multipath-as-path-relax bridge",
			"bridge-disable-mac-learning controller csnp_interval dhcp dhcp-dns-server dhcp-range",
			"disable-arp-nd-suppression dns dnszone dnszoneprefix dp-id ebgp ebgp-multihop",
			"exitnodes exitnodes-local-routing exitnodes-primary fabric fingerprint gateway",
			"hello_interval interfaces ip ip6 ip6_prefix ip_prefix ipam isis-domain isis-ifaces",
			"isis-net isolate-ports loopback mac mtu node nodes peers reversedns reversemaskv6",
			"reversev6mask rt-import section snat tag ttl vlan-protocol vlanaware vnet vrf-vxlan",
			"vxlan-port zone",
		},
		options:  lines{"end-address hello_multiplier ip ip6 name start-address"},
		withheld: lines{"alias key token url"},
	},
}
