// Package ports says at which ports of its machine a container is reached.
package ports

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

// OnHost writes a published port, with its address unless it listens on all: 8080, 127.0.0.1:53/udp.
func OnHost(p estate.ContainerPort) string {
	text := strconv.Itoa(p.HostPort)
	if p.HostPortEnd > p.HostPort {
		text += "-" + strconv.Itoa(p.HostPortEnd)
	}
	if !p.Everywhere() && len(p.Addresses) > 0 {
		text = strings.Join(p.Addresses, ",") + ":" + text
	}
	return text + show.If(p.Protocol != "tcp", "/"+p.Protocol)
}

// Through returns the container whose network c uses, and those of its published ports that c exposes. The
// owner is nil if c has a network or published ports of its own.
func Through(c estate.Container, neighbours []estate.Container) (owner *estate.Container, published []estate.ContainerPort) {
	id, isShared := strings.CutPrefix(c.NetworkMode, "container:")
	if !isShared || slices.ContainsFunc(c.Ports, func(p estate.ContainerPort) bool { return p.Published }) {
		return nil, nil
	}
	owner = estate.Find(neighbours, func(other estate.Container) bool {
		return other.Where == c.Where && (other.Name == id || other.ID != "" && strings.HasPrefix(id, other.ID))
	})
	if owner == nil {
		return nil, nil
	}
	return owner, show.Only(owner.Ports, func(p estate.ContainerPort) bool {
		return p.HostPort > 0 && slices.ContainsFunc(c.Ports, func(own estate.ContainerPort) bool {
			return own.Protocol == p.Protocol && p.ContainerPort <= own.ContainerPort && own.ContainerPort <= max(p.ContainerPort, p.ContainerPortEnd)
		})
	})
}

// Words are what a filter can match in ports as they are written: each whole, its address, and its number or range.
func Words(texts []string) (words []string) {
	for _, text := range texts {
		colon := strings.LastIndex(text, ":")
		port := text[colon+1:]
		number, _, _ := strings.Cut(port, "/")
		words = append(words, number, text, port, text[:max(colon, 0)])
	}
	return words
}
