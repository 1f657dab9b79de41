package watch

import (
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// AcceptAsNormal changes a profile's baseline so that it no longer expects what a finding misses.
// place is the finding's subject with the name of its cluster. If key is the URL of a site, that
// site is retired.
func AcceptAsNormal(f *session.Fleet, place, key string) error {
	if site, _ := routes.ParseSite(key); strings.Contains(key, "://") {
		if err := sitecheck.Retire(f.History, key, f.Now()); err != nil {
			return session.Errorf(show.Config, "cannot retire the site: %s", err)
		}
		_ = baseline.Accept(f.History, place, site.Host, f.Now()) // it fails unless the route has gone
		return nil
	}
	if err := baseline.Accept(f.History, place, key, f.Now()); err != nil {
		return session.Errorf(show.Config, "cannot change the baseline: %s", err)
	}
	if err := sitecheck.RetireProgram(f.History, place, key, f.Now()); err != nil {
		return session.Errorf(show.Config, "cannot retire its site: %s", err)
	}
	return nil
}
