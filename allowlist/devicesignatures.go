package allowlist

const (
	EventNVIDIAFault EventKind = "nvidia-fault"
	EventNVMeNoPath  EventKind = "nvme-no-path"
)

// deviceSignatures are the messages of journal-devices. Like signatures, the table is part of
// its command.
var deviceSignatures = []Signature{
	// NVIDIA's kernel_rc.c, with the numbers of nverror.h: uncorrected memory errors (48, 95, 140),
	// a lost device (79) and firmware that hangs or fails (119, 120). Applications cause many others.
	{"journal-devices", "kernel", EventNVIDIAFault, `NVRM: Xid \(PCI:(?P<name>[0-9a-f:]+)[\w :-]*\): (?P<info>48|79|95|119|120|140), `},
	// drivers/nvme/host/multipath.c
	{"journal-devices", "kernel", EventNVMeNoPath, `block (?P<name>nvme\w+): no available path - failing I/O$`},
}
