package judge

import (
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "DATABASE_IN_CONTAINER",
		Severity: Warning,
		Priority: priorityBackup,
		Keyed:    true,
		Why:      "A database is in the container itself, outside its volumes. Recreating the container, as every update does, deletes it.",
		Detection: "A running Docker container has a file of PostgreSQL, MySQL, MongoDB or SQLite outside its mounts, and that file or " +
			"its write-ahead log was written after the container was created. A deep scan, `apps` and `updates` search, and other answers report what they last found. The search goes by " +
			"name, at most twelve levels deep.",
		Notes:  "Caches, logs, sessions, temporary files and the system's compiled tables are left out.",
		Remedy: &Remedy{Advice: rescueAdvice},
	}, Rule{
		Code:     "DATABASE_IN_ANONYMOUS_VOLUME",
		Severity: Warning,
		Priority: priorityBackup,
		Keyed:    true,
		Why: "A database is in a volume without a name. After `docker compose down` or `docker rm`, the next container gets an empty " +
			"volume, and `docker volume prune` deletes the old one.",
		Detection: "A database server's data directory is an anonymous volume, and it has no other mount to write to. A deep scan and " +
			"`apps` also search anonymous volumes for the files of PostgreSQL, MySQL, MongoDB and SQLite.",
		Remedy: &Remedy{Advice: rescueAdvice},
	})
}

// rescueAdvice is for the catalogue. A finding has the rescue of its own container.
const rescueAdvice = "Do not update, recreate or remove the container yet. First run the rescue that the finding prints: it pauses " +
	"the container, and copies its layer and its anonymous volumes with their owners. Then recreate it with that copy mounted."

// LooseDatabases reports the databases that a container would lose, with one finding for its layer and one
// for each anonymous volume. loose holds all of them, since each finding has the rescue of the whole container.
func (j Judge) LooseDatabases(place model.ContainerPlace, c model.Container, loose []model.LooseDatabase) (found []*Finding) {
	if len(loose) == 0 {
		return nil
	}
	rescue := j.guardFor(dataloss.Risk{Endangered: []dataloss.Endangered{{Container: c, Databases: loose}}})
	for volume, together := range show.Groups(loose, func(db model.LooseDatabase) string { return db.Volume }) {
		code := show.Either(volume == "", "DATABASE_IN_CONTAINER", "DATABASE_IN_ANONYMOUS_VOLUME")
		summary := model.DatabaseAtRisk + ": " + show.ID(c.Name) + " keeps " + dataloss.Endangered{Container: c, Databases: together}.Text()
		evidence := []Evidence{fact("container", c.Name)}
		for _, db := range together[:min(len(together), dataloss.MostNamed)] {
			evidence = append(evidence, fact("path", show.Clean(db.Path)))
		}
		f := j.Find(code, "", place.Subject(c.Project), summary, evidence...).
			keyed(c.Name + ":" + show.Clean(together[0].Directory)).
			aboutContainers([]model.Container{c})
		if f != nil {
			f.facts.guard = rescue
			found = append(found, f.remedy(Remedy{replaces: true}))
		}
	}
	return found
}
