package model

import (
	"regexp"
	"strconv"
	"strings"

	"pvelens/tools/show"
)

// A NewGuest is what a guest needs to take a free address. What is unknown is absent.
type NewGuest struct {
	VMID    int    `json:"vmid,omitempty"`
	Address string `json:"address"` // with its prefix length
	Gateway string `json:"gateway,omitempty"`
	Bridge  string `json:"bridge,omitempty"`
	VLAN    int64  `json:"vlan,omitempty"`
}

// bridgeName is what Proxmox VE accepts, none of which means anything to a shell.
var bridgeName = regexp.MustCompile(`^[\w.-]+$`)

// PctNetwork returns the words for pct create that follow the VMID, and need no quotes. ok is false without a bridge.
func (g NewGuest) PctNetwork() (words string, ok bool) {
	family := show.If(strings.Contains(g.Address, ":"), "6")
	options := show.Join(",", "name=eth0", "bridge="+g.Bridge, show.If(g.VLAN != 0, "tag="+strconv.FormatInt(g.VLAN, 10)),
		"ip"+family+"="+g.Address, show.If(g.Gateway != "", "gw"+family+"="+g.Gateway))
	return "--net0 " + options, bridgeName.MatchString(g.Bridge)
}
