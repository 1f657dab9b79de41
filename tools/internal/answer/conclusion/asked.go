package conclusion

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/internal/decode/probe"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// A Probe is one that was sent for an answer, or the reason why an endpoint got none.
type Probe struct {
	Site    string `json:"site"`
	Who     string `json:"who"`
	Address string `json:"address,omitempty"`
	// Path is set for an HTTP request.
	Path     string        `json:"path,omitempty"`
	Outcome  probe.Outcome `json:"outcome,omitempty"`
	Status   int           `json:"status,omitempty"`
	NotAsked string        `json:"not_asked,omitempty"`
}

// sentTo has only the deciding probe of an endpoint that a scan has asked.
func (f Facts) sentTo(e *uptime.Endpoint) uptime.Exchanges {
	if f.Sent == nil && e.WasAsked() {
		return uptime.Exchanges{{Request: e.Request, Result: e.Result}}
	}
	return f.Sent.With(e)
}

func (f Facts) probes() (all []Probe) {
	for _, site := range f.Sites {
		for _, e := range site.Endpoints() {
			sent := f.sentTo(e)
			if len(sent) == 0 {
				all = append(all, Probe{Site: site.URL(), Who: e.String(), NotAsked: cmp.Or(e.Skip, e.Limit)})
			}
			for _, x := range sent {
				all = append(all, Probe{
					Site: site.URL(), Who: e.String(), Address: x.Request.Address.String(),
					Path: pathOf(x.Request), Outcome: x.Result.Outcome, Status: x.Result.Status,
				})
			}
		}
	}
	return all
}

func pathOf(r probe.Request) string {
	if r.HandshakeOnly || !r.IsWeb() {
		return ""
	}
	return cmp.Or(r.Path, "/")
}

// purposeOf follows "asked for".
func purposeOf(x uptime.Exchange) string {
	if x.Request.DNS {
		return "a DNS reply"
	}
	return cmp.Or(pathOf(x.Request), "a handshake")
}

func resultOf(x uptime.Exchange) string {
	if x.Result.Outcome == probe.Answered {
		return strconv.Itoa(x.Result.Status)
	}
	return strings.ReplaceAll(string(x.Result.Outcome), "_", " ")
}

// asked says who was asked for what. Of several sites, it describes only the one that fails.
func (f Facts) asked() string {
	sites := show.Only(f.Sites, func(s *uptime.Site) bool {
		return slices.ContainsFunc(s.Endpoints(), func(e *uptime.Endpoint) bool { return len(f.sentTo(e)) > 0 })
	})
	switch {
	case len(sites) == 0:
		return ""
	case f.Outcome.Outage != nil:
		return f.askedOf(f.Outcome.Outage.Site)
	case len(sites) == 1, f.unreliableSite() != nil:
		return f.askedOf(cmp.Or(f.unreliableSite(), sites[0]))
	}
	var purposes []string
	for _, site := range sites {
		for _, x := range f.sentTo(site.Front) {
			purposes = show.AppendOnce(purposes, purposeOf(x))
		}
	}
	return show.Join(" for ", show.Many(len(sites), "site"), show.Few(purposes))
}

func (f Facts) askedOf(site *uptime.Site) string {
	var parts []string
	for _, e := range site.Endpoints() {
		who := e.String()
		if e == site.Front && len(site.Upstreams) > 0 {
			who = "the proxy"
		}
		var requests []string
		for _, alike := range show.Groups(f.sentTo(e), purposeOf) {
			requests = append(requests, purposeOf(alike[0])+" ("+strings.Join(show.Each(alike, resultOf), ", ")+")")
		}
		if len(requests) > 0 {
			parts = append(parts, who+" for "+strings.Join(requests, " and "))
		}
	}
	const most = 4
	return show.Join("; ", strings.Join(firstFew(parts, most), "; "), show.More(len(parts)-most, ""))
}
