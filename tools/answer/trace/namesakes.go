package trace

import (
	"fmt"
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/parse"
	"pvelens/tools/parse/routes"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/show"
)

// Docker resolves the name of a Compose service on each of its networks, so two projects can compete for
// one. Which of them a client gets is not read, so that is never more than a possible cause.

// namingNetworks returns the networks on which a client finds a container by name.
func namingNetworks(m *locate.Machine, client, server services.Service) []string {
	own := networksOf(m.NetworkOwner(client))
	return show.Only(networksOf(server), func(name string) bool {
		return slices.Contains(own, name) && !slices.Contains(defaultNetworks, runtimes.NativeName(name))
	})
}

// Resolvable returns the running containers that a client can find by name, which may include itself.
func Resolvable(m *locate.Machine, client services.Service) []services.Service {
	return show.Only(m.Services, func(s services.Service) bool {
		return s.State == services.Running && len(namingNetworks(m, client, s)) > 0
	})
}

// namesakes returns the containers to which a name leads a client.
func namesakes(m *locate.Machine, client services.Service, name string) []services.Service {
	return show.Only(Resolvable(m, client), func(s services.Service) bool { return s.HasHostName(name) })
}

// sharedName finds an upstream to which containers of several projects answer. Those of one are replicas.
func (c containerHop) sharedName() *mismatch {
	found := namesakes(c.machine, c.proxy, c.Upstream.Host)
	isRival := func(s services.Service) bool { return s.Container.Project != found[0].Container.Project }
	if c.Route.Origin == routes.InLabels || !slices.ContainsFunc(found, isRival) {
		return nil
	}
	names := show.Each(found, func(s services.Service) string { return show.ID(s.Name) })
	return &mismatch{
		stage: impact.Proxy, at: c.proxy, produces: symptom.AnyFailure, doubtful: true,
		clause: fmt.Sprintf("%s asks for %s, a name that several containers share (%s)", c.Proxy, show.ID(c.Upstream.Host), show.Few(names)),
		next:   "Use a name that only one container has as the upstream.",
	}
}

// checkNamesakes observes a container of another project that has taken the name of one that a failing
// site needs.
func (w *walk) checkNamesakes() {
	m, own := w.target.Machine, w.target.Services
	if !w.subject.Failing || len(own) != 1 || own[0].Container == nil {
		return
	}
	client := own[0]
	for _, server := range show.Only(m.Services, w.target.HasInProject) {
		name := server.Container.Service
		isDeclared := slices.ContainsFunc(client.Container.DependsOn, func(d parse.Dependency) bool { return d.Service == name })
		if server.Unit == client.Unit || server.State != services.Running || !isDeclared && !server.IsBackend(services.Port{}) {
			continue
		}
		for _, rival := range show.Only(namesakes(m, client, name), w.isNewcomer) {
			clause := fmt.Sprintf("the name %s also leads from %s to %s, on the network %s",
				show.ID(name), show.ID(client.Name), show.ID(rival.Name), show.ID(namingNetworks(m, client, rival)[0]))
			w.add(observation{
				stage: impact.Dependency, state: Suspect, outgoing: true, produces: symptom.AnyFailure, text: clause, clause: phrase.Whole(clause),
				next:     "Take " + show.ID(rival.Name) + " off that network, or rename its service. Then restart " + show.ID(client.Name) + ".",
				replaces: containersOf(rival),
			})
		}
	}
}

// isNewcomer reports whether a container is of another project, and the site has not worked beside it for long.
func (w *walk) isNewcomer(s services.Service) bool {
	const poolLifetime = time.Hour // open connections outlast the change
	created, err := time.Parse(time.RFC3339, s.Container.CreatedAt)
	return err == nil && !w.target.HasInProject(s) && w.subject.Past.WorkedAt.Sub(created) < poolLifetime
}
