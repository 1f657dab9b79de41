package netfilter

import (
	"net/netip"
	"testing"

	"pvelens/tools/parse/procfs"
)

func TestOnlyACertainDropBlocks(t *testing.T) {
	byPolicy, undecided := Verdict{Blocker: "-P INPUT DROP"}, Verdict{Undecided: true}
	packet := Packet{Protocol: procfs.TCP, Source: netip.MustParseAddr("10.0.0.1"), Destination: netip.MustParseAddrPort("10.0.0.2:80"), In: "eth0"}
	for text, want := range map[string]Verdict{
		"-A INPUT -i lo -j ACCEPT":                                                 byPolicy,
		"-A INPUT -i eth+ -j ACCEPT":                                               {},
		"-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT":            byPolicy,
		"-A INPUT -p tcp -m multiport --dports 22,79:81 -j ACCEPT":                 {},
		"-A INPUT -p udp -m udp --dport 80 -j ACCEPT":                              byPolicy,
		"-A INPUT ! -s 10.0.0.0/24 -j ACCEPT":                                      byPolicy,
		"-A INPUT -m comment --comment -j -j ACCEPT":                               {},
		"-A INPUT -m set --match-set friends src -j ACCEPT":                        undecided,
		"-A INPUT -m limit --limit 3/min -j LOG --log-prefix \"[BLOCK] \"":         byPolicy,
		"-A INPUT -j NFQUEUE":                                                      undecided,
		"-A INPUT -j own\n-A INPUT -j ACCEPT\n-A own -j RETURN\n-A own -j DROP":    {},
		"-A INPUT -g own\n-A INPUT -j ACCEPT":                                      byPolicy,
		"-A INPUT -j own\n-A own -s 10.0.0.1/32 -j REJECT --reject-with tcp-reset": {Blocker: "-A own -s 10.0.0.1/32 -j REJECT"},
		"-A INPUT -j own\n-A own -j own":                                           undecided,
	} {
		saved := []byte("# Generated\n*filter\n:INPUT DROP [0:0]\n:own - [0:0]\n" + text + "\nCOMMIT\n")
		rules, err := Parse(Reduce(saved))
		if got := rules.Receives(packet, nil); err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", text, got, err, want)
		}
	}
}

func TestARuleCanMatchAPortBeforeItsTranslation(t *testing.T) {
	packet := Packet{Protocol: procfs.TCP, Destination: netip.MustParseAddrPort("10.0.0.2:8080")}
	for condition, blocks := range map[string]bool{
		"--ctorigdstport 8080": true,
		"--ctorigdst 10.0.0.2 --ctorigdstport 8080 --ctdir ORIGINAL": true,
		"--ctorigdst 10.0.0.0/24":                                    true,
		"--ctorigdstport 80":                                         false,
		"--ctorigdst 172.18.0.2":                                     false,
		"--ctorigdstport 8080 --ctdir REPLY":                         false,
	} {
		saved := "*nat\n:PREROUTING ACCEPT [0:0]\n-A PREROUTING -j DNAT --to-destination 172.18.0.2:80\nCOMMIT\n" +
			"*filter\n:FORWARD ACCEPT [0:0]\n-A FORWARD -m conntrack " + condition + " -j DROP\nCOMMIT\n"
		rules, err := Parse(Reduce([]byte(saved)))
		got := rules.Receives(packet, func(netip.Addr) string { return "docker0" })
		if err != nil || got.Undecided || (got.Blocker != "") != blocks {
			t.Errorf("%s: got %+v, %v", condition, got, err)
		}
	}
}

func TestIncompleteRulesAreAnError(t *testing.T) {
	for _, text := range []string{"", "garbage\nCOMMIT", "-A missing -j ACCEPT\nCOMMIT", "-A INPUT -m comment --comment \"cut\nCOMMIT"} {
		if _, err := Parse([]byte("*filter\n:INPUT DROP [0:0]\n" + text)); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func TestAPublishedPortMayBeTranslatedOutOfSight(t *testing.T) {
	const dockerChain = "*nat\n:PREROUTING ACCEPT\n:DOCKER -\nCOMMIT\n"
	filter := func(input, forward, rules string) string {
		return "*filter\n:INPUT " + input + "\n:FORWARD " + forward + "\n" + rules + "COMMIT\n"
	}
	packet := Packet{Protocol: procfs.TCP, Destination: netip.MustParseAddrPort("10.0.0.2:8080")}
	blocked, undecided := Verdict{Blocker: "-P INPUT DROP"}, Verdict{Undecided: true}
	for saved, want := range map[string]Verdict{
		filter("ACCEPT", "ACCEPT", ""): {},
		filter("DROP", "ACCEPT", ""):   undecided,
		filter("ACCEPT", "DROP", ""):   {Undecided: true, Suspect: "-P FORWARD DROP"},
		filter("DROP", "DROP", ""):     blocked,
		filter("DROP", "DROP", "-A FORWARD -d 172.18.0.2/32 -p tcp --dport 80 -j ACCEPT\n"): undecided,
		dockerChain + filter("DROP", "ACCEPT", ""):                                          blocked,
	} {
		rules, err := Parse([]byte(saved))
		got := rules.ReceivesPublished(packet, netip.MustParseAddrPort("172.18.0.2:80"), func(netip.Addr) string { return "docker0" })
		if err != nil || got != want {
			t.Errorf("%s: got %+v, %v; want %+v", saved, got, err, want)
		}
	}
}

func TestATargetKeepsItsOptionsOrMarksThem(t *testing.T) {
	for target, want := range map[string]string{
		"SNAT --to-source 10.0.0.1":                                   "SNAT --to-source 10.0.0.1",
		"NETMAP --to 10.1.0.0/24":                                     "NETMAP --to 10.1.0.0/24",
		"MASQUERADE --to-ports 1024-2048 --random":                    "MASQUERADE --to-ports 1024-2048 ?",
		"TPROXY --on-port 3129 --on-ip 0.0.0.0 --tproxy-mark 0x1/0x1": "TPROXY --on-port 3129 --on-ip 0.0.0.0 ?",
		"MARK --set-xmark 0x1/0xffffffff":                             "MARK ?",
		"LOG --log-prefix --to --log-level 6":                         "LOG ?",
	} {
		rules, err := Parse(Reduce([]byte("*nat\n:own - [0:0]\n-A own -j " + target + "\nCOMMIT\n")))
		if chains, _ := rules.Chains(); err != nil || chains[0].Rules[0] != "-j "+want {
			t.Errorf("%s: got %v, %v", target, chains, err)
		}
	}
}

func TestUnlistedTablesLeaveAPacketUndecided(t *testing.T) {
	native, err := Parse(Reduce([]byte("# Table `filter' is incompatible, use 'nft' tool.\n")))
	for _, rules := range []Rules{native, {HasLegacyTables: true}} {
		if got := rules.Receives(Packet{}, nil); err != nil || !got.Undecided {
			t.Errorf("%+v: got %+v, %v", rules, got, err)
		}
	}
}
