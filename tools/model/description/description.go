// Package description describes one guest, stack, container, node, storage or site of the overview's
// model, for a terminal or a page. It is pure.
package description

import (
	"pvelens/tools/model"
	"pvelens/tools/model/topology"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A Model is that of the overview, with the details of each of its items.
type Model struct {
	topology.Model
	Details map[topology.ID]*Details
}

// Container is a [topology.Service] that a container runtime manages.
const Container topology.Kind = "container"

// Details are the facts of one item. A field that does not apply, or was not read, is absent.
type Details struct {
	Kind topology.Kind `json:"kind"`
	Name string        `json:"name"`
	// State is in the words of the command that lists this kind of thing.
	State     string          `json:"state"`
	Condition model.Condition `json:"-"`
	// URL is where people open a service or container.
	URL string `json:"web_url,omitempty"`
	model.GuestUse
	model.GuestSetup
	HAState   string   `json:"ha_state,omitempty"`
	Lock      string   `json:"lock,omitempty"`
	Tags      []string `json:"tags,omitempty"`
	Snapshots int      `json:"snapshots,omitempty"`
	Version   string   `json:"pve_version,omitempty"`
	NICs      []NIC    `json:"nics,omitempty"`
	// AddressNote says what has become of an address that it no longer has.
	AddressNote string `json:"address_note,omitempty"`
	// Volumes are a guest's disks, or a container's mounts.
	Volumes       []string `json:"volumes,omitempty"`
	Ports         []string `json:"ports,omitempty"`
	Image         string   `json:"image,omitempty"`
	Health        string   `json:"health,omitempty"`
	ExitCode      *int     `json:"exit_code,omitempty"`
	Restarts      *int     `json:"restarts,omitempty"`
	RestartPolicy string   `json:"restart_policy,omitempty"`
	// VersionOfImage is set for a container.
	VersionOfImage model.ImageVersion `json:"-"`
	// Applications are those of a guest or service that are outside containers and have a version, as "gitea 1.25.1".
	Applications []string `json:"applications,omitempty"`
	// Finished is set for a job of a stack that ended well, and Maintenance for a node in HA's maintenance mode.
	Finished    bool `json:"job_finished,omitempty"`
	Maintenance bool `json:"in_maintenance,omitempty"`

	Stack   *Stack         `json:"stack,omitempty"`
	Storage *model.Storage `json:"storage,omitempty"`
	Probe   *uptime.Row    `json:"probe,omitempty"`

	// Needs are the problems of the item and its contents, except for a node's guests.
	Needs []Problem `json:"needs,omitempty"`
	// OwnNeeds leaves out those of its contents.
	OwnNeeds []Problem `json:"-"`
}

// A Problem is an item of status.
type Problem struct {
	Code    string   `json:"code"`
	Subject string   `json:"subject"`
	Summary string   `json:"summary"`
	Effects []string `json:"effects,omitempty"`
}

// A Part is an item with the sites that it serves.
type Part struct {
	Details
	Sites []string `json:"sites,omitempty"`
}

// A Description is an item with its contents and its surroundings.
type Description struct {
	Subject topology.ID `json:"subject"`
	Label   string      `json:"label"`
	VMID    int         `json:"vmid,omitempty"`
	// Parent is the label of what it is in, or for a site of what serves it.
	Parent string `json:"parent,omitempty"`
	Part
	Networks []string `json:"networks,omitempty"`
	// ImageVersion is the version behind a tag such as latest.
	ImageVersion string `json:"image_version,omitempty"`
	// Backup is that of the guest, also for what runs in one.
	Backup   string `json:"guest_backup,omitempty"`
	Contents []Part `json:"contents,omitempty"`
	// Needed and NeededBy hold labels, by the role of the server.
	Needed   map[topology.Role][]string `json:"depends_on,omitempty"`
	NeededBy map[topology.Role][]string `json:"needed_by,omitempty"`
	// Related are the problems of what it is in, or keeps its disks on.
	Related      []string `json:"related,omitempty"`
	NotInspected string   `json:"not_inspected,omitempty"`
}

// Of describes an item of the model.
func Of(m Model, id topology.ID) Description { return m.Index().Of(id) }

// An Index describes many items of one model, without searching it for each.
type Index struct {
	model Model
	graph topology.Graph
	// byServer also has a dependency under the stack and the machine of its server.
	byClient, byServer map[topology.ID][]*topology.Dependency
}

// Index indexes the model.
func (m Model) Index() Index {
	x := Index{m, m.Graph(), map[topology.ID][]*topology.Dependency{}, map[topology.ID][]*topology.Dependency{}}
	for i := range m.Dependencies {
		link := &m.Dependencies[i]
		x.byClient[link.Client] = append(x.byClient[link.Client], link)
		for server := x.graph.Item(link.Server); server != nil; server = x.graph.Item(server.Parent) {
			x.byServer[server.ID] = append(x.byServer[server.ID], link)
			if !isInMachine(server) {
				break
			}
		}
	}
	return x
}

// Of describes an item.
func (x Index) Of(id topology.ID) Description {
	m, graph := x.model, x.graph
	item := graph.Item(id)
	d := Description{
		Subject: id, Label: item.Label, VMID: item.VMID, Part: m.part(graph, id),
		Networks: item.Networks, Backup: item.Backup, NotInspected: item.NotInspected,
		Needed: map[topology.Role][]string{}, NeededBy: map[topology.Role][]string{},
	}
	if parent := graph.Item(item.Parent); parent != nil {
		d.Parent = parent.Label
	}
	for _, child := range graph.Children(id) {
		if child.Kind == topology.Network {
			d.Networks = append(d.Networks, show.Join(", ", show.Join(" ", child.Name, child.Address), prefixed("gateway ", child.Gateway)))
		} else if child.Kind != topology.Site {
			d.Contents = append(d.Contents, m.part(graph, child.ID))
		}
	}
	for outer := item; isInMachine(outer); {
		outer = graph.Item(outer.Parent)
		d.relate(outer, m)
		d.Backup, d.NotInspected = outer.Backup, outer.NotInspected
		if around := m.Details[outer.ID]; len(d.Addresses) == 0 && d.AddressNote == "" && (outer.Kind != topology.Stack || d.Kind != Container) {
			d.Addresses, d.AddressAgeS, d.AddressNote = around.Addresses, around.AddressAgeS, around.AddressNote
		}
	}
	for _, link := range x.byClient[id] {
		server := graph.Item(link.Server)
		d.Needed[link.Role] = show.AppendOnce(d.Needed[link.Role], server.Label)
		if link.Role == topology.Disks {
			d.relate(server, m)
		}
	}
	for _, link := range x.byServer[id] {
		d.NeededBy[link.Role] = show.AppendOnce(d.NeededBy[link.Role], graph.Item(link.Client).Label)
	}
	return d
}

func isInMachine(item *topology.Item) bool {
	return item.Kind == topology.Stack || item.Kind == topology.Service || item.Kind == topology.Site
}

func (d *Description) relate(other *topology.Item, m Model) {
	for _, problem := range m.Details[other.ID].OwnNeeds {
		d.Related = append(d.Related, other.Label+": "+problem.Summary)
	}
}

func (m Model) part(graph topology.Graph, id topology.ID) Part {
	p := Part{Details: *m.Details[id]}
	for _, item := range show.Each(graph.Subtree(id)[1:], graph.Item) {
		if item.Kind == topology.Site {
			p.Sites = append(p.Sites, item.Link)
		}
	}
	return p
}
