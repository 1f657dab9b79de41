package watch

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"pvelens/profiles"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/history"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// PausesInForce returns the stored pauses, and the profile's recurring ones that are active now. What
// cannot be read or names nothing is left out, so that alerts are sent.
func PausesInForce(f *session.Fleet) []history.Pause {
	now := f.Now()
	all, _ := history.Folder(f.History).Pauses(now)
	for _, recurring := range f.Profile.Pauses {
		if until, isInForce := recurring.Until(now.Local()); isInForce {
			all = append(all, pauseWindows.of(f, recurring, until)...)
		}
	}
	return all
}

// renamePauses gives the stored pauses their current places, because their readers have no inventory.
func renamePauses(s *session.Session) {
	folder, renames := history.Folder(s.History), inventory.Last(s).FormerNames()
	stored, _ := folder.Pauses(s.Now()) // pause reports a damaged file
	if !slices.ContainsFunc(stored, func(p history.Pause) bool { return renames.Current(p.Place) != p.Place }) {
		return
	}
	s.Note("", folder.ChangePauses(s.Now(), func(all []history.Pause) []history.Pause {
		for i, p := range all {
			all[i].Place = renames.Current(p.Place)
		}
		return all
	}))
}

// pauseWindows outlasts a monitor's fleet, which an edit of the profile replaces.
var pauseWindows = windowCache{latest: map[windowKey]pauseWindow{}}

// A windowCache resolves the name of a recurring pause once in each window, because that reads the history.
type windowCache struct {
	mu     sync.Mutex
	latest map[windowKey]pauseWindow
}

type windowKey struct {
	history string
	entry   profiles.Pause
}

type pauseWindow struct {
	resolvedAt, until time.Time
	pauses            []history.Pause
}

// of tries an unknown name again in each round of probes, since the first scan may still be running.
func (c *windowCache) of(f *session.Fleet, recurring profiles.Pause, until time.Time) []history.Pause {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := windowKey{f.History, recurring}
	if w := c.latest[key]; w.until.Equal(until) && (len(w.pauses) > 0 || f.Now().Sub(w.resolvedAt).Abs() < 5*time.Second) {
		return w.pauses
	}
	named, _ := PausesFor(f, recurring.Name) // pause and doctor report it
	for i := range named {
		named[i].Until = until
	}
	c.latest[key] = pauseWindow{f.Now(), until, named}
	return named
}

// PausesFor returns a pause, without its end, for each site or for the one machine that a name means.
// An empty name means everything. It uses what watch has stored, and connects to nothing.
func PausesFor(f *session.Fleet, name string) ([]history.Pause, error) {
	if name == "" {
		return []history.Pause{{Label: "everything"}}, nil
	}
	board, err := sitelog.Read(f.History)
	if err != nil {
		return nil, session.Errorf(show.Config, "%s", err)
	}
	var sites, shortened []history.Pause
	var names []string
	pasted, _ := routes.ParseSite(name) // the URL of any page means its site
	pasted.Port = cmp.Or(pasted.Port, pasted.Scheme.Port())
	for _, site := range board.Sites {
		label := site.Label()
		_, device, isOfDevice := strings.Cut(site.URL, "#")
		is := func(text string) bool {
			return strings.EqualFold(strings.TrimSuffix(name, "/"), strings.TrimSuffix(text, "/"))
		}
		if names = append(names, site.Heading()); is(site.URL) || is(uptime.LabelOf(site.URL)) || isOfDevice && is(device) || pasted.Scheme != "" && pasted.Root().URL() == site.URL {
			sites = append(sites, history.Pause{URL: site.URL, Label: label})
		} else if uptime.HasShortName(site.URL, name) || uptime.IsCalled(site.Name, site.URL, name) {
			shortened = append(shortened, history.Pause{URL: site.URL, Label: label})
		}
	}
	if len(sites) > 0 {
		return sites, nil
	}
	machines, machineNames := machinesNamed(history.Folder(f.History), name)
	switch {
	case len(machines) == 1:
		return machines, nil
	case len(machines) > 1:
		return nil, inventory.Ambiguous(name, show.Each(machines, func(p history.Pause) show.Choice {
			return show.Choice{Kind: userinput.Kind(model.ThingOf(p.Place).Kind), Argument: p.Place, Label: p.Label}
		})...)
	case len(shortened) > 0:
		return shortened, nil
	case len(names)+len(machineNames) == 0:
		return nil, session.Errorf(show.NotFound, "no site or guest is known yet").WithHint("run pvelens watch once, or pause everything")
	}
	hint := "pvelens services lists the sites, and pvelens guests the guests"
	if f.Source != "" {
		hint = "the demo and recordings store no sites, so name a guest or a node"
	}
	hint = cmp.Or(show.DidYouMean(name, append(names, machineNames...)), hint)
	return nil, session.Errorf(show.NotFound, "no site, guest or node is called %s", show.Quote(name)).WithHint("%s", hint)
}

// machinesNamed searches the last scan that read any. It also returns the names of all.
func machinesNamed(folder history.Folder, name string) (found []history.Pause, names []string) {
	var facts map[string]map[string]string
	var renames places.Renames
	for _, entry := range slices.Backward(folder.List()) {
		if look, err := folder.Read(entry); err == nil && len(look.Facts) > 0 {
			facts, renames = look.Facts, look.FormerNames
			break
		}
	}
	guest, _ := userinput.Guest(name) // a node or a host may have a name that no guest can
	for _, place := range slices.Sorted(maps.Keys(facts)) {
		thing := model.ThingOf(place)
		own, label := thing.Name, show.ID(thing.Name)
		if thing.Kind == "guest" {
			own, label = facts[place]["name"], show.Guest(facts[place]["type"], thing.VMID(), facts[place]["name"])
		}
		if thing.Part != "" || !slices.Contains([]string{"guest", "node", "host"}, thing.Kind) {
			continue
		}
		names = append(names, own)
		isHost := slices.ContainsFunc(renames.AsHost(place), func(subject string) bool {
			host := session.Entry{Dest: model.ThingOf(subject).Name}
			return host.IsNamed(strings.TrimPrefix(name, lookup.HostPrefix))
		})
		if isHost || strings.EqualFold(name, own) || name == place || thing.Kind == "guest" && strconv.Itoa(guest.VMID) == thing.Name {
			found = append(found, history.Pause{Place: place, Label: label})
		}
	}
	return found, names
}
