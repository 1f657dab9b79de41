// Package dataloss knows what is lost when a container is recreated or removed, and how to rescue it.
// All advice to do either passes [Risk.Guard] or [Risk.GuardClause]. The package is pure.
package dataloss

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Searches holds the results of searches for databases, by container ID.
type Searches = map[string]model.DatabaseSearch

// A Risk says what recreating or removing some containers would lose. The zero value stands for
// containers of which nothing is known.
type Risk struct {
	// Endangered are the containers that would lose a known database.
	Endangered []Endangered

	// unsearched names the other containers whose search did not finish.
	unsearched []string
	// someSearched is false if unsearched has all containers, or if they are not known.
	someSearched bool
}

// Endangered is a container with the databases that its successor might not have.
type Endangered struct {
	Container model.Container
	Databases []model.LooseDatabase
}

// Of returns the risk of recreating or removing containers. searches is nil if none has run.
func Of(containers []model.Container, searches Searches) Risk {
	var r Risk
	for _, c := range containers {
		search := searches[c.ID]
		if loose := model.LooseDatabases(c, search); len(loose) > 0 {
			r.Endangered = append(r.Endangered, Endangered{c, loose})
		} else if !search.Finished && mayHaveData(c) {
			r.unsearched = append(r.unsearched, show.ID(c.Name))
		}
	}
	r.someSearched = len(containers) == 0 || len(r.unsearched) < len(containers)
	return r
}

// mayHaveData is false for a container that has never run, unless it may have inherited an anonymous volume.
func mayHaveData(c model.Container) bool {
	if c.State != parse.StateCreated || c.Told == nil {
		return true
	}
	return slices.ContainsFunc(c.Told.Mounts, func(m parse.ContainerMount) bool { return m.Anonymous })
}

// IsKnown reports whether a known database would be lost. No command for the step may be printed then.
func (r Risk) IsKnown() bool { return len(r.Endangered) > 0 }

// GeneralCaution goes with advice that concerns no particular container, as in the catalogue of checks.
const GeneralCaution = "Check first for data that would be lost with the container."

// Guard returns the advice for a step that recreates or removes the containers. step names no command.
// howTo is a further sentence that may name one, or "". It is left out while a known database would be lost.
func (r Risk) Guard(step, howTo string) string {
	if !r.IsKnown() {
		return show.Join(" ", step, howTo, r.caution())
	}
	var sentences []string
	for _, e := range r.Endangered {
		sentences = append(sentences, "Do not update, recreate or remove "+show.ID(e.Container.Name)+" yet: it keeps "+e.Text()+".")
	}
	sentences = append(sentences, "First rescue the data: pause the container, copy its files out, and mount the copy in its successor.")
	if step != "" {
		sentences = append(sentences, "After the rescue: "+step)
	}
	return show.Join(" ", append(sentences, r.caution())...)
}

// GuardClause is [Risk.Guard] for a step that is only part of a sentence, such as "remove it".
func (r Risk) GuardClause(step string) string {
	if r.IsKnown() {
		var kept []string
		for _, e := range r.Endangered {
			name := show.ID(e.Container.Name)
			kept = append(kept, name+" keeps "+e.Text()+", and `pvelens apps "+name+" -o wide` prints the rescue")
		}
		return step + ", but not before its data is rescued: " + strings.Join(kept, "; ")
	}
	if unsearched := r.unsearchedText(); unsearched != "" {
		return step + ", but check first for data that would be lost with " + unsearched
	}
	return step
}

// StartOrRemove is the way out of a doubt that a stopped container casts.
func StartOrRemove(c model.Container) string {
	return "start it, or " + Of([]model.Container{c}, nil).GuardClause("remove it")
}

func (r Risk) caution() string {
	unsearched := r.unsearchedText()
	return show.If(unsearched != "", "Check first for data that would be lost with "+unsearched+".")
}

// unsearchedText names the containers only if others were searched, so that similar findings have the same advice.
func (r Risk) unsearchedText() string {
	isOne := len(r.unsearched) == 1
	var which string
	switch {
	case !r.someSearched && !r.IsKnown():
		which = show.Either(isOne, "the container", "the containers")
	case len(r.unsearched) > 0:
		which = show.Few(r.unsearched)
	default:
		return ""
	}
	return which + ", which " + show.Either(isOne, "was", "were") + " not searched for databases"
}

// MostNamed limits the databases or mounts that one sentence lists for a container.
const MostNamed = 20

// Text names the databases and says where they are, as in "the database /data/notes.db in the container itself".
func (e Endangered) Text() string {
	var inLayer, inVolumes []string
	var volumes []string
	var age string
	for _, db := range e.Databases {
		if !db.FoundAt.IsZero() {
			age = " (found at " + show.At(db.FoundAt.Unix()) + ")"
		}
		if db.Volume == "" {
			inLayer = append(inLayer, db.Path)
		} else {
			inVolumes = append(inVolumes, db.Path)
			volumes = show.AppendOnce(volumes, db.Volume)
		}
	}
	return show.Join(", and ",
		databasesIn("the container itself", inLayer),
		databasesIn(show.Either(len(volumes) == 1, "an anonymous volume", "anonymous volumes"), inVolumes)) + age
}

func databasesIn(place string, paths []string) string {
	if len(paths) == 0 {
		return ""
	}
	return show.Either(len(paths) == 1, "the database ", "the databases ") + list(show.IDs(paths)) + " in " + place
}

func list(items []string) string {
	if len(items) > MostNamed {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:MostNamed], ", "), len(items)-MostNamed)
	}
	return strings.Join(items, ", ")
}
