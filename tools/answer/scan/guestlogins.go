package scan

import (
	"slices"

	"pvelens/tools/collect/guestlogins"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// silentGuests is the part of the SSH check for the guests in vms and docker_hosts.
func silentGuests(t *Target) []*judge.Finding {
	var guests []*inventory.Place
	for _, c := range t.Result.Clusters {
		guests = append(guests, show.Only(c.Places, func(p *inventory.Place) bool {
			isExamined := !t.focused || t.focusedGuest != nil && t.focusedGuest.Subject() == p.Subject()
			return isExamined && hasOwnLogin(t, p)
		})...)
	}
	findings, decided := make([]*judge.Finding, len(guests)), make([]bool, len(guests))
	concurrent.Parallel(guests, func(i int, p *inventory.Place) { findings[i], decided[i] = silentGuest(t, p) })
	for i, p := range guests {
		t.Settle(p.Subject(), decided[i], "NODE_SILENT")
	}
	for _, c := range t.Result.Clusters {
		if len(c.Places) < len(c.Of.State.Guests) {
			for _, p := range show.Only(t.Result.Inv.Places(c.Of), func(p *inventory.Place) bool { return p.Config == nil }) {
				t.Settle(p.Subject(), false, "NODE_SILENT")
			}
		}
	}
	return findings
}

// silentGuest decides nothing while the guest's state or its node can explain a failure.
func silentGuest(t *Target, p *inventory.Place) (_ *judge.Finding, isDecided bool) {
	if _, err := p.In.At(p.Node); err != nil || p.Lock != "" {
		return nil, false
	}
	if p.Status == model.Stopped && p.IsDockerHost() && !isSetToRun(t, p) {
		return t.Judge.StoppedDockerHost(p.Subject()), true
	}
	if p.Status != model.Running {
		return nil, false
	}
	quiet := t.Session.ForCheck().Isolated() // the alerts about other hosts must not depend on these reads
	err := guestlogins.CheckRoute(quiet, p)
	isOnlyRoute := err != nil
	if err == nil && !t.focused { // a diagnosis does not wait for a login that it can do without
		err = guestlogins.CheckDockerHost(quiet, p)
	}
	isBooting := p.UptimeS != nil && *p.UptimeS < session.StartsWithin
	if quiet.Ctx.Err() != nil || err != nil && isBooting {
		return nil, false
	}
	if err == nil {
		return nil, true
	}
	return t.Judge.SilentGuest(p.Subject(), show.Problem(*session.AsError(err)), isOnlyRoute), true
}

// settleUnlistedContainers is for a machine without a running runtime. It ends the alert about its containers
// if that began with the loss of its login. Any other may be about a daemon that has since stopped.
func settleUnlistedContainers(t *Target) {
	const code = "DOCKER_UNREACHABLE"
	if t.Place == nil || t.focused || !hasOwnLogin(t, t.Place) {
		return
	}
	type key struct{}
	last, _ := session.Once(t.Session, key{}, func() (*history.Look, error) { return history.Folder(t.Session.History).Last(), nil })
	if last == nil {
		return
	}
	since := map[string]string{}
	for _, f := range last.Findings {
		if f.Place == history.Place(t.Place.In.Name, t.Subject) {
			since[f.Code] = f.Since
		}
	}
	if lost := since[history.UnreachableCode]; lost != "" && since[code] >= lost {
		t.Settle(t.Subject, true, code)
	}
}

func hasOwnLogin(t *Target, p *inventory.Place) bool {
	_, isInVMs := t.Session.Profile.VM(p.In.NameInProfile(), p.VMID)
	return isInVMs || p.IsDockerHost()
}

// isSetToRun reports whether a stopped guest has a finding of its own.
func isSetToRun(t *Target, p *inventory.Place) bool {
	guest := t.Result.Clusters[slices.Index(t.Result.Inv.Clusters, p.In)].guestsByVMID[p.VMID]
	return guest != nil && guest.Wanted() != ""
}
