package setup

import (
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/containerhistory"
	"pvelens/tools/history"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
)

// checkIgnores reports ignore entries whose guest, tag or subject does not exist.
func (d *Doctor) checkIgnores(s *session.Session) {
	unmatched, err := scan.UnmatchedIgnores(s)
	if err != nil {
		d.addUnchecked("ignore", err)
	}
	for _, entry := range unmatched {
		d.AddSetting(model.Step{
			Name:    "ignore",
			Status:  model.Warn,
			Message: entry + " matches nothing",
			Hint:    "correct the entry or remove it from the profile",
		})
	}
}

// checkPauses reports recurring pauses whose name is unknown or ambiguous.
func (d *Doctor) checkPauses(f *session.Fleet) {
	for _, recurring := range f.Profile.Pauses {
		if _, err := watch.PausesFor(f, recurring.Name); err != nil {
			e := session.AsError(err)
			d.AddSetting(model.Step{Name: "pauses", Status: model.Warn, Message: recurring.String() + " pauses nothing: " + e.Message, Hint: e.Hint})
		}
	}
}

// checkHistory reports a history that does not keep the stacks that calls have seen.
func (d *Doctor) checkHistory(s *session.Session) {
	if err := containerhistory.Check(s); err != nil {
		d.AddSetting(model.Step{
			Name:    "history",
			Status:  model.Warn,
			Message: err.Error() + ", so a stack that is taken down may not be listed as removed",
			Hint:    "make the directory writable, and run `pvelens stacks`",
		})
	}
}

// checkAcceptances reports accepted findings that no longer occur.
func (d *Doctor) checkAcceptances(s *session.Session) {
	if s.History == "" {
		return
	}
	accepted, err := history.Folder(s.History).Acceptances()
	if err != nil {
		d.addUnchecked("accept", err)
		return
	}
	accepted = slices.DeleteFunc(accepted, func(a history.Acceptance) bool { return !s.Judged.Before(a.Until) })
	if len(accepted) == 0 {
		return
	}
	s.Deep = true // an accepted finding may come from a deep check
	result, err := scan.Run(s, toolkit.JudgeOf(s))
	if err != nil {
		d.addUnchecked("accept", err)
		return
	}
	for _, f := range result.Findings {
		place := f.Subject
		if clusters := result.Inv.Clusters; len(clusters) == 1 {
			place = history.Place(clusters[0].Name, place)
		}
		accepted = slices.DeleteFunc(accepted, func(a history.Acceptance) bool {
			a.Place = result.Inv.FormerNames().Current(a.Place)
			return a.Of(&f, place)
		})
	}
	for _, a := range accepted {
		message := a.Code + ":" + a.Place + " matches no current finding"
		hint := "withdraw it (see `pvelens accept --help`), or it hides a recurrence until " + a.Until.Format(time.DateOnly)
		if !s.IsComplete() {
			message += ", but the scan was incomplete"
			hint = "keep it until a scan is complete; `pvelens status --deep --why` lists what cannot be read"
		}
		d.AddSetting(model.Step{Name: "accept", Status: model.Warn, Message: message, Hint: hint})
	}
}

func (d *Doctor) addUnchecked(setting string, err error) {
	d.AddSetting(model.Step{
		Name:    setting,
		Status:  model.Warn,
		Message: "the entries could not be checked: " + session.AsError(err).Message,
	})
}

// checkMembers reports the cluster members that the profile lacks.
func (d *Doctor) checkMembers(s *session.Session) {
	inv, err := collect.ReadInventoryIfAny(s, 0)
	if err != nil {
		return // each node has its own error
	}
	var unlisted []string
	for _, c := range inv.Clusters {
		unlisted = append(unlisted, show.IDs(show.Only(c.Nodes(), func(node string) bool { return c.Destination(node) == "" }))...)
	}
	if len(unlisted) <= len(inv.Unplaced) { // a destination that does not answer may be any member
		return
	}
	d.AddSetting(model.Step{
		Name:    "nodes",
		Status:  model.Warn,
		Message: "the cluster also has " + show.Few(unlisted) + ", which no entry of the profile reaches",
		Hint:    "run `pvelens init " + unlisted[0] + "` to add every missing member, or edit `nodes` in the profile",
	})
}
