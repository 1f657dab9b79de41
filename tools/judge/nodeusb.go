package judge

import (
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "usb",
		Title:         "USB disconnects and resets",
		Scope:         ScopeNode,
		Requires:      []Input{journalSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkUSB, Rule{
		Code:     "NODE_USB_UNSTABLE",
		Severity: Warning,
		Priority: priorityHardware,
		Keyed:    true,
		Event:    true,
		Why:      "A USB device that keeps disconnecting or resetting interrupts the guest or storage that uses it.",
		Detection: "The kernel logged five disconnects of one port within a day, or a dead USB controller. " +
			"Keyboards, mice and their hubs do not count, because KVM switches disconnect them. Resets in ten different " +
			"minutes or six different hours of a day are a warning while they continue on a Coral accelerator or a device of a server VM.",
		Remedy: &Remedy{
			Advice: "Try another cable, port or a powered hub, and turn off USB autosuspend. The log names the " +
				"device.",
			Commands: []Command{journalLatest("-t", "kernel")},
		},
	})
}

const usbDisconnectsPerDay = 5

func checkUSB(t *Target) []*Finding {
	var findings []*Finding
	for controller, deaths := range journalEvents(t, allowlist.EventUSBDied).byName() {
		f := deaths.report(t, "NODE_USB_UNSTABLE", "", t.Subject, "USB controller "+show.ID(controller)+" stopped responding")
		findings = append(findings, f.keyed(controller).explains(usbCause(t)))
	}

	inputs := journalEvents(t, allowlist.EventUSBInput)
	ports := journalEvents(t, allowlist.EventUSBDisconnect).byName()
	for port, drops := range ports {
		// Port 1-3.2 is on the hub at port 1-3, and disconnects with it.
		if i := strings.LastIndex(port, "."); i > 0 {
			hub := ports[port[:i]]
			drops = drops.where(func(e parse.JournalEvent) bool { return !hub.between(e.Time-2, e.Time+2) })
		}
		// A KVM switch drops its USB 3 hub, on another bus, together with the keyboard.
		for input := range inputs.byName() {
			drops = drops.where(func(e parse.JournalEvent) bool { return !ports[input].between(e.Time-2, e.Time+2) })
		}
		if drops.busiestDay() >= usbDisconnectsPerDay {
			f := drops.report(t, "NODE_USB_UNSTABLE", "", t.Subject, "the device on USB port "+show.ID(port)+" disconnected")
			findings = append(findings, f.keyed(port).explains(usbCause(t)))
		}
	}
	return append(findings, usbResets(t)...)
}
