package sitecheck

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file names the sites that have only an address. A site gets the shortest name that means nothing
// else in the profile, and keeps it while it fits, since an outage can destroy what it was taken from.

// Named returns the site that a typed name means, or nil.
func Named(s *session.Session, inv *inventory.Inventory, hosts []services.Host, text string) *uptime.Site {
	p := New(s, inv, hosts)
	if product := (services.Service{Name: backupProgram}).Product(); strings.HasPrefix(uptime.FoldName(text), uptime.FoldName(product)) {
		p.AddBackupServers() // which waits for them
	}
	return model.ValueOr(model.Find(p.Sites, func(site *uptime.Site) bool { return uptime.IsCalled(site.Name, site.URL(), text) }), nil)
}

func hasOnlyAddress(site *uptime.Site) bool {
	_, err := netip.ParseAddr(strings.Trim(site.Host, "[]"))
	return err == nil && site.Device == ""
}

// nameSites leaves a site without a name if none tells it from the others.
func (p *Plan) nameSites() {
	taken := map[string]bool{}
	offer := func(site *uptime.Site, name string) {
		if folded := uptime.FoldName(name); site.Name == "" && !taken[folded] {
			site.Name, taken[folded] = name, true
		}
	}
	sites := show.Only(p.Sites, hasOnlyAddress)
	show.Sort(sites, func(a, b *uptime.Site) int { return model.BoolInt(a.Covered) - model.BoolInt(b.Covered) })
	for _, site := range sites {
		taken[uptime.FoldName(site.Name)] = true
	}
	for _, site := range sites {
		former := p.known.Watchlist[site.URL()].Name
		if !site.Covered && (!showsProgram(site.Own()[0]) || slices.Contains(withPort(site, namesFor(site)), former)) {
			offer(site, former)
		}
	}
	meanings := p.meanings()
	for _, site := range sites {
		own := placeOfApplication(site)
		isOther := func(at uptime.Place) bool { return at != own && at != uptime.Place{Subject: own.Subject} }
		names := namesFor(site)
		if i := slices.IndexFunc(names, func(name string) bool { return !slices.ContainsFunc(meanings[uptime.FoldName(name)], isOther) }); i >= 0 {
			for _, name := range withPort(site, names[i:i+1]) {
				offer(site, name)
			}
		}
	}
}

// meanings returns the machines and applications that each folded name could stand for.
func (p *Plan) meanings() map[string][]uptime.Place {
	all := map[string][]uptime.Place{}
	add := func(name string, at uptime.Place) {
		all[uptime.FoldName(name)] = append(all[uptime.FoldName(name)], at)
	}
	for _, h := range p.all {
		add(h.Name, uptime.Place{Subject: h.Subject})
	}
	for _, site := range p.Sites {
		firstLabel, _, _ := strings.Cut(site.Host, ".")
		names := []string{firstLabel, site.Device}
		if hasOnlyAddress(site) {
			names = namesFor(site)
		}
		for _, name := range names {
			add(name, placeOfApplication(site))
		}
	}
	return all
}

func placeOfApplication(site *uptime.Site) uptime.Place {
	own := site.Own()[0]
	return uptime.Place{Subject: own.Host.Subject, Unit: own.Service.Unit}
}

// showsProgram reports whether all that names an endpoint's service has just been read.
func showsProgram(e *uptime.Endpoint) bool {
	s := unitIn(e.Host, e.Service.Unit)
	return s != nil && s.State == services.Running && (s.Container != nil || s.Kind != services.Docker && s.Kind != services.Podman)
}

// namesFor returns what a site could be called, the shortest first.
func namesFor(site *uptime.Site) (names []string) {
	own := site.Own()[0]
	application, machine, service := applicationOf(own), plainName(own.Host.Name), plainName(own.Service.Name)
	if application == "" {
		return nil
	}
	names = append(names, application)
	if machine != "" && machine != application {
		names = append(names, application+" on "+machine)
	}
	if service != "" {
		names = append(names, application+" in "+service)
	}
	return names
}

// withPort adds the names for a further port of the same application.
func withPort(site *uptime.Site, names []string) []string {
	return slices.Concat(names, show.Each(names, func(name string) string { return fmt.Sprint(name, " port ", site.Port) }))
}

// applicationOf looks past a web server, whose name says nothing about what it serves.
func applicationOf(e *uptime.Endpoint) string {
	s := e.Service
	switch c, product := s.Container, s.Product(); {
	case e.Host.Kind == uptime.Device:
		return ""
	case product != "":
		return product
	case c != nil && c.Project != "" && s.IsWebServer() && strings.HasPrefix(s.Name, c.Project):
		return plainName(c.Project)
	case c == nil && e.Host.Kind != services.Node && (s.IsWebServer() || s.Name == "" || s.Kind == services.BarePort):
		return plainName(e.Host.Name)
	}
	return plainName(s.Name)
}

// plainName is "" for an untrusted name that would need quotes or a mask, or could be taken for a VMID, an
// address or a link.
func plainName(name string) string {
	name, _, _ = strings.Cut(name, ".")
	return show.If(show.ID(name) == name && !show.Altered(name) && !session.Digits(name) && !strings.ContainsAny(name, ":/"), name)
}
