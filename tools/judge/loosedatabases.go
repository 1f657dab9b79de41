package judge

import (
	"pvelens/tools/model"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "DATABASE_IN_CONTAINER",
		Severity: Warning,
		Priority: priorityBackup,
		Keyed:    true,
		Why:      "A database is in a container's own layer. Recreating the container, as every update does, deletes it.",
		Detection: "A running Docker container has a file of PostgreSQL, MySQL, MongoDB or SQLite outside its mounts, which was written " +
			"after the container was created. Only a deep scan and `apps` search for them, by name and at most five levels deep.",
		Notes: "Files whose paths name a cache, sessions, logs or temporary files are left out.",
		Remedy: &Remedy{
			Advice: "Do not update or recreate the container yet. Pause it, copy the database's directory out, and restore its owner, " +
				"which `docker cp` changes to root. Then recreate the container with that copy mounted at the same path, or at a new one if the directory also holds the program.",
		},
	}, Rule{
		Code:     "DATABASE_IN_ANONYMOUS_VOLUME",
		Severity: Warning,
		Priority: priorityBackup,
		Keyed:    true,
		Why: "A database is in a volume without a name. After `docker compose down` or `docker rm`, the next container gets an empty " +
			"volume, and `docker volume prune` deletes the old one.",
		Detection: "A database server's data directory is an anonymous volume, and it has no other mount to write to. A deep scan and " +
			"`apps` also search anonymous volumes for the files of PostgreSQL, MySQL, MongoDB and SQLite.",
		Remedy: &Remedy{
			Advice: "Do not remove the container yet. Pause it, and copy the volume's directory with `cp -a`. Then recreate it " +
				"with that copy mounted at the same path. Remove the old volume only after the application shows its data.",
		},
	})
}

// LooseDatabases reports the databases that a container would lose.
func (j Judge) LooseDatabases(place model.ContainerPlace, c model.Container, loose []model.LooseDatabase) (found []*Finding) {
	for _, db := range loose {
		code, where := "DATABASE_IN_CONTAINER", "its own layer"
		target := operand("/srv/" + c.Name + "-data")
		copyOut := inGuest("docker", "cp", operand(c.Name+":"+db.Directory), target)
		if db.Volume != "" {
			code, where = "DATABASE_IN_ANONYMOUS_VOLUME", "an anonymous volume"
			copyOut = inGuest("cp", "-a", operand(db.Source), target)
		}
		summary := show.ID(c.Name) + " keeps the database " + show.ID(db.Path) + " in " + where
		f := j.Find(code, "", place.Subject(c.Project), summary, fact("container", c.Name), fact("path", show.Clean(db.Path)))
		f.keyed(c.Name + ":" + show.Clean(db.Directory)).remedy(Remedy{
			Advice: RuleOf(code).Remedy.Advice,
			Commands: []Command{
				inGuest("docker", "pause", operand(c.Name)), // stop would delete one that was started with --rm
				copyOut,
			},
		})
		found = append(found, f.forRuntime(place.Runtime).aboutContainers([]model.Container{c}))
	}
	return found
}
