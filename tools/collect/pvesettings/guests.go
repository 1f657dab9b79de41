package pvesettings

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Guests reads the configuration of every guest, also on nodes that are offline.
func Guests(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) (sections []settings.Section) {
		eachGuest(s, c, func(g parse.GuestRef, file pveconfig.File) {
			section := file.Guest(g)
			if config := c.Config(g.VMID); config != nil {
				pveconfig.AddEmptyLines(&section, config.Current)
			}
			sections = append(sections, section)
		})
		return sections
	})
	listing.KnownKeys = append(knownKeys("nodes/N/lxc/N.conf", "nodes/N/qemu-server/N.conf"), "snapshots")
	listing.Synonyms = pveconfig.GuestSynonyms
	listing.KeyNotes = map[string]string{
		"nameserver": "A CT without nameserver gets the DNS servers of its node when it starts. In a VM, only cloud-init applies it. The topic dns has the servers in use.",
	}
	return listing
}

// eachGuest reports a guest whose file is missing, because grep skips an unreadable file in silence.
func eachGuest(s *session.Session, c *inventory.Cluster, use func(parse.GuestRef, pveconfig.File)) {
	files, ok := guestFiles.read(s, c.Server)
	if !ok {
		return
	}
	var unread []string
	for _, g := range c.State.Guests {
		if file := files[pveconfig.GuestPath(g)]; file != nil {
			use(g, file)
		} else {
			unread = append(unread, show.Guest(g.Type, g.VMID, ""))
		}
	}
	if len(unread) > 0 {
		s.Miss(c.Server.Name(), unreadSettings(show.Few(unread)))
	}
}

// Guest reads the typed configuration of one guest, and all its settings, which may be nil. A gate
// that is too old for those leaves the result complete.
func Guest(s *session.Session, p *inventory.Place) (config *parse.GuestConfig, whole *settings.Section, err error) {
	concurrent.Together(func() { config, err = inventory.ReadConfig(s, p) }, func() { whole = guestSection(s, p) })
	if err == nil && whole != nil {
		pveconfig.AddEmptyLines(whole, config.Current)
	}
	return config, whole, err
}

func guestSection(s *session.Session, p *inventory.Place) *settings.Section {
	files := session.Told(s, p.In.Server, guestFiles.command, guestFiles.parser, s.Tolerate)
	g := parse.GuestRef{VMID: p.VMID, Node: p.Node, Type: p.Type}
	if file := files.Value[pveconfig.GuestPath(g)]; file != nil {
		return new(file.Guest(g))
	}
	if files.Ok {
		s.Miss(p.Node, unreadSettings(p.Who()))
	}
	return nil
}

func unreadSettings(guests string) error {
	return session.Errorf(show.Internal, "could not read the settings of %s", guests)
}
