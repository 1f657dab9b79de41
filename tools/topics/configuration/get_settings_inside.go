package configuration

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// readInsideGuests reads only the guests that the subject selects, because each VM takes a request.
func readInsideGuests(s *session.Session, subject inventory.Text, read func(*session.Session, *inventory.Place) settings.Values) (settings.Listing, error) {
	guests := map[[2]string]*inventory.Place{}
	listing, err := bySubject(inventory.NeedConfigs|inventory.NeedLive, func(s *session.Session, inv *inventory.Inventory) (all settings.Listing) {
		for _, c := range inv.Clusters {
			inventory.MissOfflineNodes(s, c, "")
			for _, p := range inv.Places(c) {
				section := settings.Section{Kind: "guest", ID: strconv.Itoa(p.VMID), Name: p.Name, Host: p.Node, Cluster: p.Cluster}
				section.Guest, section.IsTemplate = show.Guest(p.Type, p.VMID, p.Name), p.Template
				guests[[2]string{section.Cluster, section.ID}], all.Sections = p, append(all.Sections, section)
			}
		}
		return all
	})(s, subject)
	if err != nil {
		return listing, err
	}
	listing.Sections = concurrent.Each(listing.Sections, func(section settings.Section) settings.Section {
		section.Values = read(s, guests[[2]string{section.Cluster, section.ID}])
		section.RestIn = show.If(section.Has("unknown"), "unknown")
		return section
	})
	return listing, nil
}

// addUnknown gives the reason why nothing was read in a guest.
func addUnknown(s *session.Session, guest *inventory.Place, v *settings.Values, err error) {
	if guest.Template {
		v.Add("unknown", "a template never runs")
		return
	}
	v.Add("unknown", strings.TrimPrefix(session.AsError(err).Message, guest.Who()+" cannot be inspected: "))
	if session.CauseOf(err) != show.CauseNotInspectable {
		s.Miss(guest.Node, err)
	}
}

func readDNSServers(s *session.Session, subject inventory.Text) (settings.Listing, error) {
	listing, err := readInsideGuests(s, subject, dnsValues)
	listing.KnownKeys = []string{"servers", "resolved_upstreams", "nameserver", "unknown"}
	listing.Notes = []string{
		"servers are those of the guest's resolv.conf. nameserver is the setting in Proxmox VE.",
		"For the DNS servers of the nodes, run " + toolkit.Suggestion(s, "network") + ".",
	}
	listing.Summary = countGuestsBy("servers", listing.Sections)
	return listing, err
}

func dnsValues(s *session.Session, guest *inventory.Place) (v settings.Values) {
	if dns, err := inspect.DNSServers(s, guest); err != nil {
		addUnknown(s, guest, &v, err)
	} else {
		v.Add("servers", cmp.Or(strings.Join(show.Texts(dns.Servers), ", "), "none"))
		v.Add("resolved_upstreams", strings.Join(show.Texts(dns.Upstreams), ", "))
	}
	if guest.Config != nil {
		v.Add("nameserver", strings.Join(guest.Config.Current.Nameservers, ", "))
	}
	return v
}

func readOSReleases(s *session.Session, subject inventory.Text) (settings.Listing, error) {
	listing, err := readInsideGuests(s, subject, osValues)
	listing.KnownKeys = []string{"os", "support_ends", "ostype", "unknown"}
	listing.Summary = countGuestsBy("os", listing.Sections)
	return listing, err
}

func osValues(s *session.Session, guest *inventory.Place) (v settings.Values) {
	release, err := inspect.OSRelease(s, guest)
	if err != nil {
		if guest.Config != nil {
			v.Add("ostype", guest.Config.Current.OSType)
		}
		addUnknown(s, guest, &v, err)
		return v
	}
	support, known := model.SupportOf(release)
	if !known {
		v.Add("os", release.ID+" "+release.Version)
		return v
	}
	v.Add("os", support.Name)
	v.Add("support_ends", support.End.Format(time.DateOnly))
	return v
}

func countGuestsBy(key string, all []settings.Section) string {
	sections := show.Only(all, func(s settings.Section) bool { return !s.IsTemplate })
	templates := show.If(len(all) > len(sections), show.Many(len(all)-len(sections), "template")+".")
	var counts []string
	for name, group := range show.Groups(sections, func(s settings.Section) string { return show.Clean(s.Get(key)) }) {
		counts = append(counts, fmt.Sprintf("%d %s", len(group), show.Either(name == "", "unknown", "with "+show.ID(name))))
	}
	if counts == nil {
		return templates
	}
	return show.Join(" ", show.Many(len(sections), "guest")+": "+show.Few(counts)+".", templates)
}
