package homelab

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/overview"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/appread"
	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/imagecheck"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/endpoints"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/why"
	"pvelens/tools/userinput"
)

// ShowTool describes one thing for people. Models have overview.
var ShowTool = toolkit.Define("show", "Describe a guest, stack, container, node, storage or site",
	"Describes one thing on one screen. A guest has its state, uptime, problems, address, size, usage, disks, start at boot, "+
		"stacks, ports, sites and backup, and the commands for its whole config and a shell. "+
		"If several things have one name, the guest is meant; KIND/NAME, such as stack/immich, selects another kind.",
	toolkit.Policy[lookup.NameIn, *described]{ForPeople: true},
	func(s *session.Session, in lookup.NameIn) (*described, error) {
		inv, match, err := lookup.FindExactly(s, in.Name)
		if err != nil {
			return nil, err
		}
		absence := match.Absence(s, string(in.Name))
		switch {
		case absence != nil && (match.Kind == userinput.KindContainer || match.IsGuess()):
			return nil, absence
		case match.IsGuess() && !match.IsByProgram:
			return nil, locate.Inexact(string(in.Name), match.Target)
		}
		if match.Machine != nil && match.Kind != userinput.KindStorage {
			defer sites.ExpectIn(s, match.Machine.Subject)()
		}
		result := checkNamed(s, inv, match)
		versionOf := imagecheck.StartReading(s, result.Places, func(c model.Container) bool { return isAmong(match.Services, c) })
		hosts := result.Hosts
		if match.Kind == userinput.KindSite {
			hosts, result.Sites = probeNamed(s, inv, match)
		}
		hosts = withOutlines(s, inv, hosts, match)
		hosts = scannedHosts(s, &scan.Result{Inv: inv, Hosts: hosts})
		model := overview.BuildDetailed(s, result, hosts, versionOf)
		out := &described{Items: show.Each(itemsNamed(model, match), func(id topology.ID) description.Description { return description.Of(model, id) })}
		switch {
		case absence != nil && (len(out.Items) == 0 || absence.Cause != show.CauseGone):
			return nil, absence
		case len(out.Items) == 0:
			return nil, notListed(s, match)
		case absence != nil: // the screen adds the problems that this causes
			out.Absence = locate.Sentence(absence)
		}
		if m := match.Machine; m != nil && match.IsMachine() && match.Kind != userinput.KindStorage {
			out.noteStoppedDocker(s, inv, hosts, m.Subject)
		}
		if d := &out.Items[0]; d.Kind == description.Container {
			version := d.VersionOfImage
			d.ImageVersion = cmp.Or(version.OfImage, show.If(imagetags.IsVersion(version.Tag), version.Tag))
		}
		if d := &out.Items[0]; match.Machine != nil && match.Machine.Guest != nil && (d.Kind.IsGuest() || d.Kind == topology.Service) {
			d.Applications = nativeVersions(s.Isolated(), match.Machine, hosts, show.If(d.Kind == topology.Service, d.Name))
		}
		out.addLimits(s, result, match)
		out.addCommands(s, match)
		return out, nil
	})

// noteStoppedDocker makes the description of a machine incomplete if it lacks the containers.
func (r *described) noteStoppedDocker(s *session.Session, inv *inventory.Inventory, hosts []services.Host, subject string) {
	own := show.Only(hosts, func(h services.Host) bool { return h.Subject == subject })
	for _, problem := range endpoints.MissStoppedDockers(s, inv, own) {
		r.Absence = problem.Message + "."
	}
}

// notListed is the error for something that is known, but of which nothing could be described.
func notListed(s *session.Session, match locate.Match) error {
	what := string(match.Kind) + " " + show.ID(match.Name)
	m := match.Machine
	if m == nil || len(match.Services) == 0 || match.Kind == userinput.KindSite {
		return session.Errorf(show.NotFound, "nothing could be read about %s", what).WithHint("try %s", toolkit.Suggestion(s, "why", match.Name))
	}
	return session.Errorf(show.NotFound, "%s was not found%s%s", what, m.AsPlace(), show.If(m.State == services.Stopped, ", which is stopped")).
		WithHint("try %s", toolkit.Suggestion(s, "why", match.Selector()))
}

func isAmong(own []services.Service, c model.Container) bool {
	return slices.ContainsFunc(own, func(s services.Service) bool { return s.Name == c.Name })
}

// checkNamed runs the checks of a storage, or of the machine that holds anything else.
func checkNamed(s *session.Session, inv *inventory.Inventory, match locate.Match) *scan.Result {
	if m := match.Machine; m != nil && match.Kind != userinput.KindStorage {
		result := scan.Glance(s, toolkit.JudgeOf(s), inv, scan.Focus{Site: m.Site, Guest: m.Guest, Docker: m.Docker}, socketsFor(s, match))
		if m.Guest != nil {
			guestaddresses.Remember(s.Isolated(), inv, result.Hosts, nil)
			addresses.AddressesOfGuest(s, inv, m.Guest)
		}
		return result
	}
	all := &scan.Result{Inv: inv}
	for i, c := range inv.Clusters {
		if c.Cluster == nil || match.Kind != userinput.KindStorage {
			continue
		}
		for _, storage := range c.Cluster.Storages {
			if storage.ID != match.Name {
				continue
			}
			codes := []string{"STORAGE_"}
			if storage.Type == "zfspool" {
				codes = append(codes, "ZFS_")
			} else if storage.VGName != "" {
				codes = append(codes, "THIN_", "LVM_")
			}
			nodes := show.Only(c.Nodes(), func(node string) bool { return model.OnNode(storage, node) })
			result := scan.ExamineNodes(s, toolkit.JudgeOf(s), inv, c, nodes, codes...)
			result.Clusters[i].Backups = toolkit.JudgeOf(s).Backups(backupdata.Read(s.Isolated(), inv, c, false))
			all.Clusters, all.Findings = append(all.Clusters, result.Clusters[i]), append(all.Findings, result.Findings...)
			all.Guests, all.Record.Checks = result.Guests, append(all.Record.Checks, result.Record.Checks...)
		}
	}
	return all
}

