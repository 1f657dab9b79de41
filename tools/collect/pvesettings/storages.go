package pvesettings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/model"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

var storageFile = sectionFile{name: "storage.cfg", kind: kindStorage}

// StorageNeed is what [Storages] needs of the inventory.
const StorageNeed = inventory.NeedCluster | inventory.NeedConfigs

// Storages reads each storage's definition and what uses it. It lists the disks and backups only of
// the storage with the given ID, because that can wake a disk.
func Storages(listed string) Reader {
	return func(s *session.Session, inv *inventory.Inventory) settings.Listing {
		s.Whole = true // disks as well as backups
		listing := ofClusters(s, inv, func(c *inventory.Cluster) (sections []settings.Section) {
			files, ok := clusterFiles.read(s, c.Server)
			if !ok {
				return nil
			}
			references := referencesOf(s, c, files)
			storages := pveconfig.Storages(files[storageFile.path()])
			for _, storage := range storages {
				section := storageFile.section(storage)
				own := show.Only(references, func(r pveconfig.Reference) bool { return r.IsOn(storage) })
				isListed := strings.EqualFold(storage.ID, listed)
				addUsers(&section, pveconfig.Users(own), isListed)
				if isListed {
					addContent(s, c, &section, slices.Concat(own, referencesByPath(c, references, storages)))
				}
				sections = append(sections, section)
			}
			return sections
		})
		listing.KnownKeys = append(knownKeys(storageFile.path()), "used-by", "disk", "backups")
		isAnyListed := slices.ContainsFunc(listing.Sections, func(x settings.Section) bool { return strings.EqualFold(x.ID, listed) })
		listing.Notes = []string{
			"used-by covers the settings of guests, jobs and vzdump.conf, except withheld ones such as args.",
			show.Either(!isAnyListed, "Name a storage for its disks and backups, which can wake it.", "ISO images and templates are not listed here."),
		}
		return listing
	}
}

// referencesByPath returns the references that can reach a volume without naming its storage: paths
// that belong to no storage, and the names of volumes in withheld keys such as args.
func referencesByPath(c *inventory.Cluster, all []pveconfig.Reference, storages []pveconfig.Part) []pveconfig.Reference {
	found := show.Only(all, func(r pveconfig.Reference) bool {
		return strings.HasPrefix(r.Target, "/") && !slices.ContainsFunc(storages, r.IsOn)
	})
	for _, config := range c.Configs {
		user := show.Guest(config.Kind, config.VMID, config.Current.Name)
		for _, volume := range config.Volumes {
			found = append(found, pveconfig.Reference{User: user, Target: volume, Node: config.Node})
		}
	}
	return found
}

func addUsers(section *settings.Section, users []string, all bool) {
	const mostInOverview = 12
	if more := len(users) - mostInOverview; more > 1 && !all {
		users = append(users[:mostInOverview], fmt.Sprintf("%d more", more))
	}
	for _, user := range users {
		section.Add("used-by", user)
	}
}

// addContent lists the storage once if it is shared, and otherwise on each node.
func addContent(s *session.Session, c *inventory.Cluster, section *settings.Section, references []pveconfig.Reference) {
	if !c.Has(inventory.NeedCluster) {
		return
	}
	storage := model.Find(c.Cluster.Storages, func(st parse.StorageConfig) bool { return st.ID == section.ID })
	if storage == nil || storage.Disabled || !model.HoldsDisks(*storage) && !model.HoldsBackups(*storage) {
		return
	}
	show.Sort(references, func(a, b pveconfig.Reference) int { return cmp.Compare(a.Use, b.Use) })
	areAllUsersKnown := s.IsComplete()
	for _, source := range storages.ListContent(s, c, *storage, nil) {
		if !source.Whole() {
			s.Miss(source.Node, session.Errorf(cmp.Or(source.Problem.Code, show.Internal), "storage %s was not listed in full: %s",
				show.ID(storage.ID), cmp.Or(source.Reason, "some entries have no name")))
		}
		if source.Content == nil {
			continue
		}
		where := show.If(!source.Shared, " on "+source.Node)
		for _, volume := range source.Content.Volumes {
			users := volumeUsers(volume, show.If(!source.Shared, source.Node), references)
			use := show.If(areAllUsersKnown, "no guest of this cluster refers to it")
			if len(users) > 0 {
				use = show.Few(users)
			}
			section.Add("disk", show.Join(", ", show.ID(volume.Name)+where, show.Bytes(volume.Size), use))
		}
		if model.HoldsBackups(*storage) {
			section.Add("backups", describeArchives(source.Content.Archives, where))
		}
	}
}

// volumeUsers includes the linked clones of a base image, whose volumes begin with its name. It
// describes each user by its first reference.
func volumeUsers(volume parse.Volume, node string, references []pveconfig.Reference) (users []string) {
	seen := map[string]bool{}
	for _, r := range references {
		if strings.HasPrefix(r.Target, "/dev/mapper/") { // GROUP-VOLUME, with their own hyphens doubled
			r.Target = strings.NewReplacer("--", "-", "-", "/").Replace(r.Target)
		}
		segments := strings.FieldsFunc(r.Target, func(c rune) bool { return c == ':' || c == '/' })
		// In a withheld key, a volume's name is found without its extension.
		if stem, _, _ := strings.Cut(volume.Name, "."); !seen[r.User] && (slices.Contains(segments, volume.Name) || r.Target == stem) {
			seen[r.User] = true
			// A replica has the name of its guest's disk, but is on another node.
			users = append(users, r.Use.By(r.User)+show.If(node != "" && r.Node != node, ", which is on "+r.Node))
		}
	}
	return users
}

func describeArchives(archives []parse.Archive, where string) string {
	var vmids []int
	for _, archive := range archives {
		if archive.VMID != nil {
			vmids = append(vmids, *archive.VMID)
		}
	}
	slices.Sort(vmids)
	owners := strings.Trim(fmt.Sprint(slices.Compact(vmids)), "[]")
	return show.Many(len(archives), "archive") + where + show.If(owners != "", ", of VMID "+owners)
}
