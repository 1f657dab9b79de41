package recording

import (
	"slices"
	"strings"
)

// optionNames are the options of Proxmox VE 9 that the vocabulary would not keep, because no
// parser reads them. They are kept only where they stand as an option.
var optionNames = strings.Fields(`allow-ksm allow-smt attestation authsupported autostart aw-bits
	bps bps_max_length bps_rd bps_rd_max_length bps_wr bps_wr_max_length bwlimit citype ciupgrade ciuser
	clipboard cmode comstar_hg comstar_tg create-subdirs crs detect_zeroes efitype expose-acl expose-xattr
	foldersharing ha-auto-rebalance ha-rebalance-on-start hostnodes hv-vendor-id iommugroup ionice
	iops iops_max iops_max_length iops_rd iops_rd_max iops_rd_max_length iops_wr iops_wr_max
	iops_wr_max_length iothread iscsiprovider keepattrs keephugepages kernel-hashes keyboard lio_tpg
	localtime mailnotification mailto manufacturer max-workers max_workers mbps_rd mbps_rd_max mbps_wr
	mbps_wr_max migration_unsecure mountoptions ne2k_isa ne2k_pci no-key-sharing nocow nowritecache pcnet
	performance pigz preallocation rerror rombar saferemove-stepsize saferemove_throughput scsiblock
	searchdomain sku smbversion smp spice_enhancements startdate stopwait tablet tagged_only tdf username
	videostreaming viommu vmxnet3 vsock-cid vsock-port werror wwn`)

// optionValues are the fixed values of options, likewise.
var optionValues = map[string]string{
	"action":            "poweroff",
	"aio":               "native",
	"arch":              "armhf riscv32 riscv64",
	"cache":             "directsync writeback writethrough",
	"citype":            "configdrive2 nocloud opennebula",
	"clipboard":         "vnc",
	"compress":          "gzip",
	"device":            "ich9-intel-hda intel-hda",
	"ha":                "basic dynamic",
	"model":             "i6300esb ib700 vmxnet3",
	"mountoptions":      "discard lazytime noatime nodev noexec nosuid",
	"notification-mode": "legacy-sendmail",
	"ostype":            "archlinux centos devuan gentoo opensuse solaris win7 win8 win10 win11 wvista wxp",
	"policy":            "interleave preferred",
	"preallocation":     "falloc",
	"scsihw":            "megasas pvscsi",
	"shutdown_policy":   "conditional failover",
	"type":              "insecure",
	"vga":               "cirrus qxl qxl2 qxl3 qxl4 std virtio-gl vmware",
	"werror":            "enospc",
}

// An option begins a line of a configuration file, or is a property in the line's value.
const (
	afterFileName = `\.c(?:onf|fg):\t?`
	optionKey     = `[a-z][\w-]*:? `
	propertyKey   = `[a-z][\w-]*=`
	optionValue   = `[\w.;-]+`
)

func keepOptionName(_ *renamer, s string) string {
	if slices.Contains(optionNames, strings.TrimRight(s, "=: ")) {
		return s
	}
	return ""
}

// keepFixedValue keeps an option together with its value, or its list of values.
func keepFixedValue(_ *renamer, s string) string {
	end := strings.IndexAny(s, "=: ")
	fixed := strings.Fields(optionValues[s[:end]])
	for value := range strings.SplitSeq(strings.TrimLeft(s[end:], "=: "), ";") {
		if !slices.Contains(fixed, value) {
			return ""
		}
	}
	return s
}
