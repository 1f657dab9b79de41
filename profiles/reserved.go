package profiles

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/userinput"
)

// An AddressRange is an entry of reserved_addresses. It includes both ends, which may be equal.
type AddressRange struct{ First, Last netip.Addr }

// String returns the entry in its canonical spelling.
func (r AddressRange) String() string {
	if r.First == r.Last {
		return r.First.String()
	}
	return r.First.String() + "-" + r.Last.String()
}

// Contains reports whether an address is in the range.
func (r AddressRange) Contains(a netip.Addr) bool { return !a.Less(r.First) && !r.Last.Less(a) }

var (
	// bracketed matches the shell's 10.0.0.{60..70} and 10.0.0.[60-70].
	bracketed   = regexp.MustCompile(`\.[{\[](\d+-\d+)[}\]]`)
	rangeMark   = regexp.MustCompile(` ?(\p{Pd}+|[−~…]|\.{2,}|\b(to|through)\b) ?`)
	rangeEntry  = regexp.MustCompile(`[^ ,;]+`)
	leadingZero = regexp.MustCompile(`(^|\.)0\d`)
)

// rangeTexts checks a key whose value TOML decodes as a string or a list.
func (c *checker) rangeTexts(key string, value any) (texts []string) {
	list, isList := value.([]any)
	if !isList && value != nil {
		list = append(list, value)
	}
	for i, element := range list {
		text, _ := element.(string)
		if rangeEntries(text) == nil {
			c.fail(key, "entry %d is not an address or a range in quotes", i+1)
			continue
		}
		texts = append(texts, text)
	}
	return texts
}

func (c *checker) reservedAddresses(texts []string, permitted []netip.Prefix) (ranges []AddressRange) {
	const key = "reserved_addresses"
	for _, text := range texts {
		entries := rangeEntries(text)
		if len(ranges)+len(entries) > mostRanges {
			c.fail(key, "more than %d entries", mostRanges)
			return nil
		}
		for _, entry := range entries {
			r, err := permittedRange(entry, permitted)
			if err != nil {
				c.fail(key, "%v", err)
			}
			ranges = append(ranges, r)
		}
	}
	return ranges
}

const mostRanges = 1024

// rangeEntries splits a text into at most one entry more than mostRanges.
func rangeEntries(text string) []string {
	text = strings.ReplaceAll(strings.Join(strings.Fields(strings.ToLower(text)), " "), " / ", "/")
	text = bracketed.ReplaceAllString(rangeMark.ReplaceAllString(text, "-"), ".$1")
	return rangeEntry.FindAllString(text, mostRanges+1)
}

// NamesRange reports whether text begins like a range of addresses, even if the rest is mistyped.
func NamesRange(text string) bool {
	first, _, hasDash := strings.Cut(strings.Join(rangeEntries(text), " "), "-")
	first, _, _ = strings.Cut(first, "/")
	_, err := netip.ParseAddr(first)
	return hasDash && err == nil
}

func permittedRange(entry string, permitted []netip.Prefix) (AddressRange, error) {
	r, err := parseRange(entry)
	if err == nil && permitted != nil && !slices.ContainsFunc(permitted, r.overlaps) {
		err = errors.New("is outside permitted_networks")
	}
	if err != nil {
		return r, fmt.Errorf("%s %w", quoteName(entry), err)
	}
	return r, nil
}

// ParseAddressRanges reads text as a profile with those permitted_networks reads reserved_addresses.
func ParseAddressRanges(text string, permitted []netip.Prefix) (ranges []AddressRange, err error) {
	for _, entry := range rangeEntries(text) {
		r, err := permittedRange(entry, permitted)
		if err != nil {
			return nil, err
		}
		ranges = append(ranges, r)
	}
	return ranges, nil
}

func (r AddressRange) overlaps(network netip.Prefix) bool {
	return network.Contains(r.First) || r.First.Less(network.Addr()) && !r.Last.Less(network.Addr())
}

// parseRange returns an error that continues a sentence about the entry.
func parseRange(entry string) (r AddressRange, err error) {
	first, last, isRange := strings.Cut(entry, "-")
	if network, err := userinput.Network(entry); err == nil {
		if written, err := userinput.Address(entry); err == nil && written != network.Addr() {
			return r, fmt.Errorf("is ambiguous: write %s for the address, or %s for the network", written, network)
		}
		return AddressRange{network.Addr(), lastAddress(network)}, nil
	}
	if isRange && strings.Contains(entry, "/") {
		return parseRangeInNetwork(first, last)
	}
	switch {
	case !isRange:
		last = first
	case first == "", last == "", strings.Contains(last, "-"):
		return r, errors.New("needs one address on each side of the dash")
	case !strings.ContainsAny(last[1:], ".:"): // only the last number
		last = first[:strings.LastIndexAny(first, ".:")+1] + strings.TrimLeft(last, ".:")
	}
	if r.First, err = parseRangeEnd(first); err != nil {
		return r, err
	}
	switch r.Last, err = parseRangeEnd(last); {
	case err != nil:
	case r.First.Is4() != r.Last.Is4():
		err = errors.New("mixes IPv4 and IPv6")
	case r.Last.Less(r.First):
		err = errors.New("ends before it begins")
	}
	return r, err
}

// parseRangeInNetwork reads a range that has the prefix length of its network at one end, or at both.
func parseRangeInNetwork(first, last string) (AddressRange, error) {
	first, firstLength, _ := strings.Cut(first, "/")
	last, lastLength, _ := strings.Cut(last, "/")
	r, err := parseRange(first + "-" + last)
	if err != nil {
		return r, err
	}
	length := cmp.Or(firstLength, lastLength)
	network, err := userinput.Network(r.First.String() + "/" + length)
	if err != nil {
		return r, errors.New("has an invalid prefix length")
	}
	if other, _ := userinput.Network(r.Last.String() + "/" + cmp.Or(lastLength, length)); other != network {
		return r, errors.New("has its ends in different networks")
	}
	return r, nil
}

func parseRangeEnd(text string) (netip.Addr, error) {
	address, err := netip.ParseAddr(text)
	switch {
	case err == nil && address.Zone() == "":
		return address.Unmap(), nil
	case strings.Contains(text, "/"):
		return address, errors.New("has a prefix length, but is not a valid network")
	case strings.Trim(text, "0123456789.") != "":
		return address, errors.New("is not an IP address, a range or a network")
	case leadingZero.MatchString(text):
		return address, errors.New("has a number with a leading zero")
	}
	return address, errors.New("needs four numbers from 0 to 255 in each address")
}

func lastAddress(network netip.Prefix) netip.Addr {
	raw := network.Addr().AsSlice()
	for bit := network.Bits(); bit < 8*len(raw); bit++ {
		raw[bit/8] |= 0x80 >> (bit % 8)
	}
	last, _ := netip.AddrFromSlice(raw)
	return last
}
