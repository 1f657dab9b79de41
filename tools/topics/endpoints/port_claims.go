package endpoints

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/portclaims"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// surveyProxies reads the listeners of all machines, and the routes of their proxies. It asks only for the
// containers of machines with a web server. doubts are the failures that may hide a proxy.
func surveyProxies(s *session.Session, inv *inventory.Inventory) (hosts []services.Host, doubts []string) {
	quiet := s.Isolated()
	mayProxy := map[string]bool{}
	for _, h := range survey.Listeners(quiet, inv, nil) {
		mayProxy[h.Subject] = sites.MayProxy(h)
	}
	for _, gap := range quiet.Gaps() {
		if !gap.Cause.IsLimit() {
			s.Miss(gap.Node, (*session.Error)(&gap))
			doubts = show.AppendOnce(doubts, "a machine that may have a proxy: "+gap.Message+"; "+cmp.Or(gap.Hint, "try again"))
		}
	}
	places := show.Only(docker.ScannedPlaces(quiet, inv), func(p *docker.DockerPlace) bool { return mayProxy[p.Place.Subject("")] })
	hosts = survey.Listeners(quiet, inv, docker.Answers(docker.ReadContainers(quiet, places)))
	remembered, _ := baseline.Known(s)
	hosts, failures := sites.SurveyProxies(quiet, inv, hosts, remembered)
	return hosts, append(doubts, failures...)
}

// lastUsers returns the ports that scans have seen in use on a host.
func lastUsers(s *session.Session, h services.Host) []portclaims.Claim {
	record, _ := baseline.Load(s).For(h)
	return portclaims.OfLastUsers(h, record.PortOwners(), s.Judged)
}

// claimsBeside returns the claims on the query's port that its rows do not show.
func (scope serviceScope) claimsBeside(s *session.Session, hosts []services.Host, rows []servicelist.Row, q servicelist.Query) []portclaims.Claim {
	if q.Port == 0 || q.Text != "" || q.Reach != "" || q.Failed {
		return nil
	}
	linked := hosts
	if q.Address.IsValid() {
		hosts = show.Only(hosts, func(h services.Host) bool { return slices.Contains(h.Addresses, q.Address) })
	}
	inScope, isListed, isServed := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, r := range rows {
		isListed[r.Subject], isServed[r.Subject] = true, isServed[r.Subject] || !r.Down()
	}
	var claims []portclaims.Claim
	for _, h := range hosts {
		if inScope[h.Subject] = true; !isListed[h.Subject] {
			claims = append(claims, lastUsers(s, h)...)
		}
	}
	claims = append(claims, claimsOfStacksOn(s, scope.inv, hosts)...)
	if isWhole := scope.guest == nil && scope.site.Node == ""; !isWhole && (scope.guest == nil || !isServed[scope.guest.Subject()]) {
		linked, _ = surveyProxies(s.Isolated(), scope.inv) // unlike a free port, a claim needs no proof that all was read
	}
	for _, c := range portclaims.OfProxies(linked, sites.Listed(s, linked)) {
		if inScope[c.Subject] && !isServed[c.Subject] || c.Subject == "" && len(rows) == 0 {
			claims = append(claims, c)
		}
	}
	return show.Only(portclaims.Covering(claims, q.Port), func(c portclaims.Claim) bool {
		if c.IsMention() && isListed[c.Subject] { // the row is what its file is about
			return false
		}
		return q.Protocol == "" || c.Protocol == "" || c.Protocol == q.Protocol
	})
}

// claimTable names the machine only if the claims may be on several.
func claimTable(title string, claims []portclaims.Claim, withMachine bool) show.Table {
	t := show.Table{Title: title}
	for _, c := range claims {
		where := show.If(withMachine || c.Subject == "" && c.Machine != "", c.Machine)
		t = t.Noted(show.Join(" of ", c.PortText(), where) + "\t" + c.Reason)
	}
	return t
}

func claimsInShort(claims []portclaims.Claim) string {
	var names []string
	for _, c := range claims {
		names = show.AppendOnce(names, show.ID(cmp.Or(c.Name, c.File))+" ("+strings.ReplaceAll(string(c.Kind), "_", " ")+")")
	}
	return show.If(names != nil, "Claims: "+show.Few(names)+".")
}
