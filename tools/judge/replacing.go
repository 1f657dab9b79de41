package judge

import (
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/show"
)

// Replacing returns the remedy for a step that recreates or removes containers of one machine. step and
// howTo are those of [dataloss.Risk.Guard].
func (j Judge) Replacing(step, howTo string, risk dataloss.Risk) *Remedy {
	return j.guardFor(risk).apply(Remedy{Advice: step, howTo: howTo})
}

// A guard changes a remedy that recreates or removes containers, so that following it loses no known database.
type guard struct {
	risk dataloss.Risk
	// rescue has its command lines, since a finding's advice can change after its judge is gone.
	rescue Remedy
}

func (j Judge) guardFor(risk dataloss.Risk) guard {
	if !risk.IsKnown() {
		return guard{risk: risk}
	}
	rescue := risk.Rescue()
	commands := show.Each(rescue.Commands, func(argv []string) Command { return inGuest(argv...) })
	machine := risk.Endangered[0].Container.Subject("")
	resolved := j.resolve(machine, Remedy{Precondition: rescue.Instructions, Commands: commands})
	if resolved.Commands == nil {
		return guard{risk: risk}
	}
	resolved.isRescue = true
	return guard{risk: risk, rescue: *resolved}
}

func (g guard) apply(step Remedy) *Remedy {
	guarded := &Remedy{Precondition: step.Precondition, Commands: step.Commands}
	if g.risk.IsKnown() {
		guarded = new(g.rescue)
	}
	guarded.Advice = g.risk.Guard(step.Advice, step.howTo)
	return guarded
}

// IsRescue reports whether the commands rescue a database. Even a short answer must then have them.
func (r *Remedy) IsRescue() bool { return r != nil && r.isRescue }

// replacing names the containers that the finding's remedy recreates or removes, if it does that.
// Without any, the advice says that they were not searched.
func (f *Finding) replacing(containers []model.Container) *Finding {
	if f != nil && len(containers) > 0 {
		f.facts.replaced = containers
		f.UseSearches(nil)
	}
	return f
}

// Replaced returns the containers that following the finding's advice would recreate or remove.
func (f *Finding) Replaced() []model.Container {
	if f == nil || !f.facts.step.replaces {
		return nil
	}
	return f.facts.replaced
}

// UseSearches adapts the advice to the databases that were found in those containers. It has no effect
// once [Findings] has collected the finding.
func (f *Finding) UseSearches(searches dataloss.Searches) {
	if f == nil || f.draft == nil {
		return
	}
	f.facts.guard = f.draft.judge.guardFor(dataloss.Of(f.facts.replaced, searches))
	if f.facts.step.replaces {
		f.setRemedy(new(f.facts.step))
	}
}

// NeedsRescue reports whether a known database must be rescued before the finding's advice is followed.
func (f Finding) NeedsRescue() bool { return f.facts.step.replaces && f.facts.guard.risk.IsKnown() }
