// Package pvesettings reads the topics of get_settings that Proxmox VE's own files answer. It starts
// Perl only to list a storage that was asked for by name, or certificates whose files it cannot read.
package pvesettings

import (
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Reader reads a whole topic, and reports to the session what it could not read.
type Reader func(*session.Session, *inventory.Inventory) settings.Listing

// A source is a command with the parser of its format.
type source struct {
	command string
	parser  func([]byte) (pveconfig.Files, []parse.Note, error)
}

var (
	guestFiles   = source{"guest-settings", pveconfig.ParseGuests}
	optionFiles  = source{"option-settings", pveconfig.ParseOptions}
	clusterFiles = source{"cluster-settings", pveconfig.ParseSections}
	serviceFiles = source{"service-settings", pveconfig.ParseSections}
)

func (from source) read(s *session.Session, e *session.Entry) (pveconfig.Files, bool) {
	files := session.Tell(s, e, from.command, from.parser)
	return files.Value, files.Ok
}

// A sectionFile is a file in /etc/pve, each of whose sections is one thing.
type sectionFile struct {
	name string
	kind settings.Kind
	// kinds has the types of section that are something else.
	kinds map[string]settings.Kind
	// builtIn has the sections that Proxmox VE assumes unless the file defines them.
	builtIn []pveconfig.Part
}

func (f sectionFile) path() string { return "/etc/pve/" + f.name }

func (f sectionFile) parts(files pveconfig.Files) []pveconfig.Part {
	defined := files[f.path()].Headed()
	assumed := show.Only(f.builtIn, func(p pveconfig.Part) bool {
		return !slices.ContainsFunc(defined, func(other pveconfig.Part) bool { return other.ID == p.ID })
	})
	return append(assumed, defined...)
}

func (f sectionFile) section(p pveconfig.Part) settings.Section {
	if kind, differs := f.kinds[p.Type]; differs {
		return p.Section(kind)
	}
	return p.Section(f.kind)
}

func builtIn(sectionType, id string, keysAndValues ...string) pveconfig.Part {
	part := pveconfig.Part{Type: sectionType, ID: id}
	for pair := range slices.Chunk(keysAndValues, 2) {
		part.Add(pair[0], pair[1])
	}
	return part
}

// sections returns those of some files of a cluster.
func (from source) sections(s *session.Session, c *inventory.Cluster, files ...sectionFile) (sections []settings.Section) {
	read, ok := from.read(s, c.Server)
	if !ok {
		return nil
	}
	for _, file := range files {
		sections = append(sections, show.Each(file.parts(read), file.section)...)
	}
	return sections
}

// topic makes a Reader for files that need nothing else.
func (from source) topic(note string, files ...sectionFile) Reader {
	return func(s *session.Session, inv *inventory.Inventory) settings.Listing {
		listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section { return from.sections(s, c, files...) })
		listing.KnownKeys = knownKeys(show.Each(files, sectionFile.path)...)
		if note != "" && len(listing.Sections) > 0 {
			listing.Notes = []string{note}
		}
		return listing
	}
}

// ofClusters reads all clusters at once, and labels their sections.
func ofClusters(s *session.Session, inv *inventory.Inventory, read func(*inventory.Cluster) []settings.Section) settings.Listing {
	byCluster := concurrent.Each(inv.Clusters, func(c *inventory.Cluster) []settings.Section {
		inventory.MissOldFiles(s, c)
		sections := read(c)
		for i := range sections {
			sections[i].Cluster = inv.Label(c)
		}
		return sections
	})
	return settings.Listing{Sections: slices.Concat(byCluster...)}
}

// ofNodes reads what each node of a cluster has for itself.
func ofNodes[T any](s *session.Session, c *inventory.Cluster, read func(e *session.Entry, node string) []T) []T {
	inventory.MissOfflineNodes(s, c, "")
	return slices.Concat(concurrent.Each(c.Nodes(), func(node string) []T {
		if e, _ := inventory.EntryOf(s, c, node); e != nil {
			return read(e, node)
		}
		return nil
	})...)
}

// knownKeys returns the keys that some files can have, without their numbers.
func knownKeys(paths ...string) []string {
	keys := []string{"type"}
	for _, path := range paths {
		keys = append(keys, show.Each(allowlist.SettingKeys(path), strings.NewReplacer("[n]", "").Replace)...)
	}
	return keys
}
