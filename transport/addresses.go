package transport

import (
	"context"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"sync"
	"time"
)

// Peer returns the address at which a host is reached directly, or the zero address if that is
// unknown. A name counts only through a connection whose host key was verified.
func (p *Pool) Peer(ctx context.Context, h *Host) netip.Addr {
	if len(h.Target.ProxyJump) > 0 || h.Target.ProxyCommand != "" {
		return netip.Addr{}
	}
	if literal, err := netip.ParseAddr(h.Target.HostName); err == nil {
		return literal.Unmap()
	}
	n, err := p.node(h)
	if err != nil || take(ctx, n.turn, nil, "waiting for a connection") != nil {
		return netip.Addr{}
	}
	defer give(n.turn)
	if n.conn == nil || n.conn.master || !n.conn.usable() {
		return netip.Addr{}
	}
	peer, _ := n.conn.client.RemoteAddr().(*net.TCPAddr)
	return peer.AddrPort().Addr().Unmap()
}

// IsLocal reports whether an address is one of this computer's. For a pool that replays, none is.
func (p *Pool) IsLocal(address netip.Addr) bool {
	local, _ := p.localInterfaces() // none if they cannot be listed
	return local.has(address.Unmap())
}

// localInterfaces describes this computer's network interfaces.
type localInterfaces struct {
	addresses []netip.Addr
	// internal holds the networks of its containers and VMs, and the addresses of its loopback interface.
	internal []netip.Prefix
	macs     []string
}

func (l localInterfaces) has(address netip.Addr) bool { return slices.Contains(l.addresses, address) }

// An interfaceCache spares each probe of a scan from listing the interfaces again.
type interfaceCache struct {
	mu      sync.Mutex
	expires time.Time
	local   localInterfaces
	err     error
}

func (p *Pool) localInterfaces() (localInterfaces, error) {
	if p.opt.Answer != nil {
		return localInterfaces{}, nil
	}
	c := &p.interfaces
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().After(c.expires) {
		c.local, c.err = listLocalInterfaces()
		c.expires = time.Now().Add(time.Second)
	}
	return c.local, c.err
}

var containerBridge = regexp.MustCompile(`^(docker|podman|cni|flannel|virbr|lx[cd]br|incusbr|vboxnet|vmnet|br-[0-9a-f]{12}$|bridge1\d\d$|vEthernet \((WSL|nat|Default))`)

func listLocalInterfaces() (local localInterfaces, err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return local, err
	}
	for _, link := range interfaces {
		addresses, err := link.Addrs()
		if err != nil {
			return localInterfaces{}, err
		}
		if len(link.HardwareAddr) > 0 {
			local.macs = append(local.macs, link.HardwareAddr.String())
		}
		for _, a := range addresses {
			network, err := netip.ParsePrefix(a.String())
			if err != nil {
				continue // an anycast address on Windows
			}
			local.addresses = append(local.addresses, network.Addr())
			if containerBridge.MatchString(link.Name) {
				local.internal = append(local.internal, network)
			} else if link.Flags&net.FlagLoopback != 0 {
				local.internal = append(local.internal, netip.PrefixFrom(network.Addr(), network.Addr().BitLen()))
			}
		}
	}
	return local, nil
}

// HasLeft reports whether no connected interface of this computer is on the network of an address
// that it used to have. It is false if that is unknown.
func (p *Pool) HasLeft(former netip.Addr) bool {
	interfaces, err := net.Interfaces()
	if err != nil || p.opt.Answer != nil {
		return false
	}
	for _, link := range interfaces {
		addresses, err := link.Addrs()
		if err != nil {
			return false
		}
		for _, a := range addresses {
			if network, err := netip.ParsePrefix(a.String()); err == nil && link.Flags&net.FlagRunning != 0 && network.Contains(former) {
				return false
			}
		}
	}
	return true
}

// SourceFor returns the address from which this computer would connect to another, or zero. It sends nothing:
// connecting a UDP socket only chooses its route.
func (p *Pool) SourceFor(target netip.Addr) netip.Addr {
	const discardPort = 9
	if p.opt.Answer != nil || p.opt.Dial != nil {
		return netip.Addr{}
	}
	socket, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(target, discardPort)))
	if err != nil {
		return netip.Addr{}
	}
	defer socket.Close()
	local, _ := socket.LocalAddr().(*net.UDPAddr)
	return local.AddrPort().Addr().Unmap()
}
