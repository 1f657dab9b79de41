package find

import (
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/userinput"
)

// searchHostName reads the text as a host name, optionally with a port or inside a URL. It is a
// last resort, because postgres:16 is more likely an image.
func (f *finder) searchHostName(containers []model.Container) {
	name, port := userinput.HostAndPort(string(f.query.text))
	short := userinput.FirstLabel(name)
	if name == string(f.query.text) && !userinput.HasUsualDomain(name) { // with a scheme or a port, it is a host's
		short = name
	}
	if f.inv != nil && f.addMachineNamed(name, short) {
		f.query.port = port
		f.query.named = true
		f.searchDocker(containers)
		return
	}
	for _, c := range containers {
		if strings.EqualFold(c.Name, short) {
			f.add(containerMatch(c, "name only"))
		}
	}
}

// addMachineNamed resolves a node or guest as other commands do, and reports whether there is one.
func (f *finder) addMachineNamed(name, short string) bool {
	isFile := strings.Contains(name, ".") && userinput.FirstLabel(name) == name
	if node, err := f.inv.Node(name); err == nil && !isFile {
		f.owners[f.nodeSubject(node.Cluster, node.Node)] = true
		f.addNode(node.Cluster, node.Node, "")
	} else if guest := f.guestNamed(name, short); guest != nil {
		f.owners[guest.Subject()] = true
		f.addGuest(guest, "")
	} else {
		return false
	}
	return true
}

// guestNamed also accepts short, which is the name without its domain.
func (f *finder) guestNamed(name, short string) *inventory.Place {
	if guest, err := f.inv.Find(inventory.Text(name)); err == nil {
		return guest
	}
	if guest, err := f.inv.Find(inventory.Text(short)); err == nil && strings.EqualFold(guest.Name, short) {
		return guest
	}
	return nil
}
