package lookup

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// HostPrefix selects a backup server even if a guest or node has the same name.
const HostPrefix = "host/"

// BackupServerNamed returns the backup server that a name, a subject or a URL means, or nil.
func BackupServerNamed(s *session.Session, text string) *session.Entry {
	name := text
	if strings.HasPrefix(text, HostPrefix) {
		name = model.ThingOf(text).Name
	}
	host, _ := userinput.HostAndPort(name)
	if strings.ContainsAny(host, ".:") { // it may be the address behind an SSH alias
		for _, e := range s.BackupServers {
			_, _ = s.HostOf(s.Ctx, e) // a server that cannot be resolved still has its name
		}
	}
	for _, candidate := range []string{name, "ssh://" + name, host} {
		if i := slices.IndexFunc(s.BackupServers, func(e *session.Entry) bool { return e.IsNamed(candidate) }); i >= 0 {
			return s.BackupServers[i]
		}
	}
	return nil
}

func fewHosts(entries []*session.Entry) string {
	return show.Few(show.Each(entries, func(e *session.Entry) string { return model.HostName(e.Dest) }))
}

// A HostChoice is the nodes and backup servers that a node argument selects.
type HostChoice struct {
	Inv *inventory.Inventory
	// Node narrows Inv, unless it is empty.
	Node    string
	Servers []*session.Entry
}

// ChooseHosts selects every host for an empty name. A backup server can be named while no node answers.
func ChooseHosts(s *session.Session, need inventory.Need, name string) (HostChoice, error) {
	isNode := slices.ContainsFunc(s.Nodes, func(e *session.Entry) bool { return e.IsNamed(name) })
	if e := BackupServerNamed(s, name); e != nil && !isNode {
		_, _ = collect.ReadInventoryIfAny(s.Isolated(), 0) // only accepted findings need it
		return HostChoice{Inv: &inventory.Inventory{}, Servers: []*session.Entry{e}}, nil
	}
	inv, err := collect.ReadInventoryIfAny(s, need)
	choice := HostChoice{Inv: inv, Node: name}
	if err == nil && (name == "" || len(s.Nodes) == 0) {
		choice.Servers, err = ChooseBackupServers(s, name)
	} else if err == nil && len(s.BackupServers) > 0 && !NamesOnlyAGuest(inv, name) {
		if _, err = inv.Node(name); err != nil && session.AsError(err).Code == show.NotFound {
			err = session.Errorf(show.NotFound, "no node or backup server named %s", show.ID(name)).
				WithHint("%s; backup servers: %s", session.AsError(err).Hint, fewHosts(s.BackupServers))
		}
	}
	return choice, err
}

// FromBackupServers reads the chosen servers. Beside nodes, it leaves out those that are nodes
// themselves, and a server that may be asleep leaves the result complete.
func FromBackupServers[T any](s *session.Session, hosts HostChoice, read func(*session.Session, *session.Entry) T) []T {
	besideNodes := len(hosts.Inv.Clusters) > 0
	if besideNodes {
		s = s.ForCheck()
	}
	return slices.Concat(concurrent.Each(hosts.Servers, func(e *session.Entry) []T {
		if !besideNodes {
			return []T{read(s, e)}
		}
		_, err := session.Hear(s, e, "pbs-version", parse.PBSVersion)
		switch {
		case slices.ContainsFunc(s.Nodes, e.SameHost):
		case err == nil:
			return []T{read(s, e)}
		case session.AsError(err).Code == show.HostUnreachable || session.AsError(err).Code == show.Timeout:
			s.Note(e.Name(), session.NotInspectable(model.HostSubject(e.Dest), "the backup server is offline"))
		default:
			s.Miss(e.Name(), err)
		}
		return nil
	})...)
}

// ChooseBackupServers returns the backup server of a name, or all for an empty one.
func ChooseBackupServers(s *session.Session, name string) ([]*session.Entry, error) {
	chosen := show.Only(s.BackupServers, func(e *session.Entry) bool { return name == "" || e == BackupServerNamed(s, name) })
	if name != "" && len(chosen) == 0 {
		hint := "add it to backup_servers in the profile"
		if known := s.Profile.BackupServers; len(known) > 0 {
			hint = cmp.Or(show.DidYouMean(name, known), "the profile's backup servers: "+show.Few(known))
		}
		return nil, session.Errorf(show.NotFound, "no backup server named %s", show.ID(name)).WithHint("%s", hint)
	}
	return chosen, nil
}
