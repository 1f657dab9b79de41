package allowlist

// hostConfigLines are the parts of a node's configuration that node-config
// prints. They are read by PCRE: text before \K stays on the node.
var hostConfigLines = lines{
	// /etc/hosts, without comments and ad-blocking entries
	`^\s*(?!0\.0\.0\.0)(\d+\.\d+\.\d+\.\d+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:]*)(\s+[\w.-]+(?![^\s#]))+`,
	// /etc/network/interfaces: the ports of bridges and bonds
	`^\s*(iface|bridge[-_]ports|bond[-_]slaves|ovs[-_]ports|ovs[-_]bonds)\s[\w.\s-]+`,
	// /etc/fstab: mount point, type and five options; never the source
	`^\s*[^#\s]\S*\s+\K/\S*\s+(ext[234]|xfs|btrfs|vfat|exfat|ntfs3?|ntfs-3g|auto|nfs4?|cifs|smb3|(fuse\.)?mergerfs)(?!\S)`,
	`(?<=[\s,])(ro|nofail|noauto|_netdev|x-systemd\.automount)(?![^\s,])`,
	// APT sources: the suites of Debian's and Proxmox's repositories; never the URL
	`^deb\s+(\[.*?\]\s+)?\S*(debian\.org|proxmox\.com)\S*\s+\K[a-z]+`,
	`^(Types|Suites|Enabled):[A-Za-z0-9 -]+|^URIs:.*\K(debian\.org|proxmox\.com)`,
	// /proc/cpuinfo
	`^vendor_id\s*: \K\w+|^flags\s*:.* \Khypervisor`,
	// modules.dep and /proc/modules: out-of-tree modules that are built, and loaded
	`^updates/dkms/[\w-]+|^\w+(?= \d+ \d+ \S+ Live \S+ \(\w*O)`,
}

// deferredMailPattern selects failed delivery attempts for mail that is at
// least 22,000 seconds (six hours) old. Only their timestamps are printed.
const deferredMailPattern = `--grep=^\w+: to=.*, delay=(2[2-9]|[3-9]\d|\d\d\d+)\d\d\d, .*, status=deferred `

// mailQueuePattern prints a queued mail's status code and creation time.
const mailQueuePattern = `^status=[45]\.[0-9]+\.[0-9]+$|create_time=[0-9]{10}`

// hostLogsPattern (PCRE) selects what node-logs prints. Text before \K stays on the node.
const hostLogsPattern = `^(` +
	// /etc/resolv.conf
	`nameserver\s+\K[0-9a-fA-F.:]+` +
	// pveam.log, from pve-manager APLInfo.pm and libwww-perl
	`|[\d-]{10} [\d:]{8} download (finished|failed: 500 Can't connect to download\.proxmox\.com:\d+ \([A-Za-z ]+\))` +
	// access.log: the requests of a web interface that failed to start, and of one that started
	`|\S+ - \S+ \K\[[\d/:]+ [+-]\d+\] "GET /(PVE/StdWorkspace\.js|api2/extjs/version)` +
	// term.log, from dkms
	`|Error! Bad return status for module build on \Kkernel: [\w.+-]+` +
	`|Consult \K/var/lib/dkms/[\w.+-]+/[\w.+~-]+/build/make\.log` +
	// term.log, from APT, dpkg and initramfs-tools
	`|Log started|.*\KNo space left on device|E: \Kmkinitramfs failure` +
	`| trying to overwrite '.*', which \Kis also in package [\w.+-]+` +
	`|  \KPackage [\w.+:-]+ is not installed` +
	// term.log, from run-parts
	`|run-parts: \K/etc/(kernel|initramfs)/[\w./-]+ exited with return code` +
	// term.log, from patch and Perl
	`|\d+ out of \d+ hunks? FAILED -- \Ksaving rejects to file /usr/share/[\w./-]+|Compilation failed in require` +
	// GRUB defaults: the option that Ventoy adds to the installer's command line
	`|GRUB_CMDLINE_LINUX[^#]*\Krdinit=/vtoy/vtoy` +
	// /proc/key-users
	`| *\K\d+: +\d+ \d+/\d+ \d+/\d+ \d+/\d+$` +
	`)`

// sensorPattern matches a sensor's reading, or the name of a sensor or its chip.
const sensorPattern = `^[A-Za-z0-9_ .+-]{1,40}$`

// PassiveGPUKernels matches the kernel releases in which reading a sensor of a suspended GPU
// fails instead of resuming it: 6.13 and later (amdgpu_pm.c, commit 6e796cb4a972).
const PassiveGPUKernels = `^(6\.(1[3-9]|[2-9][0-9])|([7-9]|[1-9][0-9])\.[0-9]+)\b`

// gpusStayAsleep is the precondition that the running kernel is one of PassiveGPUKernels.
var gpusStayAsleep = look{ids: argv{"node-proc"}, shows: "gpu"}
