package guests

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// A usageSubject is a guest, a node, or a storage with an optional node or cluster. The zero
// value means the overview.
type usageSubject struct {
	guest   *inventory.Place
	site    inventory.Site
	storage string
}

// resolveUsageSubject accepts a name or any subject that findings print. A name that fits
// several kinds, as a NAS guest and its storage often do, needs its prefix.
func resolveUsageSubject(inv *inventory.Inventory, arg string) (usageSubject, error) {
	if arg == "" {
		return usageSubject{}, nil
	}
	var found []usageSubject
	var choices []show.Choice
	guest, guestErr := inv.Find(inventory.Text(arg))
	if guestErr == nil {
		found = append(found, usageSubject{guest: guest})
		choices = append(choices, guest.Choice())
	}
	site, nodeErr := inv.Node(arg)
	if nodeErr == nil {
		found = append(found, usageSubject{site: *site})
		choices = append(choices, inv.NodeChoice(*site))
	}
	storage, storageErr := resolveUsageStorage(inv, arg)
	if storageErr == nil {
		found = append(found, storage)
		choices = append(choices, show.Choice{Kind: userinput.KindStorage, Argument: "storage/" + storage.storage, Label: "storage " + show.ID(storage.storage)})
	}
	if len(found) == 1 {
		return found[0], nil
	}
	if len(found) > 1 {
		return usageSubject{}, inventory.Ambiguous(arg, choices...)
	}
	for _, err := range []error{storageErr, nodeErr, guestErr} {
		if session.AsError(err).Code != show.NotFound {
			return usageSubject{}, err
		}
	}
	names := slices.AppendSeq(inv.Nodes(), maps.Values(toolkit.NamesIn(inv)))
	for _, c := range inv.Clusters {
		if c.Cluster != nil {
			names = append(names, show.Each(c.Cluster.Storages, func(st parse.StorageConfig) string { return st.ID })...)
		}
	}
	slices.Sort(names)
	hint := cmp.Or(show.DidYouMean(path.Base(arg), names), "omit the name for an overview of storages and nodes")
	return usageSubject{}, session.Errorf(show.NotFound, "no guest, node or storage is named %s", show.Quote(arg)).WithHint("%s", hint)
}

// explainBackupServerUsage replaces the error for a subject that is a backup server.
func explainBackupServerUsage(s *session.Session, subject string, err error) error {
	onlyServers := len(s.Nodes) == 0 && len(s.BackupServers) > 0
	if !onlyServers && (lookup.BackupServerNamed(s, subject) == nil || session.AsError(err).Code != show.NotFound) {
		return err
	}
	return session.Errorf(session.AsError(err).Code, "the usage history of a backup server is not read").
		WithHint("for its current usage, use %s%s", toolkit.Suggestion(s, "backup-server-health"), show.If(!onlyServers, "; for a datastore's trend, give its Proxmox VE storage"))
}

// resolveUsageStorage refuses a storage that has no usage where it is asked for.
func resolveUsageStorage(inv *inventory.Inventory, arg string) (subject usageSubject, err error) {
	if subject.storage, subject.site, err = inv.Storage(arg); err != nil {
		return subject, err
	}
	usable := func(st parse.StorageConfig) bool {
		return st.ID == subject.storage && !st.Disabled && (subject.site.Node == "" || model.OnNode(st, subject.site.Node))
	}
	for _, c := range inv.Clusters {
		if cmp.Or(subject.site.Cluster, c) == c && c.Cluster != nil && slices.ContainsFunc(c.Cluster.Storages, usable) {
			return subject, nil
		}
	}
	return subject, session.Errorf(show.InvalidArgument, "storage %s is disabled or restricted to other nodes", show.ID(subject.storage))
}
