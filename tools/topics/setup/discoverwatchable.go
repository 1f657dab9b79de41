package setup

import (
	"context"
	"net/netip"
	"slices"

	"pvelens/profiles"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Watchable is what init offers to watch. Guests supply most of it, so the owner must see and confirm it.
type Watchable struct {
	Sites []FoundSite
	// Domains proposes probe_domains from the routes of the proxies, the most used first.
	Domains []string
	// Devices proposes entries of devices, each with what pvelens knows it as.
	Devices []DeviceNote
	// TunnelLogs proposes entries of logs, each with the label of its machine.
	TunnelLogs map[string]string
}

// A FoundSite is a host name, or a program at a port.
type FoundSite struct {
	Label string
	// Exclusions are the entries of probe_exclude that leave it alone.
	Exclusions []string
}

// DiscoverWatchable reads the profile's machines once. It probes nothing.
func DiscoverWatchable(ctx context.Context, backend *session.Backend) (Watchable, error) {
	s, err := openForInit(ctx, backend)
	if err != nil {
		return Watchable{}, err
	}
	defer s.Close()
	inv, err := collect.ReadInventory(s, scan.Needs)
	if err != nil {
		return Watchable{}, err
	}
	hosts := survey.All(s, inv, survey.Runtimes(s, inv))
	routed := sites.Survey(s, inv, hosts, nil)
	found := Watchable{Domains: routedDomains(routed), TunnelLogs: tunnelLogs(s, inv, routed)}
	plan := sitecheck.New(s, inv, hosts)
	found.Sites, found.Devices = foundSites(s, plan), proposedDevices(plan)
	return found, nil
}

// foundSites leaves out the devices, and what the profile excludes.
func foundSites(s *session.Session, plan *sitecheck.Plan) (found []FoundSite) {
	for _, site := range plan.Distinct() {
		r, h := site.Front.Request, site.Front.Host
		namesGuest := func(entry string) bool { return sitecheck.NamesGuest(entry, h) }
		if r.Listed || s.Profile.ExcludesProbe(r.Address, r.Name, []string{h.Name, h.Subject}) || slices.ContainsFunc(s.Profile.ProbeExclude, namesGuest) {
			continue
		}
		if r.Name != "" {
			found = append(found, FoundSite{show.Clean(r.Name), []string{r.Name}})
		} else if r.Address.IsValid() {
			found = append(found, FoundSite{show.Clean(programLabel(site)), exclusionsOf(s.Profile, site.Front)})
		}
	}
	for _, e := range s.BackupServers { // a plan has their addresses only once probing is on
		if name := show.Clean(model.HostName(e.Dest)); !slices.ContainsFunc(s.Nodes, e.SameHost) {
			found = append(found, FoundSite{"Backup server " + name, []string{"host/" + name}})
		}
	}
	var distinct []FoundSite
	for _, same := range show.Groups(found, func(site FoundSite) string { return site.Exclusions[0] }) {
		distinct = append(distinct, same[0])
	}
	return distinct
}

// programLabel puts the name of the service before a label that is only an address.
func programLabel(site *uptime.Site) string {
	if address := uptime.LabelOf(site.URL()); site.Label() == address {
		return site.Front.Service.Name + " (" + address + ")"
	}
	return site.Label()
}

// exclusionsOf returns an endpoint's port at each address where a later scan could ask it.
func exclusionsOf(p *profiles.Profile, e *uptime.Endpoint) []string {
	sockets := []string{e.Request.Address.String()}
	for _, address := range e.Host.Addresses {
		if slices.ContainsFunc(p.PermittedNetworks, func(n netip.Prefix) bool { return n.Contains(address) }) {
			sockets = show.AppendOnce(sockets, netip.AddrPortFrom(address, e.Request.Address.Port()).String())
		}
	}
	return sockets
}
