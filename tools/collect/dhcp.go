package collect

import (
	"cmp"
	"slices"
	"strconv"

	"pvelens/tools/parse/dhcp"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// ReadDHCPFiles lists and filters the files below the root of a DHCP server's process. p is nil for a
// Docker host. Only a VM costs a Perl start.
func ReadDHCPFiles(s *Session, e *Entry, p *Place, server procfs.PID, format dhcp.Format) ([]byte, error) {
	pid := strconv.Itoa(int(server))
	return Once(s, question{e: e, form: "DHCP files " + MachineAt(e, p).Vmid(), values: pid}, func() ([]byte, error) {
		switch {
		case p == nil:
			if _, err := ReadRuntimes(s, MachineAt(e, nil)); err != nil { // shows its automounts
				return nil, err
			}
			return filtered(s.Exec(s.Ctx, e, "host-dhcp-config", pid))
		case p.Type == "lxc":
			return readContainerDHCPFiles(s, MachineAt(e, p), pid, format)
		case usesBusyBox(e, p):
			return nil, needsGNU("", "reading the configuration", "find")
		}
		return filtered(runInGuest(s, e, p, "dhcp", "config", pid))
	})
}

// readContainerDHCPFiles lists the files last, so that a server that ends meanwhile counts as unread.
func readContainerDHCPFiles(s *Session, p Machine, pid string, format dhcp.Format) ([]byte, error) {
	if err := lookInto(s, p); err != nil {
		return nil, err
	}
	filter := show.Either(format == dhcp.Dnsmasq, "lxc-dhcp-records", "lxc-dhcp-"+string(format))
	tokens, filterErr := filtered(s.Exec(s.Ctx, p.Entry, filter, pid, p.Vmid()))
	listing, listErr := filtered(s.Exec(s.Ctx, p.Entry, "lxc-dhcp-files", pid, p.Vmid()))
	return slices.Concat(listing, tokens), cmp.Or(filterErr, listErr)
}
