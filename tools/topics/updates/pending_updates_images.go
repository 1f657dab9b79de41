package updates

import (
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/lookup"
)

// onlyDockerHosts returns nil if the call is about a machine whose packages can be read.
func onlyDockerHosts(s *session.Session, in pendingUpdatesIn) []*docker.DockerPlace {
	if in.Guest != "" || len(s.Dockers) == 0 || lookup.BackupServerNamed(s, in.Node) != nil {
		return nil
	}
	if len(s.Nodes)+len(s.BackupServers) > 0 {
		if !slices.ContainsFunc(s.Dockers, func(e *session.Entry) bool { return e.IsNamed(in.Node) }) {
			return nil
		}
		if inv, err := collect.ReadInventory(s.Isolated(), inventory.NeedContainers); err == nil {
			if _, err := lookup.MachineNamed(inv, inventory.Text(in.Node)); err == nil {
				return nil
			}
		}
	}
	places, _, _ := collect.FindDockerPlaces(s, "", in.Node) // the caller reports an unknown name
	return places
}

// imagePlaces returns the named guest, the named host with its guests, or every machine.
func imagePlaces(s *session.Session, hosts lookup.HostChoice, guests []*inventory.Place, in pendingUpdatesIn) []*docker.DockerPlace {
	if in.Guest != "" {
		return show.Each(guests, docker.NewDockerPlace)
	}
	at, clusters, _ := hosts.Inv.Narrow(hosts.Node) // updatesOfHosts reports an unknown node
	return show.Only(docker.AllPlaces(s.Isolated(), hosts.Inv), func(p *docker.DockerPlace) bool {
		if p.Guest == nil {
			return in.Node == "" || p.Entry.IsNamed(in.Node)
		}
		return slices.Contains(clusters, p.Guest.In) && at.Wants(p.Guest.Node)
	})
}

// imageUpdates reads nothing for a call that wants only rows of packages.
func imageUpdates(s *session.Session, places []*docker.DockerPlace, in pendingUpdatesIn, options UpdatesOptions) imageupdates.Report {
	if in.Offset > 0 || s.Fields != nil {
		return imageupdates.Report{}
	}
	report := imagecheck.Report(s, places, options.Registries, toolkit.JudgeOf(s).GuestCommands)
	if s.Detailed || in.Guest != "" || in.Node != "" {
		return report
	}
	return imageupdates.Brief(report)
}

// reportFailures leaves out known limits, such as a VM without an agent.
func reportFailures(s *session.Session, gaps []show.Problem) {
	for _, gap := range gaps {
		if !gap.Cause.IsLimit() && gap.Code != show.Unsupported {
			s.Miss(gap.Node, new(session.Error(gap)))
		}
	}
}

// stackIsNoMachine says where the stack or container with a name runs. It returns nil if there is none.
func stackIsNoMachine(s *session.Session, name string) error {
	places, _, _ := collect.FindDockerPlaces(s, "", "") // the caller has an error of its own
	all := containers.ContainersIn(containers.AskRuntimes(s, places))
	var machines []string
	for _, c := range show.Only(all, containers.ContainersNamed(all, name)) {
		machines = show.AppendOnce(machines, c.Where.Text())
	}
	if machines == nil {
		return nil
	}
	return session.Errorf(show.NotFound, "%s is a stack or container in %s", show.ID(name), show.Few(machines)).
		WithHint("updates are listed by node, guest or host, so name that instead")
}
