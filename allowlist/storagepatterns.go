package allowlist

// certificatePattern matches whole PEM certificates. A private key that was pasted into the
// same file has other delimiters and stays on the node.
const certificatePattern = `[-]{5}BEGIN CERTIFICATE-{5}[A-Za-z0-9+/=\r\n]+-{5}END CERTIFICATE-{5}`

// diskActivityPattern matches the mount point of an ext4 filesystem that has aborted, without
// its source or options, and the I/O counters of an sdX or NVMe disk.
const diskActivityPattern = `^\S+ \K/\S* ext[234](?= \S*,(emergency_ro|shutdown)[, ])` +
	`|^ *\d+ +\d+ \K(sd[a-z]+|nvme\d+n\d+)( \d+){10}`

// cephMonitorsPattern matches the section headings of monitors, and no setting.
const cephMonitorsPattern = `^\s*\K\[mon\.[A-Za-z0-9.-]+\]`

// templateFilesPattern matches the template directory, its iso and cache directories, and the
// files in them whose extension Proxmox lists (pve-storage, Storage.pm).
const templateFilesPattern = `[[:print:]]*/template(/iso(/[^/[:cntrl:]]+\.[iI]([sS][oO]|[mM][gG]))?` +
	`|/cache(/[^/[:cntrl:]]+\.tar(\.(gz|xz|zst|bz2))?)?)?`
