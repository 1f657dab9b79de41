package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// A resolvedSubject is what the subject of why or logs means. One of target, remote and diagnose is set,
// or the first two for a backup server with clients.
type resolvedSubject struct {
	// target's machine has been entered only if finding it needed that.
	target locate.Target
	remote *remote
	// withoutClusterFS is set for a node that has no /etc/pve and is in no inventory. source is then nil.
	withoutClusterFS bool
	source           *TraceSource
	// backupServer is set if target is one. source is then nil unless remote is set.
	backupServer *session.Entry
	// diagnose is set for a local storage or a job, which have no path, and only [forDiagnosis].
	diagnose func() *DiagnosisReport
}

// A subjectUse says what a subject is resolved for.
type subjectUse int

const (
	forLogs subjectUse = iota
	forDiagnosis
)

func resolveSubject(s *session.Session, text string, use subjectUse) (resolvedSubject, error) {
	s.Whole = true
	if listed, ok := sites.FindListed(s, strings.TrimPrefix(text, "site/")); ok {
		text = listed.Upstreams[0].String()
	}
	device := deviceNamed(s, text)
	if device != nil { // it may be a port of a guest
		text = device.Address.String()
	}
	quiet := s.Isolated() // trouble with other machines does not concern the subject
	inv, invErr := collect.ReadInventoryIfAny(quiet, scan.Needs)
	if invErr != nil && len(s.Dockers) == 0 {
		return resolveUnlisted(s, text, invErr)
	}
	inv = cmp.Or(inv, &inventory.Inventory{})
	if use == forLogs {
		if container, ok := locate.ContainerInVM(quiet, inv, text); ok {
			return resolvedSubject{target: container, source: NewTraceSource(s, inv, &locate.Directory{})}, nil
		}
	}
	remembered, _ := baseline.Known(s)
	source := NewTraceSource(s, inv, locate.OpenFor(quiet, inv, remembered, text))
	if use == forDiagnosis {
		source.Directory.ExpectDiagnosis(text, s.WantsFresh)
	}
	if !source.Directory.Knows(text) && lookup.BackupServerNamed(s, text) == nil {
		if subject, found, err := source.resolveConfigured(text, use); found {
			return subject, err
		}
	}
	if use == forDiagnosis && invErr == nil && scheduleName.MatchString(text) {
		return source.resolveSchedule(text, nil)
	}
	target, err := source.Directory.Identify(text)
	if e := lookup.BackupServerNamed(s, text); e != nil && (err != nil || strings.HasPrefix(text, lookup.HostPrefix)) {
		subject := backupServerSubject(e)
		if r, found := source.findRemote(text); found {
			subject.remote, subject.source = &r, source
		}
		return subject, nil
	}
	if err == nil {
		return resolvedSubject{target: target, source: source}, nil
	}
	if device != nil {
		text = device.Address.Addr().String()
	}
	if len(s.Nodes)+len(s.Dockers) == 0 {
		_, notAServer := lookup.ChooseBackupServers(s, text)
		return resolveDatastore(s, text, cmp.Or(notAServer, err))
	}
	err = show.Either(invErr != nil && len(s.Nodes) > 0, invErr, err)
	unlisted, unlistedErr := resolveUnlisted(s, text, err)
	if unlistedErr == nil {
		return unlisted, nil
	}
	if session.AsError(err).Code != show.NotFound {
		return source.resolveSiteName(text, unlistedErr)
	}
	id, storageErr := inv.StorageID(text)
	if storageErr != nil && source.Directory.HasKind(text) {
		return resolvedSubject{}, err
	}
	if r, found := source.findRemote(text); found {
		return resolvedSubject{remote: &r, source: source}, nil
	}
	if storageErr == nil {
		return resolvedSubject{}, session.Errorf(show.NotFound, "%s is a storage without a server", show.ID(id)).
			WithHint("give its node, or use %s", toolkit.Suggestion(s, "disks"))
	}
	if site, err := source.resolveSiteName(text, err); err == nil {
		return site, nil
	}
	target, err = source.Directory.Resembling(text, err)
	if err == nil || session.AsError(err).Code != show.NotFound {
		return resolvedSubject{target: target, source: source}, err
	}
	server, err := resolveDatastore(s, text, err)
	if err != nil && session.AsError(err).Code == show.NotFound && use == forDiagnosis {
		return source.resolveSchedule(text, err)
	}
	return server, err
}

