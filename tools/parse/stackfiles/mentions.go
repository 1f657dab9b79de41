package stackfiles

import (
	"net/netip"
	"strings"
)

// Mentions are the ports or addresses that a file names, for whichever service, with the defaults of its variables.
type Mentions[T PortRange | netip.Addr] struct {
	Values   []T
	Coverage Coverage
}

// A PortRange includes both of its ends.
type PortRange struct{ First, Last int }

// Coverage says how far [Mentions] have all values. A greater one says more.
type Coverage int

const (
	// Unfiltered is for a file that has the key, or may have it, and that was not scanned.
	Unfiltered Coverage = iota
	// PartlyRead is for a value of another form, or a variable whose value never leaves the machine.
	PartlyRead
	// NeedsEnv is for a variable without a default. Its value is among the mentions of an env file, if one sets it.
	NeedsEnv
	// HasDefaults is for such a variable with a default.
	HasDefaults
	// Literal is for a file whose values were all read.
	Literal
)

func (m *Mentions[T]) limit(c Coverage) { m.Coverage = min(m.Coverage, c) }

// add takes a token of composeClaims.
func (m *Mentions[T]) add(token string, parse func(string) (T, bool)) {
	value, isValid := parse(strings.Trim(token, "-}"))
	if isValid {
		m.Values = append(m.Values, value)
	}
	switch {
	case token == "$":
		m.limit(NeedsEnv)
	case !isValid, strings.HasPrefix(token, "-"):
		m.limit(PartlyRead)
	case strings.HasSuffix(token, "}"):
		m.limit(HasDefaults)
	}
}

func parsePorts(text string) (PortRange, bool) {
	first, last, ok := portRange(text)
	return PortRange{first, last}, ok
}

func parseAddress(text string) (netip.Addr, bool) {
	address, err := netip.ParseAddr(text)
	return address, err == nil
}

// readClaims takes the tokens of composeClaims. A key that it did not meet as often as keywords has it is unfiltered.
func (f *File) readClaims(tokens []string, found keywords) {
	f.Ports.Coverage, f.Addresses.Coverage = Literal, Literal
	ports, addresses := 0, 0
	for i := 0; i < len(tokens); i++ {
		switch token := tokens[i]; {
		case token == "&":
		case token == "ports":
			ports++
		case strings.Contains(token, "."): // that of an anchor
			f.Addresses.add(token, parseAddress)
		case token != "ipv4_address":
			f.Ports.add(token, parsePorts)
		case i+1 < len(tokens) && strings.ContainsAny(tokens[i+1], ".$"):
			addresses, i = addresses+1, i+1
			f.Addresses.add(tokens[i], parseAddress)
		default:
			addresses++
			f.Addresses.limit(PartlyRead)
		}
	}
	if ports < found.ports {
		f.Ports.limit(Unfiltered)
	}
	if addresses < found.addresses {
		f.Addresses.limit(Unfiltered)
	}
}

// readEnv takes the tokens of envClaims.
func (f *File) readEnv(tokens []string) {
	f.Ports.Coverage, f.Addresses.Coverage = Literal, Literal
	for _, token := range tokens {
		switch {
		case token == "$":
			f.Addresses.limit(PartlyRead)
		case strings.Contains(token, "."):
			f.Addresses.add(token, parseAddress)
		default:
			f.Ports.add(token, parsePorts)
		}
	}
}

// deriveFromProject is for a recording of release 2.0.0, which has neither scans nor the times of env files. What a
// file refers to is known there only if it has no sign of a variable or of another file.
func (f *File) deriveFromProject() {
	f.IsScanned, f.HasServices = true, f.IsCompose.Value
	if f.Services.IsKnown {
		f.Ports.Coverage, f.Addresses.Coverage = Literal, Literal
	}
	for _, s := range f.Services.Value {
		for _, port := range append(s.DefaultPorts, s.Ports.Value...) {
			f.Ports.Values = append(f.Ports.Values, PortRange{port.Published, max(port.Published, port.PublishedEnd)})
		}
		f.Addresses.Values = append(f.Addresses.Values, s.Addresses.Value...)
		if !s.Ports.IsKnown {
			f.Ports.limit(PartlyRead)
		}
		if !s.Addresses.IsKnown {
			f.Addresses.limit(PartlyRead)
		}
		if !s.Image.IsKnown || !s.Ports.IsKnown {
			f.References = []Reference{{Kind: EnvFile}}
		}
		f.DefinesLAN = f.DefinesLAN || s.HasUnreadAddress
	}
	if !f.Services.IsKnown {
		f.References = []Reference{{Kind: EnvFile}}
	}
}
