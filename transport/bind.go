package transport

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
)

// dialFromInterface connects from an address of the target's BindInterface. As with ssh, that only
// chooses the source address.
func (n *node) dialFromInterface(ctx context.Context, network string) (net.Conn, error) {
	var failure error
	for _, source := range sourcesOn(n.target.BindInterface) {
		d := net.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(source, 0))}
		conn, err := d.DialContext(ctx, network, n.address())
		if err == nil {
			return conn, nil
		}
		if otherFamily := (*net.AddrError)(nil); !errors.As(err, &otherFamily) {
			failure = cmp.Or(failure, err)
		}
	}
	return nil, cmp.Or[error](failure, &Error{
		Code: Unreachable, Message: "BindInterface " + said(n.target.BindInterface) + " is down, or has no address from which to reach " + n.address(),
		Hint: "bring the interface up, or correct BindInterface in ssh_config; `" + addressCommand() + "` lists the local addresses",
	})
}

// sourcesOn returns an interface's best address of each family, and none if it is down.
func sourcesOn(name string) (sources []netip.Addr) {
	link, err := net.InterfaceByName(name)
	if err != nil || link.Flags&net.FlagUp == 0 {
		return nil
	}
	addresses, _ := link.Addrs() // which are then none
	var global, local []netip.Addr
	for _, a := range addresses {
		switch network, err := netip.ParsePrefix(a.String()); {
		case err != nil:
		case network.Addr().IsGlobalUnicast():
			global = append(global, network.Addr())
		default:
			local = append(local, network.Addr().WithZone(name))
		}
	}
	all := slices.Concat(global, local)
	for _, isOfFamily := range []func(netip.Addr) bool{netip.Addr.Is4, netip.Addr.Is6} {
		if i := slices.IndexFunc(all, isOfFamily); i >= 0 {
			sources = append(sources, all[i])
		}
	}
	return sources
}
