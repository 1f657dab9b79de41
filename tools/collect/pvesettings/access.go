package pvesettings

import (
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model/access"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Access reads who can log in. A subject is an account, group, role or pool, or else a guest, node or
// ACL path, for which the result lists who has privileges there.
func Access(s *session.Session, subject inventory.Text) (settings.Listing, error) {
	inv, err := Inventory(s, 0)
	if err != nil {
		return settings.Listing{}, err
	}
	guest, _ := inv.Find(subject)
	node, _ := inv.Node(string(subject))
	path, isPath := access.CleanPath(string(subject))
	isPath = isPath && strings.HasPrefix(string(subject), "/")
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		switch config := accessOf(s, c); {
		case config == nil:
			return nil
		case subject == "":
			return config.Overview(s.Judged)
		case isPath:
			return config.On(path, s.Judged)
		case guest != nil && guest.In == c:
			return append(config.About(string(subject), s.Judged), config.On(access.GuestPath(guest.VMID), s.Judged)...)
		case node != nil && node.Cluster == c:
			return append(config.About(string(subject), s.Judged), config.On("/nodes/"+node.Node, s.Judged)...)
		default:
			return config.About(string(subject), s.Judged)
		}
	})
	if len(listing.Sections) == 0 && s.IsComplete() {
		return listing, locate.UnknownName("user, token, group, role, pool, node or guest", string(subject), accessNames(s, inv))
	}
	listing.KnownKeys = access.Keys
	listing.Notes = []string{"Second factors are unknown, because /etc/pve/priv is not read. Logins by SSH are not covered."}
	if subject == "" {
		listing.Notes = append(listing.Notes, "Name a user or token for its privileges, or a guest or a path such as /storage/local for who has any there.")
	}
	return listing, nil
}

// accessOf returns nil if user.cfg could not be read. The built-in roles depend on the node's version.
func accessOf(s *session.Session, c *inventory.Cluster) *access.Config {
	version := session.Tell(s, c.Server, "node-packages", parse.ParsePackages).Value.PVE
	if !access.KnowsVersion(version) {
		s.Miss(c.Server.Name(), session.Errorf(show.Unsupported, "the built-in roles of this version are unknown, so those of Proxmox VE %s are assumed", access.LatestVersion))
	}
	parser := func(out []byte) (*access.Config, []parse.Note, error) { return access.Parse(out, version) }
	return session.Tell(s, c.Server, "users", parser).Value
}

func accessNames(s *session.Session, inv *inventory.Inventory) (names []string) {
	for _, c := range inv.Clusters {
		if config := accessOf(s, c); config != nil {
			names = append(names, show.Each(config.Names(), show.Clean)...)
		}
	}
	return names
}
