package main

import (
	"pvelens/tools/topics/homelab"
	"pvelens/tools/topics/watch"
	"pvelens/tools/userinput"
)

// homelabCommands draw, describe and monitor the homelab as a whole.
var homelabCommands = []*commandRecord{{
	name: "map", group: everyday, firstScreen: place{headingLookUp, 12},
	define: (*app).mapCommand, takesReplay: true, auditedAs: []string{"map", homelab.ReportTool.Name},
	title: "Open a map of the homelab in your browser",
	help: "Draws the homelab as a web page, and opens that in your browser. It needs no token or server.\n\n" +
		"It saves the page as a private file, which the next run replaces, and prints its path. Without a desktop, it only prints the path. " +
		"A browser that is a snap cannot read hidden folders, so it gets a copy below ~/snap. " +
		"`pvelens report FILE.html` saves it elsewhere, and `pvelens serve --http 127.0.0.1:8765` keeps it live.",
	examples: []string{""},
}, {
	name: "report", usage: "[--html | --markdown | --json] [FILE]", group: everyday, define: (*app).reportCommand, takesReplay: true,
	title:    "Save the map and all problems as HTML or Markdown",
	help:     homelab.ReportTool.Description + " --html writes one self-contained page. Without FILE, or with -, the report goes to stdout. A new file gets mode 600; an existing one keeps its permissions.",
	examples: []string{"--html homelab.html", "--markdown"},
}, {
	name: "watch", group: everyday, firstScreen: place{headingSetUp, 2}, define: (*app).watchCommand,
	title: "Monitor the homelab, and send alerts",
	help: watch.WatchTool.Description + "\n\n" +
		"With --follow, it keeps running. It then probes the sites every 30 seconds and reports an outage with its second failed probe. --install prints a service for that.\n\n" +
		"Without --follow, it scans once. When stdout is not a terminal, it prints nothing unless something changed, so cron mails only changes. The first run, and one run a day after it, is a deep scan.\n\n" +
		"pvelens init sets up notifications. By hand, set notify in the profile to a file (mode 600) with one target per line, such as PVELENS_NTFY=https://ntfy.sh/TOPIC. The others are PVELENS_TELEGRAM, PVELENS_DISCORD, PVELENS_SLACK, PVELENS_GOTIFY, PVELENS_MAIL, PVELENS_WEBHOOK, and PVELENS_SWITCH for a heartbeat monitor.\n\n" +
		"Exit status: 0 if the scan ran, whatever it found; 1 if no node could be reached, a setting has an error, the state could not be saved or a notification failed.",
	examples:    []string{"--follow", "", "--test", "--install"},
	sendsAlerts: func(given func(string) bool) bool { return !given("test") && !given("install") },
}, {
	name: "pause", usage: "[SITE|GUEST|NODE]", group: everyday, define: (*app).pauseCommand, takesReplay: true,
	title: "Pause alerts during planned work",
	help: "Holds back the alerts about a site, a guest or a node before you work on it. Without a name, --for pauses all alerts. Whatever is still wrong when the pause ends is sent then.\n\n" +
		"A guest includes the sites that depend on it, and a node its guests. status and why still show every problem. Without a name and flags, lists the pauses.\n\n" +
		"For work that recurs, add a line such as this to the profile, which --end does not change: pauses = [\"110 -> daily 03:00-03:30\"]",
	examples: []string{"wiki.example.com --for 30m", "--for 2h", "--end"},
}, {
	name: "accept", usage: "[CODE:SUBJECT]", group: everyday, define: (*app).acceptCommand, auditedAs: []string{watch.WatchTool.Name},
	title: "Snooze a problem until a date",
	help: "Snoozes a current problem until a date. status only counts it and watch sends no alert, unless it gets worse. Without an argument, lists the accepted problems.\n\n" +
		"SUBJECT is a guest's name or VMID, a node, storage, disk, mount point, container or site, or tag:TAG. pvelens status -o wide prints CODE:SUBJECT below each problem.\n\n" +
		"For a service, port, mount or device that has gone, omit --until to make the new state normal.\n\n" +
		"For sites that are down or can no longer be checked, omit --until to retire them, as in: pvelens accept SITE_DOWN:wiki.example.com SITE_DOWN:git.example.com. A retired site is watched again once it answers.\n\n" +
		"To silence a problem permanently, add it to ignore in the profile.",
	examples: []string{"", "SMART_WEAR:pve2/nvme0n1 --until 30d --why ordered"},
}, {
	name: "overview", group: everyday, firstScreen: place{headingLookUp, 11}, tool: mcpTool("overview"),
	title:    "Show everything, or what NAME needs and what stops without it",
	help:     "Describes the whole inventory and its dependencies (deps). With a name, shows what that depends on, and the impact if you stop it.",
	examples: []string{"", "proxy", "tank"},
	traits:   traits{resolvesNames: true, fewSpellings: true},
	related:  pointer{userinput.KindNode, "For the guests that stop, and which start again", "reboot"},
}}
