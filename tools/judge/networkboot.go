package judge

import "strings"

func init() {
	registerCheck(Check{
		ID:       "network-at-boot",
		Title:    "Network setup at boot",
		Scope:    ScopeNode,
		Requires: []Input{nodeUnitsSource},
		HostOnly: true,
	}, checkNetworkAtBoot, Rule{
		Code:      "NODE_NETWORKING_DISABLED",
		Severity:  Warning,
		Priority:  priorityNode,
		Why:       "Nothing applies /etc/network/interfaces at boot, so the node and its guests come up without a network.",
		Detection: "networking.service is disabled or masked, although /etc/network/interfaces has a bridge that starts automatically.",
		Remedy: &Remedy{
			Advice:   "Enable the service, then start any guest that failed to start at boot.",
			Commands: []Command{onNode("systemctl", "unmask", "networking"), onNode("systemctl", "enable", "networking")},
		},
	})
}

func checkNetworkAtBoot(t *Target) []*Finding {
	if !nodeUnitsSource.Get(t).Service("networking").Disabled() {
		return nil
	}
	links := LinksSource.Get(t)
	hasBridge := false
	lacksBridge := false
	for name, iface := range NodeNetworkSource.Get(t).Configured {
		link := linkNamed(links, name)
		switch {
		case !iface.Auto:
		case link.Kind == "bridge":
			hasBridge = true
		case links != nil && link.Name == "" && strings.HasPrefix(name, "vmbr"):
			lacksBridge = true
		}
	}
	if !hasBridge && !lacksBridge {
		return nil
	}
	f := t.Judge.Find("NODE_NETWORKING_DISABLED", "", t.Subject, "networking.service is disabled, so its bridges are not created at boot")
	if lacksBridge {
		f.remedy(Remedy{
			Advice:       "Enable and start the service, then start any guest that failed to start at boot.",
			Precondition: "Starting it applies /etc/network/interfaces, which can interrupt your connection.",
			Commands:     []Command{onNode("systemctl", "unmask", "networking"), onNode("systemctl", "enable", "--now", "networking")},
		})
	}
	return []*Finding{f.explains(bootNetworkCause(t.Subject))}
}
