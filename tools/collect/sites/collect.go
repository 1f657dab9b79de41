// Package sites reads the routes of the reverse proxies among a host's services, and links each to the
// machine and service behind it.
package sites

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/proxyfiles"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A program is a kind of reverse proxy.
type program int

const (
	nginx program = iota + 1
	caddy
	traefik
)

var (
	programs = map[string]program{"nginx": nginx, "openresty": nginx, "caddy": caddy, "traefik": traefik}
	filters  = map[program][]routes.Filter{
		nginx:   {routes.NginxFilter, routes.NginxSiteFilter},
		caddy:   {routes.CaddyFilter},
		traefik: {routes.TraefikFilter},
	}
	proxyImage = regexp.MustCompile(`nginx|openresty|swag|npm|proxy|caddy|traefik`)
)

// mostProxies limits the work that one machine can cause.
const mostProxies = 32

// programOf returns 0 for a service that is no proxy.
func programOf(s services.Service) (found program) {
	for _, name := range s.Programs {
		found = max(found, programs[name])
	}
	return found
}

// MayProxy reports whether one of the host's processes is that of a known proxy.
func MayProxy(h services.Host) bool {
	return slices.ContainsFunc(h.Services, func(s services.Service) bool { return programOf(s) != 0 || s.RunsCloudflared() })
}

// isProxy is false for an application whose image merely bundles a web server, because its /data may
// be on a sleeping disk.
func isProxy(s services.Service) bool {
	if programOf(s) == 0 || s.State != services.Running {
		return false
	}
	if s.Container == nil {
		return s.Kind != services.Docker && s.Kind != services.Podman
	}
	if s.User() != "" { // a user must not redirect the machine's sites, and the labels are in no fixed directory
		return false
	}
	return proxyImage.MatchString(s.Container.Image+" "+s.Name) || slices.ContainsFunc(s.Ports, services.Port.IsWeb)
}

func rootOf(h services.Host, s services.Service) procfs.PID {
	return show.Either(s.Container != nil, s.PID, h.InitPID)
}

// Survey is [Read] for each host, followed by [Link]. inv may be nil.
func Survey(s *session.Session, inv *inventory.Inventory, hosts, remembered []services.Host) []services.Host {
	quiet := s.Isolated()
	hosts = slices.Clone(hosts)
	var proxies []*services.Host
	for i, h := range hosts {
		if MayProxy(h) {
			proxies = append(proxies, &hosts[i])
		}
	}
	concurrent.Parallel(proxies, func(_ int, h *services.Host) { *h, _ = Read(quiet, Guests(s, inv)[h.Subject], *h) }) // Unread has the error
	addOutsideAddresses(quiet, inv, hosts, remembered)
	return withListed(s, Link(hosts, remembered, s.Profile.ProbeDomains))
}

type guestsKey struct{ inv *inventory.Inventory }

// Guests indexes the guests of an inventory, which may be nil, by subject.
func Guests(s *session.Session, inv *inventory.Inventory) map[string]*inventory.Place {
	guests, _ := session.Once(s, guestsKey{inv}, func() (map[string]*inventory.Place, error) {
		guests := map[string]*inventory.Place{}
		for _, c := range cmp.Or(inv, &inventory.Inventory{}).Clusters {
			for _, p := range inv.Places(c) {
				guests[p.Subject()] = p
			}
		}
		return guests, nil
	})
	return guests
}

// Read returns the host with its routes. guest is nil for a Docker host. The error, which is not
// recorded in the session, says why a proxy other than a tunnel was not read.
func Read(s *session.Session, guest *inventory.Place, h services.Host) (services.Host, error) {
	h, err := readProxies(s, guest, h)
	if slices.ContainsFunc(h.Services, mayBeTunnel) {
		h, _ = ReadTunnels(s.Isolated(), guest, h) // Unread has the error
	}
	return h, err
}

func readProxies(s *session.Session, guest *inventory.Place, h services.Host) (services.Host, error) {
	h.Routes, h.Proxies = nil, nil
	proxies := show.Only(h.Services, isProxy)
	if len(proxies) == 0 {
		return h, nil
	}
	if h.Kind == services.Node {
		markUnread(&h, services.RoutesPart, "the sites of a proxy on a node are not read")
		return h, nil
	}
	roots, err := readRoots(s, guest, h, proxies)
	if err != nil {
		if session.CauseOf(err) != show.CauseNotRecorded {
			markUnread(&h, services.RoutesPart, "could not check its sites: "+session.AsError(err).Message)
		}
		return h, err
	}
	local := newMachine(h, roots[h.InitPID])
	h.Services = local.Services
	for _, proxy := range proxies {
		table, tableErr := local.tableOf(proxy, roots[rootOf(h, proxy)])
		if tableErr != nil {
			reason := "could not check the sites of " + show.ID(proxy.Name) + ": " + tableErr.Error()
			markUnread(&h, services.RoutesPart, reason)
			err = session.NotInspectable(h.Subject, reason)
			continue
		}
		if table.Partial {
			reason := show.ID(proxy.Name) + " may have more sites: some rules or files were not understood"
			if markUnread(&h, services.RoutesPart, reason); !slices.ContainsFunc(table.Routes, routes.Route.IsNamed) {
				err = session.NotInspectable(h.Subject, reason)
			}
		}
		for i, r := range table.Routes {
			table.Routes[i].NotLoaded = programOf(proxy) == nginx && !isLoaded(h, proxy, r.Edited)
		}
		if reason := doubtAbout(proxy, table); reason != "" {
			markUnread(&h, services.FurtherSitesPart, reason)
		}
		h.Proxies = append(h.Proxies, proxy.Unit)
		for _, r := range table.Routes {
			h.Routes = append(h.Routes, local.place(proxy, r))
		}
	}
	return h, err
}

func markUnread(h *services.Host, part services.Part, reason string) {
	unread := map[services.Part]string{part: show.Clean(reason)}
	maps.Copy(unread, h.Unread)
	h.Unread = unread
}

func readRoots(s *session.Session, guest *inventory.Place, h services.Host, proxies []services.Service) (map[procfs.PID]routes.Root, error) {
	if len(proxies) > mostProxies {
		return nil, session.NotInspectable(h.Subject, "it runs too many web servers")
	}
	wanted := map[procfs.PID][]routes.Filter{}
	for _, proxy := range proxies {
		root := rootOf(h, proxy)
		wanted[root] = append(wanted[root], filters[programOf(proxy)]...)
		if proxy.Kind == services.Docker || programOf(proxy) == traefik {
			wanted[h.InitPID] = append(wanted[h.InitPID], routes.ContainerFilter)
		}
	}
	e, guest, err := entryOf(s, guest, h)
	if err != nil {
		return nil, err
	}
	return proxyfiles.Read(s, e, guest, wanted)
}

// entryOf returns the node of a guest and that guest, or a Docker host and nil.
func entryOf(s *session.Session, guest *inventory.Place, h services.Host) (*session.Entry, *inventory.Place, error) {
	if e := docker.FindFallbackHost(s, guest); e != nil {
		return e, nil, nil
	}
	if guest != nil {
		e, err := guest.In.At(guest.Node)
		return e, guest, err
	}
	for _, e := range s.Dockers {
		if (model.Where{Host: e.Dest}).Subject("") == h.Subject {
			return e, nil, nil
		}
	}
	return nil, nil, session.Errorf(show.NotFound, "%s was not found", h.Who)
}