// resolveConfigured handles the storages and jobs in a cluster's files, for which no guest is searched.
func (w *TraceSource) resolveConfigured(text string, use subjectUse) (subject resolvedSubject, found bool, err error) {
	var matches []configured
	for _, c := range w.Inv.Clusters {
		if c.Cluster != nil {
			name := strings.TrimPrefix(text, c.Name+"/")
			matches = slices.Concat(matches, w.storagesNamed(c, text, name), w.jobsNamed(c, name))
		}
	}
	if len(matches) == 0 {
		return subject, false, nil
	}
	first := matches[0]
	switch {
	case first.networkStorage != "":
		r, found := w.findRemote(first.networkStorage)
		return resolvedSubject{remote: &r, source: w}, found, nil
	case use == forLogs:
		return subject, false, nil
	case len(matches) > 1:
		return subject, true, inventory.Ambiguous(text, show.Each(matches, configured.choice)...)
	}
	return resolvedSubject{diagnose: func() *DiagnosisReport { return w.diagnoseConfigured(first) }}, true, nil
}

// storagesNamed reads NAME, NODE/NAME and "NAME on NODE", each also after storage/. NAME is a storage, or
// else a pool below some. The first spelling that matches counts.
func (w *TraceSource) storagesNamed(c *inventory.Cluster, spellings ...string) []configured {
	for _, text := range spellings {
		name, node, _ := strings.Cut(strings.TrimPrefix(text, "storage/"), " on ")
		if found := w.storagesOn(c, name, node); found != nil {
			return found
		}
		if node, name, ok := strings.Cut(name, "/"); ok && node != "" {
			if found := w.storagesOn(c, name, node); found != nil {
				return found
			}
		}
	}
	return nil
}

// resolveSiteName handles the name under which a site with only an address is shown. Otherwise it returns err.
func (w *TraceSource) resolveSiteName(text string, err error) (resolvedSubject, error) {
	if !probes.AreOn(w.Session) {
		return resolvedSubject{}, err
	}
	site := sitecheck.Named(w.Session, w.Inv, w.Directory.Hosts(), text)
	switch {
	case site == nil, session.AsError(err).Code == show.Ambiguous && text != site.Name:
		return resolvedSubject{}, err
	case site.Front.Host.Kind == uptime.BackupServer:
		return resolveUnlisted(w.Session, site.Front.Host.Subject, err)
	}
	target, err := w.Directory.Identify(fmt.Sprint(site.Front.Host.Subject, ":", site.Port))
	return resolvedSubject{target: target, source: w}, err
}

// diagnoseMachine is diagnose for a guest or node that was already found in inv under a name.
func diagnoseMachine(s *session.Session, inv *inventory.Inventory, subject, name string) (*DiagnosisReport, error) {
	remembered, _ := baseline.Known(s)
	source := NewTraceSource(s, inv, locate.Open(s.Isolated(), inv, remembered))
	source.Directory.ExpectDiagnosis(subject, false)
	target, err := source.Directory.Identify(subject)
	if err != nil {
		return nil, err
	}
	return diagnoseTarget(s, resolvedSubject{target: target, source: source}, name), nil
}

// resolveUnlisted handles a name that the inventory lacks, which err says.
func resolveUnlisted(s *session.Session, name string, err error) (resolvedSubject, error) {
	for e, site := range inventory.NodesWithoutClusterFS(s) {
		if site.Cluster == nil && e.IsNamed(name) {
			host := services.Host{Name: e.Name(), Subject: e.Name(), Place: "host/" + e.Name(), Who: show.ID(e.Name()), Kind: services.Node}
			return resolvedSubject{target: locate.Target{Machine: &locate.Machine{Host: host, Site: site}}, withoutClusterFS: true}, nil
		}
	}
	if e := lookup.BackupServerNamed(s, name); e != nil {
		return backupServerSubject(e), nil
	}
	return resolvedSubject{}, err
}

func backupServerSubject(e *session.Entry) resolvedSubject {
	return resolvedSubject{target: locate.Target{Machine: backupServerMachine(e)}, backupServer: e}
}

// resolveDatastore returns the backup server that has a datastore or a job. If none does, it returns notFound.
func resolveDatastore(s *session.Session, name string, notFound error) (resolvedSubject, error) {
	servers := slices.Concat(concurrent.Each(s.BackupServers, func(e *session.Entry) []*session.Entry {
		config, _ := session.Hear(s.Isolated(), e, "pbs-config", parse.ParsePBSConfig)
		has := slices.ContainsFunc(config.Datastores, func(store parse.PBSDatastore) bool { return store.Name == name }) ||
			slices.ContainsFunc(config.Jobs, func(job parse.PBSJob) bool { return job.ID == name })
		return show.Either(has, []*session.Entry{e}, nil)
	})...)
	switch len(servers) {
	case 0:
		return resolvedSubject{}, notFound
	case 1:
		return backupServerSubject(servers[0]), nil
	}
	return resolvedSubject{}, inventory.Ambiguous(name, show.Each(servers, func(e *session.Entry) show.Choice {
		host := model.HostName(e.Dest)
		return show.Choice{Kind: userinput.KindBackupServer, Argument: lookup.HostPrefix + host, Label: show.ID(name) + " on backup server " + show.ID(host)}
	})...)
}
