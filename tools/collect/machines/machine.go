package machines

import (
	"strconv"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Machine is a host or one of its guests, as commands address it.
type Machine struct {
	Entry *session.Entry   // who is asked
	Guest *inventory.Place // nil for the host itself
}

// At returns a guest of a host, or with a nil guest the host itself.
func At(e *session.Entry, guest *inventory.Place) Machine { return Machine{Entry: e, Guest: guest} }

// Kind is the prefix of its commands: host, lxc or qemu.
func (p Machine) Kind() string {
	if p.Guest == nil {
		return "host"
	}
	return p.Guest.Type
}

// Vmid is the number of its guest; "" for a host.
func (p Machine) Vmid() string {
	if p.Guest == nil {
		return ""
	}
	return strconv.Itoa(p.Guest.VMID)
}

// MayAsk finds out who can be asked for a guest, or why nobody can.
func (p *Machine) MayAsk() error {
	g := p.Guest
	switch {
	case g == nil:
		return nil
	case model.Offline(g.In.State, g.Node):
		return Verdict{Status: model.PlaceNodeOffline, Text: "node " + g.Node + " is offline"} // which is told once
	case g.Status == model.Stopped:
		return Verdict{Status: model.PlaceGuestStopped, Text: "the guest is stopped"}
	case g.Status != model.Running && g.Status != model.Unknown:
		return Verdict{model.PlaceUnknown, show.Unsupported, "the guest is " + g.Status + " and cannot be inspected", ""}
	}
	entry, err := g.In.At(g.Node)
	if p.Entry != entry { // commands can share a place that has been reached, so they must not write to it
		p.Entry = entry
	}
	if err != nil {
		return NodeUnreachable{err}
	}
	if status, reason := g.Unreadable(); g.Type != "lxc" && status != "" {
		return Verdict{status, show.Unsupported, reason, ""}
	}
	if g.RunsWindows() {
		return ErrWindows
	}
	return nil
}

// Reach sets the entry through which a place is read, or returns why there is none.
func (p *Machine) Reach() error {
	err := p.MayAsk()
	if v, ok := err.(Verdict); ok && (v.Code == "" || v.Code == show.Unsupported) {
		return session.NotInspectable(p.Guest.Subject(), p.Guest.Who()+" cannot be inspected: "+v.Text)
	}
	return err
}

func (p Machine) FormOf(command string, ids []string) (form string, values []string) {
	if p.Guest != nil {
		ids = append([]string{p.Vmid()}, ids...)
	}
	return p.Kind() + "-" + command, ids
}
