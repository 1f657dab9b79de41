package uptime

import (
	"cmp"
	"net/netip"
	"strings"
	"time"

	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// A Description says how a site is set up. Unlike a [Row], it holds text from the server, and is
// never stored.
type Description struct {
	URL   string `json:"url"`
	State State  `json:"state"`
	Note  string `json:"note,omitempty"`
	// Server is the proxy, or the program itself if it has none.
	Server      string   `json:"server"`
	Tunnel      string   `json:"tunnel,omitempty"`
	Upstreams   []string `json:"upstreams,omitempty"`
	DefinedIn   string   `json:"defined_in,omitempty"`
	Middlewares []string `json:"middlewares,omitempty"`

	Login         Login  `json:"login,omitempty"`
	LoginEvidence string `json:"login_evidence,omitempty"`
	// ResolvesTo is the answer of this computer's resolver.
	ResolvesTo  []netip.Addr       `json:"resolves_to,omitempty"`
	DNSNote     string             `json:"dns_note,omitempty"`
	Certificate *ServedCertificate `json:"certificate,omitempty"`
	// ServedBy names what is behind a further proxy among the upstreams.
	ServedBy []string `json:"served_by,omitempty"`

	// IgnoredRoutes are other rules for the same site, which the proxy never chooses.
	IgnoredRoutes []string `json:"ignored_routes,omitempty"`

	// Row and Machine, which is where requests end, are for the list of sites.
	Row     Row    `json:"-"`
	Machine string `json:"-"`
}

// A ServedCertificate is the leaf that a probe received. Its server chooses the issuer and the names.
type ServedCertificate struct {
	Issuer    string   `json:"untrusted_issuer,omitempty"`
	Names     []string `json:"untrusted_names,omitempty"`
	MoreNames int      `json:"more_untrusted_names,omitempty"`
	ExpiresAt string   `json:"expires_at"`
	FitsName  bool     `json:"fits_name"`
	// Verified is set if its chain leads to a root that this computer trusts. It is absent if that was not checked.
	Verified *bool `json:"chain_verified,omitempty"`
}

// Describe leaves DefinedIn to the caller. route is zero for a site without a proxy.
func (s *Site) Describe(route routes.Route, now time.Time) Description {
	row := s.Row(now)
	d := Description{URL: row.URL, State: row.Shown(), Note: row.Note, Server: s.Front.String(), Middlewares: route.Middlewares}
	d.IgnoredRoutes = services.IgnoredRules(route)
	for _, u := range s.Upstreams {
		d.Upstreams = append(d.Upstreams, u.describeUpstream())
	}
	var machines []string
	for _, u := range s.Ends() {
		machines = show.AppendOnce(machines, cmp.Or(u.Host.Who, u.Upstream.String()))
	}
	for _, u := range s.Applications {
		d.ServedBy = append(d.ServedBy, u.String())
	}
	d.Row, d.Machine = row, cmp.Or(strings.Join(machines, ", "), s.Front.Host.Who)
	if s.Tunnel != nil {
		d.Tunnel = show.ID(s.Tunnel.Name) + " in " + s.Tunnel.Host.Who
	}
	if s.Front.Request.IsWeb() {
		d.Login, d.LoginEvidence = s.login(route.Middlewares)
	}
	if s.Front.Request.Name != "" {
		d.ResolvesTo, d.DNSNote = s.Addresses, s.dnsNote()
	}
	if c := s.Front.Result.Certificate; c != nil {
		d.Certificate = &ServedCertificate{
			Issuer: c.Issuer, Names: c.Names, MoreNames: c.MoreNames,
			ExpiresAt: show.At(c.NotAfter.Unix()), FitsName: c.FitsName,
		}
		if !c.IssuerUnchecked {
			d.Certificate.Verified = new(c.Trusted)
		}
	}
	return d
}

func (e *Endpoint) describeUpstream() string {
	address := show.Join("://", string(e.Upstream.Scheme), e.Upstream.String())
	if e.Host.Subject == "" {
		return address
	}
	return address + ", " + e.String()
}

func (s *Site) dnsNote() string {
	switch {
	case s.Tunnel != nil:
		return "the name of a tunnel's site is not looked up"
	case s.Front.Skip != "" && len(s.Addresses) == 0:
		return "not looked up"
	case s.Lookup == LookupOff:
		return "not looked up, because the name is not under probe_domains"
	case s.Lookup == OtherMachine:
		return "not an address of its server"
	case len(s.Addresses) == 0:
		return "the lookup gave no address"
	}
	return ""
}

// Table shows one fact on each line.
func (d Description) Table() show.Table {
	var issuer, names, validity string
	if c := d.Certificate; c != nil {
		if issuer = show.Quote(c.Issuer); c.Verified == nil {
			issuer += "; whether this computer trusts it is unknown"
		} else if !*c.Verified {
			issuer += ", not verified by this computer"
		}
		names = cmp.Or(show.Join(" ", strings.Join(show.Quotes(c.Names), ", "), show.More(c.MoreNames, "")), "none")
		names += show.If(!c.FitsName, "; the site is not among them")
		validity = c.ExpiresAt
	}
	return show.Facts(d.URL,
		"state", show.Join(": ", d.State.Text(), d.Note),
		"resolves to", show.Join(": ", strings.Join(show.Texts(d.ResolvesTo), ", "), d.DNSNote),
		"tunnel", d.Tunnel,
		"server", d.Server,
		"forwards to", strings.Join(d.Upstreams, "; "),
		"served by", strings.Join(d.ServedBy, "; "),
		"defined in", d.DefinedIn,
		"ignored route", strings.Join(d.IgnoredRoutes, "; "),
		"middlewares", strings.Join(show.IDs(d.Middlewares), ", "),
		"login in front", show.Join(": ", strings.ReplaceAll(string(d.Login), "_", " "), d.LoginEvidence),
		"issuer", issuer,
		"issued for", names,
		"expires", validity)
}
