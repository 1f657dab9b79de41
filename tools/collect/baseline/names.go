package baseline

import (
	"maps"

	"pvelens/tools/model"
	"pvelens/tools/model/normal"
	"pvelens/tools/session"
	"pvelens/tools/userinput"
)

// rememberNames keeps the names of services and sites for the shell's completion. The baseline also has
// those that have stopped, which are the ones that their owner asks about. b may be nil.
func rememberNames(s *session.Session, b *normal.Baseline) {
	if b == nil || !s.Env.Uncut {
		return
	}
	services, sites := b.Names()
	for {
		old, names := s.Known.Load(), map[string][]string{}
		maps.Copy(names, model.ValueOr(old, nil))
		names[string(userinput.KindService)], names[string(userinput.KindSite)] = services, sites
		if s.Known.CompareAndSwap(old, &names) {
			return
		}
	}
}
