package pvesettings

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Nodes reads the options of each node, including ACME, also if the node is offline.
func Nodes(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		files, ok := optionFiles.read(s, c.Server)
		if !ok {
			return nil
		}
		return show.Each(c.Nodes(), func(node string) settings.Section {
			return settings.Section{Kind: kindNode, ID: node, Values: files[nodeFile(node)].Top().WithNotes()}
		})
	})
	listing.KnownKeys = knownKeys(nodeFile("N"))
	return listing
}

func nodeFile(node string) string { return "/etc/pve/nodes/" + node + "/config" }

func onNode(node string, sections []settings.Section) []settings.Section {
	sections = slices.Clone(sections)
	for i := range sections {
		sections[i].Host = node
	}
	return sections
}

// Repositories reads the APT sources of each node.
func Repositories(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		return ofNodes(s, c, func(e *session.Entry, node string) []settings.Section {
			return onNode(node, session.Tell(s, e, "apt-sources", pveconfig.ParseRepositories).Value)
		})
	})
	listing.KnownKeys = pveconfig.RepositoryKeys
	return listing
}

// RejectedRepositories has a sentence for each node whose APT rejects the listed sources, or may do so.
func RejectedRepositories(repositories []settings.Section) string {
	var sentences []string
	for node, own := range show.Groups(repositories, func(r settings.Section) string { return show.Node(r.Cluster, r.Host) }) {
		if rejection := cmp.Or(pveconfig.Rejection(node, own), pveconfig.PossibleRejection(node, own)); rejection != "" {
			sentences = append(sentences, rejection+".")
		}
	}
	const most = 3
	if more := len(sentences) - most; more > 0 {
		sentences = append(sentences[:most], "Also check the sources of "+show.Many(more, "more node")+".")
	}
	return show.Join(" ", sentences...)
}

// EnabledRepositories returns the URLs of a node's enabled APT sources, or nil if they were not read.
func EnabledRepositories(s *session.Session, at inventory.Site) (urls []string) {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return nil
	}
	repositories := session.Told(s, e, "apt-sources", pveconfig.ParseRepositories, s.Tolerate).Value
	if rejection := pveconfig.Rejection(at.Node, repositories); rejection != "" {
		s.Miss(at.Node, session.Errorf(show.Config, "%s, so newer updates are unknown", rejection).WithHint("`pvelens settings repositories` shows the entry"))
	} else if doubt := pveconfig.PossibleRejection(at.Node, repositories); doubt != "" {
		s.Tolerate(at.Node, session.Errorf(show.Unsupported, "%s", doubt).WithCause(show.CauseNotInspectable))
	}
	for _, r := range repositories {
		for _, setting := range r.Settings {
			if setting.Key == "uris" && r.Get("enabled") == "yes" {
				urls = show.AppendOnce(urls, show.Clean(setting.Value))
			}
		}
	}
	return urls
}

// Certificates reads the certificates of each node, and which of them ACME renews.
func Certificates(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		return ofNodes(s, c, func(e *session.Entry, node string) []settings.Section {
			sections, err := session.Hear(s, e, "certificate-files", pveconfig.ParseCertificates)
			if err != nil {
				sections = show.Each(nodestatus.ReadCertificates(s, e).Value, pveconfig.DatedCertificate)
			}
			files, _ := optionFiles.read(s, c.Server)
			if acme := files[nodeFile(node)].Top().WithPrefix("acme"); !acme.IsEmpty() {
				sections = append(slices.Clip(sections), settings.Section{Kind: "ACME order", Values: acme})
			}
			return onNode(node, sections)
		})
	})
	listing.KnownKeys = append(knownKeys(nodeFile("N")), pveconfig.CertificateKeys...)
	listing.Notes = []string{
		"The web interface uses pveproxy-ssl.pem if there is one, and otherwise pve-ssl.pem. ACME accounts and plugins are in /etc/pve/priv, which is not read.",
	}
	return listing
}
