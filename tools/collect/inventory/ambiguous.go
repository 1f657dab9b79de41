package inventory

import (
	"strconv"

	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// Ambiguous is the error for a name that has several matches.
func Ambiguous(name string, matches ...show.Choice) *session.Error {
	labels := show.Each(matches, func(c show.Choice) string { return c.Label })
	arguments := show.Each(matches, func(c show.Choice) string { return c.Argument })
	e := session.Errorf(show.Ambiguous, "%s has %d matches: %s", name, len(matches), show.Few(labels))
	e.Choices = &show.Choices{Name: name, Items: matches}
	return e.WithHint("use one of them: %s", show.Few(arguments))
}

// Choice offers the guest as a match of a name.
func (p *Place) Choice() show.Choice {
	return show.Choice{
		Kind:     userinput.KindGuest,
		Argument: show.Join("/", p.Cluster, strconv.Itoa(p.VMID)),
		Label:    model.Where{Guest: p.VMID, GuestName: p.Name, GuestType: p.Type, Cluster: p.Cluster}.Text(),
	}
}

// NodeChoice offers a node as a match of a name.
func (inv *Inventory) NodeChoice(at Site) show.Choice {
	cluster := inv.Label(at.Cluster)
	return show.Choice{
		Kind:     userinput.KindNode,
		Argument: model.Subject(cluster, "node", at.Node),
		Label:    "node " + show.ID(at.Node) + show.If(cluster != "", " in "+show.ID(cluster)),
	}
}
