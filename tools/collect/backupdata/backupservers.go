package backupdata

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"pvelens/tools/collect/backupjobs"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadServer reads a backup server's datastores and jobs. inv may be nil. A server that
// does not answer leaves the result complete, unless a node can see that it is up.
func ReadServer(s *session.Session, inv *inventory.Inventory, e *session.Entry) model.BackupServer {
	server, err := readServerConfig(s, e)
	server.Clients = findClients(s, inv, server)
	server.ClientsUnread = inv == nil && len(s.Nodes) > 0 ||
		inv != nil && (len(inv.Unplaced) > 0 || slices.ContainsFunc(inv.Clusters, func(c *inventory.Cluster) bool { return c.Cluster == nil }))
	if err != nil {
		inUse := slices.ContainsFunc(server.Clients, func(c model.DatastoreClient) bool { return c.Active && c.Certain })
		server.Offline = server.Offline && !inUse
		if server.Offline {
			s.Tolerate(server.Name, session.NotInspectable(server.Subject(), "the backup server is offline"))
		} else {
			s.Miss(server.Name, session.Wrapf(err, "the backup server was not checked").About(server.Subject()))
		}
		return server
	}
	var (
		failures     []parse.PBSLogEntry
		accessErrors []parse.PBSAccessError
		aborted      []string
	)
	concurrent.Together(
		func() {
			logs := session.Tell(s, e, "pbs-verify-failures", parse.PBSTaskLogs)
			failures, server.FailuresUnread = logs.Value, !logs.Ok
		},
		func() { server.Zone = inventory.ReadZone(s, e) },
		func() { server.States = readJobStates(s, e) },
		func() {
			logged := session.Told(s, e, "pbs-datastore-errors", parse.PBSAccessErrors, noteIfUnrecorded(s))
			accessErrors = logged.Value
			server.Outdated = logged.Cause == show.CauseNotRecorded
		},
		func() {
			server.Notifications = session.Told(s, e, "pbs-notifications", parse.PBSNotifications, noteIfUnrecorded(s)).Value
		},
		func() {
			server.CertificateExpiry = session.Told(s, e, "pbs-certificate", parse.PBSCertificateExpiry, noteIfUnrecorded(s)).Value
		},
		func() {
			aborted = session.Told(s, e, "disk-activity", parse.ReadDiskActivity, missIfRecorded(s)).Value.Aborted
		},
		func() {
			if proc := session.Told(s, e, "node-proc", parse.ParseNodeProc, s.Note).Value; proc != nil && proc.Uptime != nil {
				server.Boot = s.Judged.Add(-time.Duration(*proc.Uptime) * time.Second)
			}
		},
	)
	server.Datastores = concurrent.Each(server.Datastores, func(store model.Datastore) model.Datastore {
		if store.Removable && store.GCSchedule == "" {
			store.GCOnUnmount = session.Tell(s, e, "pbs-gc-on-unmount", parse.PBSGCOnUnmount).Value[store.Name]
		}
		measureDatastore(s, e, &store, &server)
		store.ReadOnly = isReadOnly(store, server.Mounts, aborted)
		return store
	})
	attributeAccessErrors(s, e, accessErrors, &server)
	server.TaskFaults = readTaskFaults(s, e, failures, &server)
	concurrent.Parallel(server.Datastores, func(i int, _ model.Datastore) {
		findDamage(s, e, &server.Datastores[i], failures, &server)
	})
	return server
}

// ReadDatastoreMounts reads only whether a server's datastores are mounted and writable. It opens no
// file on their disks.
func ReadDatastoreMounts(s *session.Session, e *session.Entry) model.BackupServer {
	server, err := readServerConfig(s, e)
	if err != nil {
		s.Miss(server.Name, err)
		return server
	}
	aborted := session.Told(s, e, "disk-activity", parse.ReadDiskActivity, missIfRecorded(s)).Value.Aborted
	server.Datastores = concurrent.Each(server.Datastores, func(store model.Datastore) model.Datastore {
		if store.Readable() {
			readDatastoreUsage(s, e, &store, &server)
		}
		store.ReadOnly = isReadOnly(store, server.Mounts, aborted)
		return store
	})
	return server
}

