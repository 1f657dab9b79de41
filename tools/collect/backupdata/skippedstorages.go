package backupdata

import (
	"pvelens/tools/collect/storages"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// reportSkipped names the backup storages that were too slow. They make the result incomplete if
// they could change its verdict.
func reportSkipped(s *session.Session, v *model.Backups) {
	focus := storages.FocusOf(s)
	for _, src := range v.Sources {
		if focus == nil || src.Problem.Cause != show.CauseNotInspectable {
			continue
		}
		skipped := session.Error(src.Problem)
		if focus.IsService || focus.IsSettledBy(v) {
			s.Tolerate(skipped.Node, skipped.About(model.StorageSubject(v.Name, src.Node, show.Clean(src.Storage), src.Shared)))
		} else {
			s.Miss(skipped.Node, skipped.WithCause(""))
		}
	}
}
