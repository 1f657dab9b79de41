package updates

import (
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A scriptedApp is an application that a community script has installed, and can update.
type scriptedApp struct {
	model.Where
	Name     string   `json:"name"`
	Version  string   `json:"version,omitempty"`
	Commands []string `json:"commands,omitempty" verbatim:"true"`
}

// scriptedApps reports no failure, since the list of packages is complete without them.
func scriptedApps(s *session.Session, guests []*inventory.Place) []scriptedApp {
	quiet, shell := s.Isolated(), toolkit.JudgeOf(s).InteractiveGuestCommand
	guests = show.Only(guests, func(p *inventory.Place) bool { return p.Type == "lxc" && p.Status == model.Running })
	return slices.Concat(concurrent.Each(guests, func(p *inventory.Place) (found []scriptedApp) {
		if appread.ReadInstallation(quiet, p).Script == "" {
			return nil
		}
		where := model.Where{Guest: p.VMID, GuestName: p.Name, GuestType: p.Type, Cluster: p.Cluster}
		for _, n := range show.Only(appread.ReadNatives(quiet, p, survey.Guest(quiet, p, nil)), func(n apps.Native) bool { return n.HasScript }) {
			found = append(found, scriptedApp{where, n.Name, n.Version, shell(p.Subject(), "update")})
		}
		return found
	})...)
}

func scriptedAppTables(all []scriptedApp) []show.Table {
	if len(all) == 0 {
		return nil
	}
	t := column.Table("Applications from the community scripts", all, column.List[scriptedApp]{
		{Name: "name", Header: "app"}, {Name: "where", Value: scriptedApp.Text}, {Name: "version"},
	})
	t = t.Noted("Whether newer versions exist is not looked up. Take a snapshot, then run:")
	for _, app := range all {
		for _, line := range app.Commands {
			t.CommandNotes, t.Notes = append(t.CommandNotes, len(t.Notes)), append(t.Notes, "\t"+line)
		}
	}
	return []show.Table{t}
}
