package parse

// BondsWithoutPartner lists the LACP bonds in ip -j -d addr show (iproute2 5.10 to 6.x) whose
// active aggregator has heard from no switch.
//
//	[{"ifname":"bond0","linkinfo":{"info_kind":"bond","info_data":{"mode":"802.3ad","ad_info":{"partner_mac":"00:00:00:00:00:00"}}}}]
func BondsWithoutPartner(out []byte) ([]string, []Note, error) {
	type bond struct {
		Name    string `key:"ifname,required"`
		Partner string `key:"linkinfo.info_data.ad_info.partner_mac"`
	}
	bonds, notes, err := jsonRows("ip addr", out, func(*bond, jsonObject) bool { return true })
	var names []string
	for _, b := range bonds {
		if b.Partner == "00:00:00:00:00:00" {
			names = append(names, b.Name)
		}
	}
	return names, notes, err
}

// A SpareBondMember is a member of an LACP bond that is outside its active aggregator, and so
// carries no traffic.
type SpareBondMember struct {
	Name, Bond string
	// NoPartner is set if the member gets no LACP packets from its switch port.
	NoPartner bool
}

// SpareBondMembers lists those members in ip -j -d addr show (iproute2 5.10 to 6.x).
//
//	[{"ifname":"bond0","linkinfo":{"info_data":{"ad_info":{"aggregator":1}}}},
//	{"ifname":"eno2","master":"bond0","linkinfo":{"info_slave_data":{"ad_aggregator_id":2,"ad_actor_oper_port_state":69,"ad_partner_oper_port_state":1}}}]
func SpareBondMembers(out []byte) ([]SpareBondMember, []Note, error) {
	// Bits of a port's state, from IEEE 802.1AX. Without a partner, Linux assumes the state "active".
	const (
		active    = 0x01
		defaulted = 0x40
	)
	type link struct {
		Name       string `key:"ifname,required"`
		Master     string `key:"master"`
		Active     *int   `key:"linkinfo.info_data.ad_info.aggregator"`
		Aggregator *int   `key:"linkinfo.info_slave_data.ad_aggregator_id"`
		Own        *int   `key:"linkinfo.info_slave_data.ad_actor_oper_port_state"`
		Partner    *int   `key:"linkinfo.info_slave_data.ad_partner_oper_port_state"`
	}
	links, notes, err := jsonRows("ip addr", out, func(*link, jsonObject) bool { return true })
	activeOf := map[string]*int{}
	for _, l := range links {
		activeOf[l.Name] = l.Active
	}
	var spare []SpareBondMember
	for _, l := range links {
		if inUse := activeOf[l.Master]; inUse != nil && l.Aggregator != nil && *l.Aggregator != *inUse {
			silent := l.Own != nil && *l.Own&defaulted != 0 || l.Partner != nil && *l.Partner&^active == 0
			spare = append(spare, SpareBondMember{Name: l.Name, Bond: l.Master, NoPartner: silent})
		}
	}
	return spare, notes, err
}
