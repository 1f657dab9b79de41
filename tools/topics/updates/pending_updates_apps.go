package updates

import (
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/column"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/model/services"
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
	// Advice must be followed before Commands. There are none while a database needs a Rescue.
	Advice string   `json:"advice"`
	Rescue []string `json:"rescue_commands,omitempty" verbatim:"true"`
}

// snapshotFirst applies to every script, since some replace the application's whole directory.
const snapshotFirst = "Take a snapshot first."

// scriptedApps reports no failure, since the list of packages is complete without them.
func scriptedApps(s *session.Session, guests []*inventory.Place) []scriptedApp {
	quiet, j := s.Isolated(), toolkit.JudgeOf(s)
	guests = show.Only(guests, func(p *inventory.Place) bool { return p.Type == "lxc" && p.Status == model.Running })
	return slices.Concat(concurrent.Each(guests, func(p *inventory.Place) []scriptedApp {
		if appread.ReadInstallation(quiet, p).Script == "" {
			return nil
		}
		host := survey.Guest(quiet, p, nil)
		native := model.Find(appread.ReadNatives(quiet, p, host), func(n apps.Native) bool { return n.HasScript })
		if native == nil {
			return nil
		}
		app := scriptedApp{
			Where: model.Where{Guest: p.VMID, GuestName: p.Name, GuestType: p.Type, Cluster: p.Cluster},
			Name:  native.Name, Version: native.Version,
			Commands: j.InteractiveGuestCommand(p.Subject(), "update"), Advice: snapshotFirst,
		}
		if slices.ContainsFunc(host.Services, services.Service.IsRootDockerDaemon) {
			app.guard(j, riskInGuest(quiet, p))
		}
		return []scriptedApp{app}
	})...)
}

// guard adapts the update to the containers of its guest, which some scripts recreate.
func (app *scriptedApp) guard(j judge.Judge, risk dataloss.Risk) {
	if !risk.IsKnown() {
		app.Advice = risk.Guard(snapshotFirst, "")
		return
	}
	rescue := risk.Rescue()
	app.Commands = nil
	app.Rescue = j.GuestCommands(app.Subject(""), rescue.Commands...)
	app.Advice = show.Join(" ", "Its update can recreate containers.", risk.Guard("", ""), show.If(app.Rescue != nil, rescue.Instructions))
}

// riskInGuest is that of recreating all containers of root's Docker.
func riskInGuest(s *session.Session, guest *inventory.Place) dataloss.Risk {
	place := docker.NewDockerPlace(guest)
	containers, isListed := docker.RootContainers(s, place)
	if !isListed {
		return dataloss.Risk{}
	}
	return dataloss.Of(containers, appread.SearchContainers(s, place, containers))
}

func scriptedAppTables(all []scriptedApp) []show.Table {
	if len(all) == 0 {
		return nil
	}
	t := column.Table("Applications from the community scripts", all, column.List[scriptedApp]{
		{Name: "name", Header: "app"}, {Name: "where", Value: scriptedApp.Text}, {Name: "version"},
	})
	t = t.Noted("Whether newer versions exist is not looked up.")
	for advice, alike := range show.Groups(all, func(app scriptedApp) string { return app.Advice }) {
		if advice != snapshotFirst {
			advice = show.Few(show.Each(alike, func(app scriptedApp) string { return show.ID(app.Name) })) + ": " + advice
		}
		t = t.Noted(advice)
		for _, app := range alike {
			t = imageupdates.WithCommands(t, slices.Concat(app.Rescue, app.Commands))
		}
	}
	return []show.Table{t}
}
