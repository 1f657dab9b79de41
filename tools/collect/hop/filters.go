package hop

import (
	"fmt"
	"net/netip"
	"slices"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/netfilter"
	"pvelens/tools/show"
)

func (in *inspection) outbound() *Obstacle {
	if in.verdict.Out.Reach != services.Blocked {
		return nil
	}
	return &Obstacle{
		Kind: Filtering, Evidence: in.verdict.Out.Reason,
		Clause: fmt.Sprintf("the Proxmox firewall of %s blocks its connections to port %d of %s", in.client.Who, in.Port.Number, in.server.Who),
		Next:   "If it should connect, add an outbound rule to the firewall of " + in.client.Who + ".",
	}
}

func (in *inspection) inbound() *Obstacle {
	isAnyone := in.client.Subject == "" && !in.client.address.IsValid() // also from the Internet
	verdict := in.verdict.In
	mayNotBeLoaded := verdict.Reach == services.ReachUnknown && in.State != Works
	if mayNotBeLoaded {
		verdict = survey.WouldAdmit(in.s, in.inv, in.Server, in.server.address, in.Port, in.client.address)
	}
	if verdict.Reach != services.Blocked || isAnyone {
		return nil
	}
	o := &Obstacle{
		Kind: Filtering, AtServer: true, Evidence: verdict.Reason, Doubtful: mayNotBeLoaded, ConfirmedByTimeout: mayNotBeLoaded,
		Clause: fmt.Sprintf("the Proxmox firewall of %s does not admit %s to port %d", in.server.Who, in.client, in.Port.Number),
		Next:   "If it should connect, accept it in the firewall of " + in.server.Who + ".",
	}
	if v := survey.ReachAt(in.s, in.inv, in.Server, in.Port, in.server.address); v.Reach == services.Restricted {
		o.Evidence += "; " + v.Reason
	}
	return in.withFormerAddress(o, "the Proxmox firewall of ", func(source netip.Addr) bool {
		return survey.Admits(in.s, in.inv, in.Server, in.server.address, in.Port, source).Reach == services.LAN
	})
}

// withFormerAddress rewords an obstacle that the client would pass at an address that it has given up.
func (in *inspection) withFormerAddress(o *Obstacle, firewall string, admits func(netip.Addr) bool) *Obstacle {
	for _, f := range in.client.former {
		if in.client.address.Is4() && admits(f.Address) {
			o.Clause = fmt.Sprintf("%s%s admits %s to port %d only from its old address", firewall, in.server.Who, in.client.Who, in.Port.Number)
			o.Change = Moved(in.Client, f.Address)
			o.Next = fmt.Sprintf("Allow %s in the rule, alias or IP set that admits %s.", in.client.address, f.Address)
			break
		}
	}
	return o
}

func (in *inspection) rulesOf(e end) (rules netfilter.Rules, ok bool) {
	if e.guest == nil || !in.server.address.Is4() {
		return rules, false
	}
	rules, err := guestos.ReadFilterRules(in.s, e.node, e.guest, e.InitPID, slices.Contains(e.Runtimes, services.Docker))
	return rules, err == nil
}

func (in *inspection) packet() netfilter.Packet {
	return netfilter.Packet{Protocol: in.Port.Protocol, Source: in.client.address, Destination: netip.AddrPortFrom(in.server.address, in.Port.Number)}
}

// receives tests a packet against the rules inside the server.
func (in *inspection) receives(rules netfilter.Rules, p netfilter.Packet) netfilter.Verdict {
	if container, isPublished := in.server.PublishedFrom(in.Port); isPublished {
		return rules.ReceivesPublished(p, container, in.server.interfaceTo)
	}
	return rules.Receives(p, in.server.interfaceTo)
}

