package judge

import (
	"fmt"
	"net/netip"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{ID: "docker-subnets", Title: "Docker networks that overlap the LAN", Scope: ScopeContainer}, checkDockerSubnets, Rule{
		Code:     "DOCKER_SUBNET_OVERLAP",
		Severity: Warning,
		Path:     impact.Path{At: impact.Network, Effect: impact.MayBreak},
		Why: "Once its 172.x ranges are used up, Docker takes subnets from 192.168.0.0/16. Containers on such a network " +
			"cannot reach the LAN that it covers.",
		Detection: "A container's subnet is larger than, and contains, the subnet of one of the node's bridges or VLANs. " +
			"Networks that equal the LAN, as with macvlan, do not count.",
		Remedy: &Remedy{
			Advice: "Give the network another subnet in its Compose file, or set default-address-pools in " +
				"/etc/docker/daemon.json. Then recreate the network.",
			replaces: true,
		},
		Priority: priorityContainer,
		Keyed:    true,
	})
}

func checkDockerSubnets(t *Target) []*Finding {
	if t.Guest == nil {
		t.NotApplicable("the networks of a Docker host are not read")
		return nil
	}
	subnets := map[string]netip.Prefix{}
	members := map[string][]model.Container{}
	for _, c := range t.Runtime.Containers {
		for _, network := range c.Networks {
			members[network.Name] = append(members[network.Name], c)
			if network.IPv4.IsValid() && c.User == "" { // a user's networks add no route to the guest
				subnets[network.Name] = network.IPv4.Masked()
			}
		}
	}
	var out []*Finding
	for name, subnet := range subnets {
		if lan, found := coveredLAN(subnet, LinksSource.Get(t)); found {
			summary := fmt.Sprintf("container network %s (%s) overlaps the LAN %s", show.Quote(name), subnet, lan)
			f := t.Judge.Find("DOCKER_SUBNET_OVERLAP", "", t.Subject, summary, fact("subnet", subnet.String()))
			out = append(out, f.keyed(name).replacing(members[name]))
		}
	}
	return out
}

func coveredLAN(subnet netip.Prefix, links []parse.Link) (lan netip.Prefix, found bool) {
	for _, link := range links {
		if link.Kind != "bridge" && link.Kind != "vlan" || parse.VirtualInterface(link.Name) {
			continue
		}
		for _, a := range link.Addresses {
			if subnet.Bits() < a.Prefix.Bits() && subnet.Contains(a.Prefix.Addr()) {
				return a.Prefix.Masked(), true
			}
		}
	}
	return lan, false
}
