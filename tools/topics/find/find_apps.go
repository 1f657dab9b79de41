package find

import (
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// A scriptedApp is what a community script has installed in a guest.
type scriptedApp struct {
	guest *inventory.Place
	apps.Native
}

// readScriptedApps returns those whose name or version matches. It enters no guest.
func (f *finder) readScriptedApps() []scriptedApp {
	if f.inv == nil || f.query.address.IsValid() || f.query.port.Number != 0 || f.s.Profile.AllowsOnlyReports() {
		return nil
	}
	quiet, guests := f.s.Isolated(), slices.Concat(show.Each(f.inv.Clusters, f.inv.Places)...)
	return slices.Concat(concurrent.Each(guests, func(g *inventory.Place) (found []scriptedApp) {
		for _, n := range apps.Natives(services.Host{}, appread.ReadInstallation(quiet, g)) {
			if f.query.text.in(n.Name) || n.Version == string(f.query.text) {
				found = append(found, scriptedApp{g, n})
			}
		}
		return found
	})...)
}