func isReadOnly(store model.Datastore, mounts []parse.Mount, aborted []string) bool {
	mount := model.MountOf(mounts, store.Directory())
	return mount != nil && store.Readable() && (mount.ReadOnly || slices.Contains(aborted, mount.Target))
}

// missIfRecorded is Miss for a command that only adds detail, which a recording may lack.
func missIfRecorded(s *session.Session) func(host string, err error) {
	return func(host string, err error) {
		if !session.IsUnrecorded(err) {
			s.Miss(host, err)
		}
	}
}

// noteIfUnrecorded is Miss, except that an older recording is only noted. The check then
// still counts as run, so that its other alerts can resolve.
func noteIfUnrecorded(s *session.Session) func(host string, err error) {
	return func(host string, err error) {
		if session.IsUnrecorded(err) {
			s.Note(host, err)
		} else {
			s.Miss(host, err)
		}
	}
}

func readJobStates(s *session.Session, e *session.Entry) map[parse.PBSJobID]parse.PBSJobState {
	if states := session.Tell(s, e, "pbs-job-results", parse.PBSJobStates); !states.Lost {
		return states.Value
	}
	return nil
}

func readServerConfig(s *session.Session, e *session.Entry) (model.BackupServer, error) {
	server := model.BackupServer{Name: model.HostName(e.Dest), Now: s.Judged}
	if host, err := s.HostOf(s.Ctx, e); err == nil {
		server.Address = host.Target.HostName
	}
	var (
		config                           session.Heard[parse.PBSConfig]
		versionErr, configErr, mountsErr error
	)
	concurrent.Together(
		func() { server.Version, versionErr = session.Hear(s, e, "pbs-version", parse.PBSVersion) },
		func() {
			config = session.Told(s, e, "pbs-config", parse.ParsePBSConfig, func(_ string, err error) { configErr = err })
		},
		func() { server.Mounts, mountsErr = session.Hear(s, e, "mounts", parse.Mounts) },
		func() { server.Links, _ = session.Hear(s, e, "addresses", parse.Links) }, // only helps to identify the host
	)
	if i := slices.IndexFunc(s.Nodes, e.SameHost); i >= 0 {
		server.Node = s.Nodes[i].Name()
	}
	err := cmp.Or(versionErr, configErr, mountsErr)
	if err == nil && server.Version == "" {
		err = session.Errorf(show.Config, "proxmox-backup-server is not installed").WithHint("check backup_servers in the profile")
	}
	if err != nil {
		server.NotRead = session.AsError(err).Message
		server.Offline = noAnswerFromHost(versionErr) && noAnswerFromHost(mountsErr)
		return server, err
	}
	server.Partial = config.Lost
	server.Jobs = config.Value.Jobs
	for _, store := range config.Value.Datastores {
		mount := model.MountOf(server.Mounts, store.Directory())
		unplugged := store.Removable && (mount == nil || mount.Target != store.Directory())
		server.Datastores = append(server.Datastores, model.Datastore{PBSDatastore: store, Missing: unplugged})
	}
	return server, nil
}

func noAnswerFromHost(err error) bool {
	return err != nil && (session.AsError(err).Code == show.HostUnreachable || session.AsError(err).Code == show.Timeout)
}

// defaultDatastorePath matches the paths that the allowlist can name.
var defaultDatastorePath = regexp.MustCompile(`^/mnt/datastore/([A-Za-z][A-Za-z0-9._-]{0,99})$`)

// datastoreDirectory returns the datastore's directory under /mnt/datastore, or "" if it is
// elsewhere or reading it would trigger an automount.
func datastoreDirectory(store model.Datastore, mounts []parse.Mount) string {
	m := defaultDatastorePath.FindStringSubmatch(store.Directory())
	if m == nil || onAutomount(mounts, store.Directory()) {
		return ""
	}
	return m[1]
}

func onAutomount(mounts []parse.Mount, path string) bool {
	return slices.ContainsFunc(mounts, func(m parse.Mount) bool { return m.Type == "autofs" && model.Below(path, m.Target) })
}

