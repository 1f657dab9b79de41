// Package network asks for free addresses in generated homelabs, whose true addresses it knows.
//
// The machines are namespaces. Bridges, ARP, Docker, the DHCP servers and their clients are real, and so
// is every command but pct, qm and pvesh. Each VLAN is a bridge, so the kernel needs no 802.1Q.
//
// The servers are dnsmasq and Kea from the directory PVELENS_TEST_DHCP. AdGuardHome and pihole-FTL take
// part too if its usr/sbin has them.
package network
