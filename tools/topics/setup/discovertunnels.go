package setup

import (
	"strconv"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/model/services"
	"pvelens/tools/model/tunnels"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// tunnelLogs proposes entries of logs, each with the label of its machine. These machines run a
// tunnel whose rules are in no file, and their logs may not be read.
func tunnelLogs(s *session.Session, inv *inventory.Inventory, hosts []services.Host) map[string]string {
	all := tunnels.All(hosts)
	machines := map[string]string{}
	for _, t := range show.Only(all, func(t tunnels.Passage) bool { return len(t.Routes())+len(t.Others) == 0 }) {
		entry := t.Host.Name
		if guest := sites.Guests(s, inv)[t.Host.Subject]; guest != nil {
			entry = strconv.Itoa(guest.VMID)
		}
		if !s.Profile.Logs.Covers(entry, t.Host.Name) {
			machines[entry] = show.Clean(t.Host.Who)
		}
	}
	return machines
}
