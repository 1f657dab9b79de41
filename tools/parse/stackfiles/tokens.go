package stackfiles

import (
	"net/netip"
	"slices"
	"strings"
)

// A tokenReader makes projects of what allowlist/composepatterns.go prints.
type tokenReader struct {
	// portsLeft bounds the memory that the ranges of one machine can take.
	portsLeft int
}

const mostPorts = 1 << 17

// A key is an attribute of a service.
type key string

const (
	imageKey       key = "image"
	portsKey       key = "ports"
	networksKey    key = "networks"
	networkModeKey key = "network_mode"
	profilesKey    key = "profiles"
	extendsKey     key = "extends"
	providerKey    key = "provider"
	scaleKey       key = "scale"
	deployKey      key = "deploy"
	mergeKey       key = "<<"
)

var allKeys = []key{imageKey, portsKey, networksKey, networkModeKey, profilesKey, extendsKey, providerKey, scaleKey, deployKey}

// An attribute is a key's token, and those of the lines below it.
type attribute struct {
	isUnderstood bool
	value        string
	items        []string
}

// A definition is the tokens of one service.
type definition struct {
	name       string
	attributes map[key]*attribute
}

func unquoted(text string) string { return strings.Trim(text, ` "'`) }

// project returns the zero value for a file that the filter refused.
func (r *tokenReader) project(tokens, words []string) Project {
	p := Project{Name: Known("")}
	var definitions []definition
	var open *attribute
	serviceMargin := 0
	for _, token := range tokens {
		text := strings.TrimLeft(token, " ")
		margin := len(token) - len(text)
		name, value, hasColon := strings.Cut(text, ":")
		isKey := slices.Contains(allKeys, key(name)) || key(name) == mergeKey
		switch {
		case token == "services:":
			open = nil
		case token == "include":
			p.HasInclude = true
		case token == "name", margin == 0 && name == "name" && value != "":
			p.Name = Fact[string]{unquoted(value), hasColon}
		case margin > 0 && !strings.HasPrefix(text, ",") && (serviceMargin == 0 || margin == serviceMargin):
			serviceMargin, open = margin, nil
			definitions = append(definitions, definition{unquoted(name), map[key]*attribute{}})
		case isKey && len(definitions) > 0:
			open = &attribute{isUnderstood: margin > 0, value: unquoted(value)}
			definitions[len(definitions)-1].attributes[key(name)] = open
		case open != nil:
			open.items = append(open.items, text)
		default:
			return Project{}
		}
	}
	if len(definitions) == 0 {
		return Project{}
	}
	p.Services.IsKnown = !p.HasInclude
	mergeable := mergeableIn(words)
	for _, d := range definitions {
		p.Services.Value = append(p.Services.Value, r.service(d, mergeable, p.HasInclude))
	}
	return p
}

// anchors is what an alias in a merge key can bring.
type anchors struct {
	keys []key
	// mayHaveTag stands for !reset and !override, which drop what an earlier file says of the service,
	// even under a key that the service has itself.
	mayHaveTag bool
}

// mergeableIn returns what the file has before its services, where its anchors are. With a tag, or an
// anchor among the services, that is any key.
func mergeableIn(words []string) anchors {
	const section, anchor, tag = "\nservices:", "&", "!"
	anything := anchors{allKeys, slices.Contains(words, tag)}
	end := slices.Index(words, section)
	if end < 0 || slices.Contains(words[end+1:], section) || slices.Contains(words[end:], anchor) {
		return anything
	}
	var keys []key
	for _, word := range words[:end] {
		switch {
		case word == tag, strings.HasPrefix(word, `\`): // an escape can spell any key
			return anything
		case word == "ipv4_address":
			keys = append(keys, networksKey)
		case word == "replicas":
			keys = append(keys, deployKey)
		default:
			keys = append(keys, key(word))
		}
	}
	return anchors{keys: keys}
}

// service judges a definition. An included file may have the same service, which is then extended.
func (r *tokenReader) service(d definition, mergeable anchors, hasInclude bool) Service {
	merge := d.attributes[mergeKey]
	switch {
	case merge == nil:
		mergeable = anchors{}
	case !merge.isUnderstood:
		mergeable = anchors{allKeys, true}
	}
	// get returns an attribute that is not understood for a key that may come from the merge.
	get := func(k key) *attribute {
		if d.attributes[k] == nil && slices.Contains(mergeable.keys, k) {
			return &attribute{}
		}
		return d.attributes[k]
	}
	extends := get(extendsKey) != nil || hasInclude
	// isCertain is for a value that replaces an inherited one.
	isCertain := func(a *attribute) bool { return a == nil && !extends || a != nil && a.isUnderstood }
	isInDoubt := func(k key) bool { return get(k) != nil && !get(k).isUnderstood }

	s := Service{Name: d.name, Inherits: merge != nil || d.attributes[extendsKey] != nil, setsNetworkMode: get(networkModeKey) != nil}
	if image := get(imageKey); isCertain(image) {
		s.Image = Known(image.text())
	}
	if profiles := get(profilesKey); isCertain(profiles) {
		s.HasProfiles = Known(profiles != nil)
	}
	if mode := get(networkModeKey); isCertain(mode) {
		s.UsesHostNetwork = Known(mode.text() == "host")
	}
	s.Ports, s.DefaultPorts = r.ports(get(portsKey))
	s.Addresses, s.HasUnreadAddress = addresses(get(networksKey))
	if extends || mergeable.mayHaveTag { // one adds to lists, the other replaces them
		s.Ports.IsKnown, s.Addresses.IsKnown = false, false
	}
	s.MayHaveNoContainer = extends || isInDoubt(providerKey) || isInDoubt(scaleKey) || isInDoubt(deployKey)
	return s
}

func (a *attribute) text() string {
	if a == nil {
		return ""
	}
	return a.value
}

func addresses(networks *attribute) (found Fact[[]netip.Addr], hasUnread bool) {
	if networks == nil {
		return Known[[]netip.Addr](nil), false
	}
	found.IsKnown = networks.isUnderstood
	for _, item := range networks.items {
		value, isAddress := strings.CutPrefix(item, "ipv4_address:")
		if address, err := netip.ParseAddr(unquoted(value)); isAddress && err == nil {
			found.Value = append(found.Value, address)
		} else if isAddress {
			found.IsKnown, hasUnread = false, true
		}
	}
	return found, hasUnread
}
