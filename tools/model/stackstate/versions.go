package stackstate

import (
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A SeenVersion is the version of an input that a stack's containers were made with. It is stored.
type SeenVersion struct {
	Path    string             `json:"path"`
	Version stackfiles.Version `json:"version"`
	// ChangedAt and Access are those of the file when it was last seen.
	ChangedAt time.Time         `json:"changed_at"`
	Access    stackfiles.Access `json:"access"`
	// Until is the time of the stack's newest container when this was last known.
	Until time.Time `json:"until"`
}

// isStill reports whether a file has kept its contents. Only a new owner or mode excuses a new change time.
func (v SeenVersion) isStill(file stackfiles.File) bool {
	return v.Version == file.Version && (v.ChangedAt.Equal(file.ChangedAt) || v.Access != file.Access)
}

// seenVersion returns the version of a file with which an earlier call has seen one of some containers.
func (f Facts) seenVersion(file string, beside []model.Container) (SeenVersion, bool) {
	seen := model.Find(f.Seen, func(s Seen) bool { return s.Name == beside[0].Project })
	if seen == nil {
		return SeenVersion{}, false
	}
	found := model.Find(seen.Versions, func(v SeenVersion) bool { return v.Path == file && hasOlder(beside, v.Until) })
	return model.ValueOr(found, SeenVersion{}), found != nil
}

// hasOlder reports whether one of some containers had been made by a time.
func hasOlder(members []model.Container, until time.Time) bool {
	return slices.ContainsFunc(members, func(m model.Container) bool { return !createdAt(m).After(until) })
}

// versions returns those of the inputs that are older than all containers beside them, and the earlier ones that
// may have made a container.
func (f Facts) versions(earlier []SeenVersion, services []model.Container) (all []SeenVersion) {
	for _, beside := range byDirectory(services) {
		inputs := f.inputsOf(beside)
		areAllDated := len(show.Only(beside, f.isDated)) == len(beside)
		if !areAllDated || f.mayHaveLostEnvFile(inputs, beside) {
			continue
		}
		since, until := createdAt(slices.MinFunc(beside, byCreation)), createdAt(slices.MaxFunc(beside, byCreation))
		for _, in := range show.Only(inputs, func(in input) bool { return in.Version != "" && !in.editedAt().After(since) }) {
			all = append(all, SeenVersion{Path: in.Path, Version: in.Version, ChangedAt: in.ChangedAt, Access: in.Access, Until: until})
		}
	}
	return append(all, show.Only(earlier, func(v SeenVersion) bool {
		return hasOlder(services, v.Until) && !slices.ContainsFunc(all, func(now SeenVersion) bool { return now.Path == v.Path })
	})...)
}