func (in *inspection) serverRules() *Obstacle {
	if in.State == Works || in.State == Untested && !in.server.publishes(in.Port) {
		return nil
	}
	rules, ok := in.rulesOf(in.server)
	if !ok {
		return nil
	}
	from := func(source netip.Addr) netfilter.Verdict {
		p := in.packet()
		p.Source, p.In = source, in.server.interfaceTo(in.server.address)
		return in.receives(rules, p)
	}
	admits := func(source netip.Addr) bool { v := from(source); return v.Blocker == "" && !v.Undecided }
	v := from(in.client.address)
	if v.Suspect != "" {
		return in.mayNotForward(v.Suspect)
	}
	if v.Blocker == "" {
		in.verdict.ServerRulesPass, in.verdict.ServerRulesUndecided = !v.Undecided, v.Undecided
		return nil
	}
	o := &Obstacle{
		Kind: Filtering, AtServer: true, Evidence: "iptables " + v.Blocker,
		Doubtful: in.mayBeTranslated() && from(netip.Addr{}).Blocker == "",
		Clause:   fmt.Sprintf("the firewall inside %s does not admit %s to port %d", in.server.Who, in.client, in.Port.Number),
		Next:     "Allow the port in the firewall inside " + in.server.Who + ".",
	}
	if in.client.Subject == "" && in.State != MayFail && in.server.MayHaveTunnel(in.server.address) { // its visitors may all come through it
		for _, tunnel := range []string{"tailscale0", "wg0", "tun0"} {
			p := in.packet()
			p.In = tunnel
			o.Doubtful = o.Doubtful || in.receives(rules, p).Blocker == ""
		}
	}
	if v.Forwarded {
		o.Clause = fmt.Sprintf("the firewall inside %s does not forward port %d to its container for %s", in.server.Who, in.Port.Number, in.client.Who)
		o.Next = "Correct the forwarding rules in " + in.server.Who + ". If Docker's own are missing, restart Docker."
	}
	return in.withFormerAddress(o, "the firewall inside ", admits)
}

// mayNotForward is doubtful, because a runtime without rules in iptables may relay connections through a process.
func (in *inspection) mayNotForward(rule string) *Obstacle {
	return &Obstacle{
		Kind: Filtering, AtServer: true, Doubtful: true, ConfirmedByTimeout: true, Evidence: "iptables " + rule,
		Clause: fmt.Sprintf("the firewall inside %s does not forward port %d to its container for %s", in.server.Who, in.Port.Number, in.client.Who),
		Next:   "If the container runtime in " + in.server.Who + " uses nftables, have the FORWARD chain of iptables accept its packets too.",
	}
}

// untranslated is doubtful, because a router may know the way back, or nftables may translate.
func untranslated(e end) *Obstacle {
	return &Obstacle{
		Kind: Routing, Doubtful: true, ConfirmedByTimeout: true, Evidence: "iptables does not masquerade them",
		Clause: e.Who + " has no NAT rule for the connections of its containers",
		Next:   "If a firewall has flushed the rules of the container runtime, restart that runtime in " + e.Who + ".",
	}
}

func (in *inspection) clientRules() *Obstacle {
	if in.State != MayFail {
		return nil
	}
	rules, ok := in.rulesOf(in.client)
	if !ok {
		return nil
	}
	p := in.packet()
	p.Out = in.client.interfaceTo(in.server.address)
	var v netfilter.Verdict
	switch s := model.Find(in.client.Services, func(s services.Service) bool { return s.Unit == in.Unit }); {
	case s == nil, s.Container == nil, s.Container.HostNetwork:
		v = rules.Sends(p)
	case len(s.Container.Networks) == 1 && !in.client.OwnAddress(*s).IsValid():
		p.Source = s.Container.Networks[0].IPv4.Addr()
		p.In = in.client.interfaceTo(p.Source)
		v = rules.Forwards(p)
	}
	if v.Forwarded {
		if o := in.notForwarded(in.client, p.Out, p.In); o != nil {
			return o
		}
	}
	if v.Forwarded && v.Blocker == "" && in.server.Subject != in.client.Subject && rules.KeepsSource(p) {
		return untranslated(in.client)
	}
	return show.Either(v.Blocker == "", nil, &Obstacle{
		Kind: Filtering, Evidence: "iptables " + v.Blocker, Doubtful: in.Unit == "" && len(in.client.Runtimes) > 0,
		Clause: fmt.Sprintf("the firewall inside %s blocks its connections to port %d of %s", in.client.Who, in.Port.Number, in.server.Who),
		Next:   "Allow them in the firewall inside " + in.client.Who + ".",
	})
}
