package show

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// A cell of ports has items such as 8080, 53/udp, 127.0.0.1:8080->80/tcp, 8085 (shared) and host network, and can end with
// "via CONTAINER". A shortened one begins with the most exposed port, so that those it only counts are no more open.

// An exposure is greater for a port that more clients can reach.
type exposure int

const (
	unpublished exposure = iota
	onLoopback
	onOneAddress
	onAllAddresses
)

// A portItem is one port or range of a cell.
type portItem struct {
	text string
	// published is the text up to any arrow, and number is that without its addresses.
	published, number string
	exposure          exposure
}

type portsCell struct {
	items          []portItem
	separator, via string
}

func parsePortsCell(text string) portsCell {
	list, via, _ := strings.Cut(" "+text, " via ")
	cell := portsCell{separator: Either(strings.Contains(list, ", "), ", ", " "), via: via}
	for _, word := range strings.Fields(strings.ReplaceAll(list, ", ", " ")) {
		if last := len(cell.items) - 1; last >= 0 && (word == "(shared)" || word == "network") {
			cell.items[last].text += " " + word
		} else {
			cell.items = append(cell.items, parsePortItem(word, strings.Contains(list, "->")))
		}
	}
	Sort(cell.items, func(a, b portItem) int { return int(b.exposure - a.exposure) })
	return cell
}

// parsePortItem is told whether the cell has mappings. A bare port beside those is only exposed, as is one that says /tcp.
func parsePortItem(text string, hasMappings bool) portItem {
	published, target, isMapping := strings.Cut(text, "->")
	if _, protocol, _ := strings.Cut(target, "/"); protocol != "" && protocol != "tcp" {
		published += "/" + protocol
	}
	item := portItem{text: text, published: published, number: published, exposure: onAllAddresses}
	colon := strings.LastIndex(published, ":")
	switch {
	case colon > 0:
		item.number, item.exposure = published[colon+1:], onLoopback
		if slices.ContainsFunc(strings.Split(published[:colon], ","), func(address string) bool { return !isLoopback(address) }) {
			item.exposure = onOneAddress
		}
	case !isMapping && (strings.HasSuffix(text, "/tcp") || hasMappings && strings.Contains(text, "/")):
		item.exposure = unpublished
	}
	return item
}

func isLoopback(text string) bool {
	address, err := netip.ParseAddr(strings.Trim(text, "[]"))
	return err == nil && address.IsLoopback()
}

// shortest keeps the number, and whether it has an address.
func (p portItem) shortest() string {
	switch p.exposure {
	case onLoopback:
		return "lo:" + p.number
	case onOneAddress:
		return ellipsis + ":" + p.number
	}
	return p.number
}

// forms returns ever shorter ways to write the cell. None has a part of a number.
func (c portsCell) forms(width int) (forms []string) {
	if len(c.items) == 0 {
		return nil
	}
	more := func(kept int) string { return If(kept < len(c.items), fmt.Sprintf(" +%d", len(c.items)-kept)) }
	texts := Each(c.items[:min(len(c.items), max(width, 1))], func(p portItem) string { return p.text })
	if whole := strings.Join(texts, c.separator) + " via "; c.via != "" && Columns(whole+ellipsis) <= width {
		forms = append(forms, cutEnd(whole+c.via, width))
	}
	for kept := len(texts); kept > 0; kept-- {
		forms = append(forms, strings.Join(texts[:kept], c.separator)+more(kept))
	}
	return append(forms, c.items[0].published+more(1), c.items[0].shortest()+more(1))
}

// abbreviatePorts keeps whole ports, and counts the others.
func abbreviatePorts(text string, width int) string {
	forms := parsePortsCell(text).forms(width)
	if forms == nil {
		return cutEnd(text, width)
	}
	if i := slices.IndexFunc(forms, func(form string) bool { return Columns(form) <= width }); i >= 0 {
		return forms[i]
	}
	return ellipsis
}

// fewestPorts is the shortest form that has a port: "…:53 +2".
func fewestPorts(text string) string {
	if forms := parsePortsCell(text).forms(1); forms != nil {
		return forms[len(forms)-1]
	}
	return cutEnd(text, len("via x"))
}
