package survey

import (
	"crypto/sha256"
	"fmt"
	"strconv"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Hosts names the hosts of [All], without reading anything from them. inv may be nil.
func Hosts(s *session.Session, inv *inventory.Inventory) (hosts []services.Host) {
	if inv == nil {
		inv = &inventory.Inventory{}
	}
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			hosts = append(hosts, nodeHost(inv, inventory.Site{Cluster: c, Node: node}))
		}
		for _, p := range inv.Places(c) {
			if !p.Template {
				hosts = append(hosts, guestHost(p))
			}
		}
	}
	return append(hosts, show.Each(inventory.DockerHosts(s), dockerHost)...)
}

func nodeHost(inv *inventory.Inventory, site inventory.Site) services.Host {
	cluster := inv.Label(site.Cluster)
	return services.Host{
		Subject: model.Subject(cluster, "node", site.Node), Place: model.Subject(site.Cluster.Name, "node", site.Node),
		Kind: services.Node, Name: site.Node, Who: site.Node, Node: site.Node, Cluster: cluster, State: services.Running,
	}
}

func guestHost(p *inventory.Place) services.Host {
	state := services.Paused
	switch p.Status {
	case model.Running, model.Stopped, model.Unknown:
		state = services.State(p.Status)
	}
	identity, traits := identityOf(p)
	var settings services.Settings
	if p.Config != nil {
		settings = services.SettingsOf(p.Config.Current)
	}
	return services.Host{
		Subject: p.Subject(), Place: model.Subject(p.In.Name, "guest", strconv.Itoa(p.VMID)), Identity: identity, Traits: traits, Settings: settings,
		Kind: services.HostKind(p.Type), Name: p.Name, Who: p.Who(), Node: p.Node, Cluster: p.Cluster, VMID: p.VMID, State: state,
	}
}

// identityOf survives migration and restoring a backup. A new guest differs in at least one field.
func identityOf(p *inventory.Place) (string, services.Traits) {
	if p.Config == nil {
		return "", services.Traits{}
	}
	mac := ""
	if nics := p.Config.Current.NICs; len(nics) > 0 {
		mac = nics[0].MAC
	}
	created := model.ValueOr(p.Config.Current.CreatedAt, 0)
	sum := sha256.Sum256(fmt.Appendln(nil, p.Type, p.Name, mac, created))
	return fmt.Sprintf("%x", sum[:6]), services.Traits{Origin: fmt.Sprint(p.Type, " ", created), Name: p.Name, MAC: mac}
}

func dockerHost(e *session.Entry) services.Host {
	name := show.Clean(model.HostName(e.Dest))
	subject := dockerHostSubject(e)
	return services.Host{Subject: subject, Place: subject, Kind: services.DockerHost, Name: name, Who: name, State: services.Running}
}
