package normal

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// An Edit is a difference between two scans, in one of a guest's Proxmox settings or in a route of its proxy.
type Edit struct {
	// Either Setting is a key of [services.Settings], or Site is the URL of a route.
	Setting string `json:"setting,omitempty"`
	Site    string `json:"site,omitempty"`
	// From and To are sanitised. Either is "" for a setting that was not set.
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
	// It was made between After and By.
	After time.Time `json:"after"`
	By    time.Time `json:"by"`
}

// EditsUntil returns the edits of the last week, the latest first. Those that no scan has stored are made by now.
func (r Record) EditsUntil(h services.Host, now time.Time) []Edit {
	edits := slices.Concat(r.settingEdits(h.Settings), r.routeEdits(h.Routes))
	for i := range edits {
		edits[i].After, edits[i].By = r.ListedAt, now
	}
	for _, old := range r.Edits {
		isSuperseded := slices.ContainsFunc(edits, func(e Edit) bool { return e.Setting == old.Setting && e.Site == old.Site })
		if !isSuperseded && now.Sub(old.By) < 7*day {
			edits = append(edits, old)
		}
	}
	return capped(edits)
}

func (r Record) settingEdits(current services.Settings) (edits []Edit) {
	if r.Settings == nil || current == nil || maps.Equal(r.Settings, current) {
		return nil
	}
	both := maps.Clone(r.Settings)
	maps.Copy(both, current)
	for _, key := range slices.Sorted(maps.Keys(both)) {
		if r.Settings[key] != current[key] {
			edits = append(edits, Edit{Setting: key, From: r.Settings[key], To: current[key]})
		}
	}
	return edits
}

func (r Record) routeEdits(current []routes.Route) (edits []Edit) {
	type key struct {
		routes.Site
		proxy string
	}
	earlier := map[key]string{}
	for _, route := range r.Routes {
		earlier[key{route.Site, route.Proxy}] = destinationOf(route)
	}
	for _, route := range current {
		if from, to := earlier[key{route.Site, route.Proxy}], destinationOf(route); from != "" && to != "" && from != to {
			edits = append(edits, Edit{Site: route.URL(), From: from, To: to})
		}
	}
	return edits
}

// destinationOf is "" if that is not known. It names a container, whose address can change with any start.
func destinationOf(r routes.Route) string {
	if r.Action == routes.Serve {
		return "the proxy itself"
	}
	ends := show.Each(r.Upstreams, func(u routes.Upstream) string {
		end := u.String()
		if u.Internal && !u.Direct && u.Unit != "" {
			end = u.Unit + ":" + strconv.Itoa(int(u.Port))
		}
		return show.ID(show.If(u.Scheme == routes.HTTPS, "https://") + end)
	})
	slices.Sort(ends)
	return strings.Join(ends, ", ")
}

// Clause describes the edit without its time. Of a setting, it gives only the options that differ.
func (e Edit) Clause() string {
	if e.Site != "" {
		return "its route changed from " + e.From + " to " + e.To
	}
	from, to := strings.Split(e.From, ","), strings.Split(e.To, ",")
	lost, gained := strings.Join(without(from, to), ","), strings.Join(without(to, from), ",")
	switch name := "the Proxmox setting " + show.ID(e.Setting); {
	case e.From == "":
		return name + " was added (" + gained + ")"
	case e.To == "":
		return name + " was removed (" + lost + ")"
	case lost == "" && gained == "":
		return name + " was reordered"
	case lost == "":
		return name + " gained " + gained
	case gained == "":
		return name + " lost " + lost
	default:
		return name + " changed from " + lost + " to " + gained
	}
}
