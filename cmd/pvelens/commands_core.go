package main

import (
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/homelab"
	"pvelens/tools/userinput"
)

// coreCommands are the reports on guests, stacks and addresses.
var coreCommands = []*commandRecord{{
	name: "guests", usage: "[GUEST | NODE | TEXT]", group: everyday, firstScreen: place{headingLookUp, 1},
	tool: guests.GuestsTool, define: (*app).guestsCommand, formats: []string{string(formatAnsible)},
	title:    "List VMs and LXC containers with their state, usage and address",
	examples: []string{"", "pve1", "--state stopped", "--sort disk", "--no-autostart", "--memory '>4G'", "--columns name,os,vlan", "-o ansible > inventory.yml"},
	traits:   traits{subject: "guest", lists: userinput.KindGuest, asksAbout: userinput.KindGuest},
	further:  []string{"settings guests", "settings os"},
}, {
	name: "stacks", group: everyday, firstScreen: place{headingLookUp, 2},
	tool: containers.StacksTool, define: (*app).stacksCommand, auditedAs: []string{containers.StacksTool.Name, stackTool},
	examples: []string{"", "immich", "--guest media", "--image postgres"},
	traits:   traits{subject: "stack docker", lists: userinput.KindStack, asksAbout: userinput.KindStack, ranked: "containers"},
	habits:   habits{"compose ls": "", "compose list": ""},
}, {
	name: "ip", usage: "[ADDRESS | NETWORK | NAME]", group: everyday, firstScreen: place{headingLookUp, 3},
	tool: mcpTool(checkAddressTool), define: (*app).ipCommand, auditedAs: []string{checkAddressTool, freeAddressTool, addresses.MachineAddressTool.Name},
	title: "Suggest a free address, check one, or give that of NAME",
	help: "Suggests the next free IP address, in a NETWORK or a range if you give one. Given an ADDRESS, it shows whether that is in use, reserved or free, " +
		"and by whom; -o wide adds the evidence. Given the NAME of a guest, node or container, it shows its address. " +
		"In scripts, use --quiet, which fails unless it prints all that you asked for. -o pct does the same, and adds a free VMID, the gateway and the bridge, as arguments for pct create.",
	examples: []string{"", "free 192.168.1.0/24 --count 3", "192.168.1.50-59 --quiet", "192.168.1.50", "immich"},
	traits:   traits{subject: "address", alsoTakes: userinput.KindGuest, describesOne: true, takesClosest: true},
}, {
	name: "apps", group: everyday, firstScreen: place{headingLookUp, 0},
	tool:     homelab.AppsTool,
	examples: []string{"", "immich", "--backup no,partly", "--access proxy_and_lan", "-o csv"},
	traits:   traits{anyText: true},
}, {
	name: "show", aliases: []string{"describe", "inspect"}, group: everyday, firstScreen: place{headingLookUp, 4},
	tool: homelab.ShowTool, define: (*app).showCommand,
	title:    "Describe one thing: state, size, ports, backup and problems",
	examples: []string{"immich", "stack/paperless", "photos.example.com", "pve1"},
	traits:   traits{resolvesNames: true, takesClosest: true, alsoTakes: userinput.KindStorage},
}}
