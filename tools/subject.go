package tools

import (
	"cmp"

	"pvelens/tools/ask"
	"pvelens/tools/internal/baseline"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/sites"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// A resolvedSubject is what the subject of why or logs means. One of target and remote is set.
type resolvedSubject struct {
	// target's machine has been entered only if finding it needed that.
	target locate.Target
	remote *remote
	// withoutClusterFS is set for a node that has no /etc/pve and is in no inventory. source is then nil.
	withoutClusterFS bool
	source           *traceSource
}

func resolveSubject(s *ask.Session, text string) (resolvedSubject, error) {
	s.Whole = true
	if listed, ok := sites.FindListed(s, text); ok {
		text = listed.Upstreams[0].String()
	}
	lookup := s.Isolated() // trouble with other machines does not concern the subject
	inv, invErr := lookup.Inventory(scan.Needs)
	if invErr != nil && len(s.Dockers) == 0 {
		return resolveUnlisted(s, text, invErr)
	}
	inv = cmp.Or(inv, &ask.Inventory{})
	remembered, _ := baseline.Known(s)
	source := newTraceSource(s, inv, locate.Open(lookup, inv, remembered))
	target, err := source.directory.Identify(text)
	if err == nil {
		return resolvedSubject{target: target, source: source}, nil
	}
	err = show.Either(invErr != nil && len(s.Nodes) > 0, invErr, err)
	unlisted, unlistedErr := resolveUnlisted(s, text, err)
	if unlistedErr == nil || ask.AsError(err).Code != show.NotFound {
		return unlisted, unlistedErr
	}
	if r, found := source.findRemote(text); found && (r.address.IsValid() || !isBackupServer(s, text)) {
		return resolvedSubject{remote: &r, source: source}, nil
	}
	if isBackupServer(s, text) {
		return resolvedSubject{}, unlistedErr
	}
	if id, storageErr := inv.StorageID(text); storageErr == nil {
		return resolvedSubject{}, ask.Errorf(show.NotFound, "%s is a storage without a server", show.ID(id)).
			WithHint("give its node, or use %s", suggestion(s, "disks"))
	}
	target, err = source.directory.Resembling(text, err)
	return resolvedSubject{target: target, source: source}, err
}

// resolveUnlisted handles a name that the inventory lacks, which err says.
func resolveUnlisted(s *ask.Session, name string, err error) (resolvedSubject, error) {
	for e, site := range s.WithoutClusterFS() {
		if site.Cluster == nil && e.IsNamed(name) {
			host := services.Host{Name: e.Name(), Subject: e.Name(), Place: "host/" + e.Name(), Who: show.ID(e.Name()), Kind: services.Node}
			return resolvedSubject{target: locate.Target{Machine: &locate.Machine{Host: host, Site: site}}, withoutClusterFS: true}, nil
		}
	}
	return resolvedSubject{}, unlistedError(s, name, err)
}

func unlistedError(s *ask.Session, name string, err error) error {
	if ask.AsError(err).Code == show.NotFound && isBackupServer(s, name) {
		return ask.Errorf(show.NotFound, "%s is a backup server, not a guest or node", name).WithHint("use backup_server_health")
	}
	return err
}