func measureDatastore(s *session.Session, e *session.Entry, store *model.Datastore, server *model.BackupServer) {
	if !store.Readable() {
		return
	}
	directory := datastoreDirectory(*store, server.Mounts)
	var corrupt *int64
	concurrent.Together(
		func() { readDatastoreUsage(s, e, store, server) },
		func() {
			if directory == "" {
				corrupt = session.Tell(s, e, "pbs-gc-logs", parse.PBSGCLogs).Value[store.Name]
			} else {
				corrupt = session.Tell(s, e, "pbs-gc-status", parse.PBSCorruptChunks, directory).Value
			}
		},
	)
	store.CorruptChunks = corrupt
}

func readDatastoreUsage(s *session.Session, e *session.Entry, store *model.Datastore, server *model.BackupServer) {
	directory := datastoreDirectory(*store, server.Mounts)
	if directory == "" {
		locateDatastore(s, e, store, server)
		return
	}
	usage := session.Tell(s, e, "pbs-usage", parse.PBSUsage, directory)
	store.Usage = usage.Value
	store.NoUsage = usage.Why
	store.Missing = usage.Ok && usage.Value == nil
}

// findClients returns the storages that point to a backup server, or may do so.
func findClients(s *session.Session, inv *inventory.Inventory, server model.BackupServer) []model.DatastoreClient {
	if inv == nil {
		return nil
	}
	quiet := s.Isolated() // a node's problems are not the server's
	// A server that does not answer cannot list its other addresses, such as the one in storage.cfg.
	assumeSame := server.NotRead != "" && len(s.BackupServers) == 1 && usesOneBackupServer(inv)
	var clients []model.DatastoreClient
	for _, c := range inv.Clusters {
		if c.Cluster == nil {
			continue
		}
		for _, st := range c.Cluster.Storages {
			relation := server.Provides(st)
			if assumeSame && st.Type == "pbs" {
				relation = model.Same
			}
			if relation == model.Other {
				continue
			}
			jobs := backupjobs.Read(quiet, inv, c)
			client := jobs.ClientOf(st)
			client.Certain = relation == model.Same
			client.Active = slices.ContainsFunc(c.Nodes(), func(node string) bool {
				_, err := backupjobs.ReachStorage(quiet, c, st, node)
				return err == nil
			})
			clients = append(clients, client)
		}
	}
	return clients
}

// usesOneBackupServer reports whether all PBS storages name the same server.
func usesOneBackupServer(inv *inventory.Inventory) bool {
	servers := map[string]bool{}
	for _, c := range inv.Clusters {
		if c.Cluster == nil {
			continue
		}
		for _, st := range c.Cluster.Storages {
			if st.Type == "pbs" {
				servers[st.Server] = true
			}
		}
	}
	return len(servers) == 1
}

// locateCopies adds the profile's backup servers to a cluster's backups. What cannot be read
// only lowers the number of copies. A scan lists snapshots only if the cluster hosts its
// own backup server, because no finding depends on them otherwise.
func locateCopies(s *session.Session, v *model.Backups) {
	usesPBS := slices.ContainsFunc(v.Sources, func(src model.BackupSource) bool {
		return src.Content != nil && v.Storage(src.Storage).Type == "pbs"
	})
	if !usesPBS {
		return
	}
	v.Servers = concurrent.Each(s.BackupServers, func(e *session.Entry) model.BackupServer {
		server, err := readServerConfig(s, e)
		if err != nil && !s.Whole {
			s.Note(server.Name, session.Wrapf(err, "copies on the backup server were not counted"))
		}
		return server
	})
	if s.Whole && !s.Deep && !v.HostsOwnBackups() {
		return
	}
	concurrent.Parallel(v.Servers, func(i int, server model.BackupServer) {
		concurrent.Parallel(server.Datastores, func(k int, store model.Datastore) {
			if directory := datastoreDirectory(store, server.Mounts); directory != "" && store.Readable() {
				server.Datastores[k].Snapshots = readIntactSnapshots(s, s.BackupServers[i], directory, store, server)
			}
		})
	})
}
