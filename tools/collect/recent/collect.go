package recent

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/treesearch"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Read returns what changed on a running host within [Window]. It usually sends two commands,
// which start Perl only for a VM. What it cannot read is a gap of the result, not of the session.
// The Compose projects of the services in focus are searched wherever they are.
func Read(s *session.Session, inv *inventory.Inventory, host services.Host, focus ...services.Service) History {
	if host.State != services.Running {
		return History{gaps: []string{"changes inside " + host.Who + " can be seen only while it runs"}}
	}
	h := History{host: host, now: s.Judged}
	var files, log []byte
	var omitted error
	search, place, filesErr := searcher(s, inv, host)
	logErr := filesErr
	if filesErr == nil {
		concurrent.Together(
			func() { files, filesErr = search("changed", "files") },
			func() { log, logErr = search("package", "log") },
		)
		if filesErr != nil {
			var rest treesearch.Result
			rest, filesErr = treesearch.Retry(s, place, filesErr)
			files, omitted = rest.Output, rest.Err()
		}
	}
	if filesErr == nil {
		h.listing, filesErr = parseListing(files, host.Kind == services.LXC && place.Guest != nil)
	}
	if filesErr == nil {
		h.addProjects(s, place, focus)
	}
	if logErr == nil {
		h.packages, _, logErr = parse.PackageChanges(log)
	}
	h.gaps = gaps(filesErr, logErr)
	if omitted != nil {
		h.gaps = append(h.gaps, "some changed files were not read: "+session.AsError(omitted).Message)
	}
	h.Errors = show.Only([]error{filesErr, logErr, omitted}, func(err error) bool { return err != nil })
	return h
}

func gaps(filesErr, logErr error) (clauses []string) {
	reason := func(err error) string { return show.Clean(session.AsError(err).Message) }
	if filesErr != nil && logErr != nil && session.CauseOf(filesErr) == session.CauseOf(logErr) {
		return []string{"changed files and packages were not read: " + reason(filesErr)}
	}
	if filesErr != nil {
		clauses = append(clauses, "changed files were not read: "+reason(filesErr))
	}
	if logErr != nil {
		clauses = append(clauses, "changed packages were not read: "+reason(logErr))
	}
	return clauses
}

// A search runs the host's variant of changed-files or package-log.
type search func(noun, verb string) ([]byte, error)

func searcher(s *session.Session, inv *inventory.Inventory, host services.Host) (search, *docker.DockerPlace, error) {
	for _, e := range s.Dockers {
		if place := docker.NewDockerHost(e); place.Place.Subject("") == host.Subject {
			return hostSearcher(s, place)
		}
	}
	for _, c := range cmp.Or(inv, &inventory.Inventory{}).Clusters {
		if inv.Label(c) != host.Cluster || !slices.Contains(c.Nodes(), host.Node) {
			continue
		}
		e, err := c.At(host.Node)
		if err != nil {
			return nil, nil, err
		}
		if host.Kind == services.Node {
			return func(noun, _ string) ([]byte, error) {
				return session.Hear(s, e, show.Either(noun == "package", "package-log", "host-changed-files"), raw)
			}, docker.NewDockerHost(e), nil
		}
		for _, p := range inv.Places(c) {
			if p.VMID == host.VMID {
				if fallback := docker.FindFallbackHost(s, p); fallback != nil {
					return hostSearcher(s, docker.NewDockerHost(fallback))
				}
				_, err := inventory.ReadConfig(s, p)
				return func(noun, verb string) ([]byte, error) { return guestos.Search(s, e, p, noun, verb) }, docker.NewDockerPlace(p), err
			}
		}
	}
	return nil, nil, session.Errorf(show.NotFound, "%s was not found", host.Who)
}

func hostSearcher(s *session.Session, place *docker.DockerPlace) (search, *docker.DockerPlace, error) {
	if _, err := guestos.ReadRuntimes(s, place.Machine); err != nil { // shows its automounts
		return nil, nil, err
	}
	return func(noun, verb string) ([]byte, error) {
		return session.Hear(s, place.Entry, "host-"+noun+"-"+verb, raw)
	}, place, nil
}

func raw(out []byte) ([]byte, []parse.Note, error) { return out, nil, nil }
