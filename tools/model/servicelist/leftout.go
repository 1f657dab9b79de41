package servicelist

import (
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// An Omission names ports that a query for a reach leaves out, although they have it or may have it.
type Omission struct {
	Reason string `json:"reason"`
	// Ports are such as "pihole in CT 103 (docker) port 53/udp".
	Ports     []string `json:"ports"`
	MorePorts int      `json:"more_ports,omitempty"`
}

func (o Omission) String() string {
	return "Left out, because " + o.Reason + ": " + show.Join(" ", show.Join(", ", o.Ports...), show.More(o.MorePorts, "")) + "."
}

// Omissions is nil unless the query asks for a reach.
func Omissions(hosts []services.Host, q Query) (omissions []Omission) {
	if q.Reach == "" {
		return nil
	}
	add := func(reason string, rows []Row) {
		const most = 6
		var ports []string
		for label := range show.Groups(rows, Row.label) {
			ports = append(ports, label)
		}
		if kept := min(len(ports), most); kept > 0 {
			omissions = append(omissions, Omission{reason, ports[:kept], len(ports) - kept})
		}
	}
	withReach := func(reach services.Reach) []Row {
		wider := q
		wider.Reach, wider.All = reach, true
		return Rows(hosts, wider)
	}
	if q.Reach != services.Loopback && q.Reach != services.ReachUnknown {
		add("the reach is unknown", withReach(services.ReachUnknown))
	}
	if q.Reach == services.LAN {
		add("only some sources can connect", withReach(services.Restricted))
		unread := show.Only(withReach(""), func(r Row) bool { return r.hasUnreadLANPorts })
		add("a container at its own address may listen on ports that it does not expose", show.Each(unread, func(r Row) Row { return Row{Name: r.Name, Who: r.Who} }))
	}
	isListed := map[string]bool{}
	for _, r := range Rows(hosts, q) {
		isListed[r.label()] = true
	}
	add("only --all lists the system's ports", show.Only(withReach(q.Reach), func(r Row) bool { return !isListed[r.label()] }))
	return omissions
}

func (r Row) label() string {
	return show.ID(r.Name) + " in " + r.Who + show.If(r.Port != 0, " port "+r.portWithProtocol())
}
