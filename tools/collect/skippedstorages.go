package collect

import (
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// reportSkipped names the backup storages that were too slow. They make the result incomplete if
// they could change its verdict.
func reportSkipped(s *Session, v *model.Backups) {
	focus := focusOf(s)
	for _, src := range v.Sources {
		if focus == nil || src.Problem.Cause != show.CauseNotInspectable {
			continue
		}
		skipped := Error(src.Problem)
		if focus.isService || focus.isSettledBy(v) {
			s.Tolerate(skipped.Node, skipped.About(model.StorageSubject(v.Name, src.Node, show.Clean(src.Storage), src.Shared)))
		} else {
			s.Miss(skipped.Node, skipped.WithCause(""))
		}
	}
}