// socketsFor selects the containers whose sockets the description of a stack or container needs. It is nil for anything else.
func socketsFor(s *session.Session, match locate.Match) func(model.Container) bool {
	if match.Kind != userinput.KindStack && match.Kind != userinput.KindContainer {
		return nil
	}
	hasUnlistedPorts := survey.WithUnlistedPorts(s)
	return func(c model.Container) bool {
		return hasUnlistedPorts(c) || isAmong(match.Services, c)
	}
}

// probeNamed reads the machines on the way to a site, and probes it if the profile allows that.
func probeNamed(s *session.Session, inv *inventory.Inventory, match locate.Match) ([]services.Host, []uptime.Row) {
	remembered, _ := baseline.Known(s)
	source := why.NewTraceSource(s, inv, locate.Open(s, inv, remembered))
	for _, hop := range match.Via {
		source.Enter(hop.Proxy.Machine.Subject)
	}
	if match.Machine != nil {
		source.Enter(match.Machine.Subject)
	}
	if !probes.AreOn(s) {
		return source.Directory.Hosts(), nil
	}
	choose := func(plan *sitecheck.Plan) []*uptime.Site {
		return show.Only(plan.Distinct(), func(site *uptime.Site) bool { return site.Front.Request.Name == match.Name })
	}
	plan := source.PlanSites(choose)
	chosen := choose(plan)
	plan.Ask(s, chosen, sitecheck.Scan)
	why.AskRedirectTargets(s, plan, chosen, source)
	why.ReportUnverifiedSites(s, inv, chosen)
	return source.Directory.Hosts(), uptime.Rows(chosen, s.Judged)
}

// withOutlines adds the machines that were not read, whose proxies keep their remembered routes.
func withOutlines(s *session.Session, inv *inventory.Inventory, read []services.Host, match locate.Match) []services.Host {
	hosts := survey.Hosts(s, inv)
	for i := range hosts {
		hosts[i].State = show.Either(hosts[i].State == services.Stopped, services.Stopped, services.Unknown)
	}
	for _, h := range read {
		h.Services = show.Each(h.Services, func(service services.Service) services.Service {
			service.Plumbing = service.Plumbing && locate.Find(match.Services, service.Unit) == nil // the model leaves plumbing out
			return service
		})
		if i := slices.IndexFunc(hosts, func(other services.Host) bool { return other.Subject == h.Subject }); i >= 0 {
			hosts[i] = h
		} else { // a template
			hosts = append(hosts, h)
		}
	}
	return hosts
}

// itemsNamed returns several items for a storage on several nodes, a site with several paths, or a family of services.
func itemsNamed(model description.Model, match locate.Match) []topology.ID {
	graph := model.Graph()
	var machine topology.ID
	if match.Machine != nil {
		machine = topology.ID(match.Machine.Subject)
	}
	if slices.Contains([]userinput.Kind{userinput.KindGuest, userinput.KindNode, userinput.KindHost}, match.Kind) {
		return []topology.ID{machine}
	}
	return show.Only(graph.Subtree("")[1:], func(id topology.ID) bool {
		d := model.Details[id]
		name := d.Name
		if end := strings.IndexAny(name, ":/"); d.Kind == topology.Site && end > 0 {
			name = name[:end]
		}
		isAnywhere := d.Kind == topology.Site || d.Storage != nil && d.Storage.Shared
		isMember := match.Family != "" && d.Kind != topology.Stack && slices.ContainsFunc(match.Services, func(s services.Service) bool { return s.Name == name })
		isNamed := string(d.Kind) == string(match.Kind) && name == match.Name
		return (isNamed || isMember) && (isAnywhere || slices.Contains(graph.Subtree(machine), id))
	})
}

// nativeVersions names the applications of a guest that have a version, or only that of one of its services.
func nativeVersions(s *session.Session, m *locate.Machine, hosts []services.Host, service string) (versions []string) {
	host := model.ValueOr(model.Find(hosts, func(h services.Host) bool { return h.Subject == m.Subject }), m.Host)
	for _, n := range appread.ReadNatives(s, m.Guest, host) {
		isMeant := service == "" || slices.ContainsFunc(n.Services, func(own services.Service) bool { return own.Name == service })
		if isMeant && n.Version != "" {
			versions = append(versions, n.Name+" "+n.Version)
		}
	}
	slices.Sort(versions)
	return versions
}
