package services

import (
	"cmp"
	"strings"

	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// IgnoredRules describes each rule that loses to a route, as in "to 10.0.0.5:3000 in /etc/nginx/conf.d/wiki.conf".
func IgnoredRules(r routes.Route) []string {
	return show.Each(r.Ignored, func(rule routes.IgnoredRule) string {
		upstreams := show.Each(rule.Upstreams, func(u routes.Upstream) string { return show.ID(u.String()) })
		text := "to " + strings.Join(upstreams, ", ")
		if rule.Router.Container != "" {
			return text + " in the labels of container " + show.ID(rule.Router.Container)
		}
		if file := cmp.Or(rule.Router.File, rule.File.Path); file != "" {
			return text + " in " + show.ID(file)
		}
		return text
	})
}
