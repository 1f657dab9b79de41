package why

import (
	"net/netip"
	"slices"
	"strings"
	"sync"

	"pvelens/profiles"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
)

// deviceNamed returns the entry of devices that has a text as its name, its label or its URL, or nil.
func deviceNamed(s *session.Session, text string) *profiles.Device {
	text = strings.TrimSuffix(strings.ToLower(text), "/")
	return model.Find(s.Profile.Devices, func(d profiles.Device) bool {
		url := sitecheck.SiteOf(d).URL()
		unnamed := profiles.Device{Protocol: d.Protocol, Address: d.Address}
		return text != "" && slices.Contains([]string{d.Name, "host/" + d.Name, uptime.LabelOf(url), url, unnamed.String(), d.Address.String()}, text)
	})
}

// deviceAsker returns a function that probes each listed device once, when a path first leads to it.
func (w *TraceSource) deviceAsker() func(func(*uptime.Site) bool) []*uptime.Site {
	plan := sync.OnceValue(func() *sitecheck.Plan { return sitecheck.New(w.Session, w.Inv, w.Directory.Hosts()) })
	asked := map[*uptime.Site]bool{}
	return func(isWanted func(*uptime.Site) bool) []*uptime.Site {
		if len(w.Session.Profile.Devices) == 0 || !probes.AreOn(w.Session) {
			return nil
		}
		entries := show.Only(plan().Sites, isWanted)
		if unasked := show.Only(entries, func(s *uptime.Site) bool { return !asked[s] }); len(unasked) > 0 {
			for _, s := range unasked {
				asked[s] = true
			}
			w.Session.Reading("the replies of " + unasked[0].Front.Host.Who)
			plan().Ask(w.Session, unasked, watch.OccasionOf(w.Session))
		}
		return entries
	}
}

// listedSites returns what a scan has seen of the servers of a remote, if they are listed devices.
func (r *remote) listedSites(plan *sitecheck.Plan) (sites []*uptime.Site) {
	if plan == nil {
		return nil
	}
	sites = uptime.SitesOfDevice(plan.Sites, r.address, "")
	for _, storage := range r.storages {
		for _, server := range storage.Servers() {
			address, _ := netip.ParseAddr(server) // otherwise it is a host name
			for _, site := range uptime.SitesOfDevice(plan.Sites, address, server) {
				sites = appendNew(sites, site)
			}
		}
	}
	return show.Only(sites, func(site *uptime.Site) bool { return site.Front.WasAsked() })
}

// causesOfDevice returns the items of a scan that an entry's device is in.
func causesOfDevice(entry *uptime.Site, result *scan.Result) []judge.RootCause {
	h := entry.Front.Host
	causes := judge.Diagnose(judge.DiagnosisFacts{Subject: h.Subject, Node: h.Name, Findings: result.Findings, Guests: result.Guests}).Causes
	causes = show.Only(causes, func(c judge.RootCause) bool { return slices.Contains(c.Sites, entry.URL()) })
	for i, c := range causes {
		if c.Code == uptime.DownCode {
			causes[i].Role = string(show.Either(entry.Cause != "", diagnosis.Cause, diagnosis.Symptom))
			causes[i].Remedy = diagnosis.Advice(entry.Explanation.Next) // without the command that led here
		}
	}
	return causes
}
