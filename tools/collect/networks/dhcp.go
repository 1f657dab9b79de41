package networks

import (
	"cmp"
	"slices"
	"strconv"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse/dhcp"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadDHCPFiles lists and filters the files below the root of a DHCP server's process. p is nil for a
// Docker host. Only a VM costs a Perl start.
func ReadDHCPFiles(s *session.Session, e *session.Entry, p *inventory.Place, server procfs.PID, format dhcp.Format) ([]byte, error) {
	pid := strconv.Itoa(int(server))
	return session.Once(s, session.Question{Entry: e, Form: "DHCP files " + machines.At(e, p).Vmid(), Values: pid}, func() ([]byte, error) {
		switch {
		case p == nil:
			if _, err := guestos.ReadRuntimes(s, machines.At(e, nil)); err != nil { // shows its automounts
				return nil, err
			}
			return machines.Filtered(s.Exec(s.Ctx, e, "host-dhcp-config", pid))
		case p.Type == "lxc":
			return readContainerDHCPFiles(s, machines.At(e, p), pid, format)
		case vm.UsesBusyBox(e, p):
			return nil, machines.NeedsGNU("", "reading the configuration", "find")
		}
		return machines.Filtered(guestos.RunInGuest(s, e, p, "dhcp", "config", pid))
	})
}

// readContainerDHCPFiles lists the files last, so that a server that ends meanwhile counts as unread.
func readContainerDHCPFiles(s *session.Session, p machines.Machine, pid string, format dhcp.Format) ([]byte, error) {
	if err := lxc.LookInto(s, p); err != nil {
		return nil, err
	}
	filter := show.Either(format == dhcp.Dnsmasq, "lxc-dhcp-records", "lxc-dhcp-"+string(format))
	tokens, filterErr := machines.Filtered(s.Exec(s.Ctx, p.Entry, filter, pid, p.Vmid()))
	listing, listErr := machines.Filtered(s.Exec(s.Ctx, p.Entry, "lxc-dhcp-files", pid, p.Vmid()))
	return slices.Concat(listing, tokens), cmp.Or(filterErr, listErr)
}
