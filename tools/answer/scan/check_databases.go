package scan

import (
	"slices"

	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

func init() {
	Register(judge.Check{
		ID:    "database-files",
		Title: "Databases that a new container would lose",
		Scope: judge.ScopeContainer,
		Codes: []string{"DATABASE_IN_ANONYMOUS_VOLUME", "DATABASE_IN_CONTAINER"},
		Deep:  true,
	}, checkDatabaseFiles)
}

// checkDatabaseFiles reports what only a new search finds. The check of containers reports the rest.
func checkDatabaseFiles(t *Target) (findings []*judge.Finding) {
	if t.Runtime.Place.Runtime != string(services.Docker) || t.Runtime.Place.User != "" || len(t.Runtime.Containers) == 0 {
		t.NotApplicable("root's Docker has no container")
		return nil
	}
	if t.focused {
		t.NotApplicable("a diagnosis does not search for databases")
		return nil
	}
	var host services.Host
	if runtimes := []model.RuntimeAnswer{*t.Runtime}; t.Place == nil {
		host = survey.DockerHost(t.Session.Isolated(), t.Docker.Entry, runtimes)
	} else {
		host = survey.Guest(t.Session.Isolated(), t.Place, runtimes)
	}
	if !host.Has(services.ProcessesPart) {
		t.Miss(session.NotInspectable(t.Subject, "its processes were not read"))
	}
	found := appread.SearchDatabases(t.Session, t.Docker, host)
	for _, c := range t.Runtime.Containers {
		evident := t.Judge.LooseDatabases(t.Runtime.Place, c, model.LooseDatabases(c, model.DatabaseSearch{}))
		for _, f := range t.Judge.LooseDatabases(t.Runtime.Place, c, model.LooseDatabases(c, found[c.ID])) {
			if !slices.ContainsFunc(evident, func(other *judge.Finding) bool { return other.Code == f.Code && other.Key == f.Key }) {
				findings = append(findings, f)
			}
		}
	}
	return findings
}
