package services

import (
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// The default ports of web interfaces that are common in homelabs.
var (
	httpsPorts = []uint16{443, 4443, 8006, 8007, 8443, 8920, 8971, 9443, 10000, 10443, 11443}
	httpPorts  = []uint16{
		80, 81, 1880, 2283, 2342, 2368, 3000, 3001, 4533, 5000, 5001, 5006, 5055, 5230, 5380, 5601, 5678, 6052, 6767, 7575, 7878,
		8000, 8008, 8080, 8081, 8082, 8083, 8084, 8085, 8088, 8090, 8096, 8112, 8123, 8181, 8384, 8686, 8787, 8888, 8989,
		9000, 9090, 9091, 9093, 9117, 9696, 10086, 13378, 19999, 32400,
	}
)

// backendWebPorts are those of the web interfaces of InfluxDB, RabbitMQ and EMQX.
var backendWebPorts = []uint16{8086, 15672, 18083}

// otherPorts are those of databases, brokers and streams, which a web server may forward.
var otherPorts = []uint16{1433, 1883, 1935, 2019, 3306, 4222, 5432, 5672, 6379, 8554, 8883, 9092, 11211, 25565, 27017}

// Programs and images, as patterns.
var (
	webServers = strings.Fields(`nginx nginx-unprivileged openresty apache2 httpd lighttpd caddy traefik`)
	backends   = strings.Fields(`
		postgres postgresql postmaster postgis pgbouncer mysql mysqld mariadb mariadbd mongo mongod redis redis-server
		valkey valkey-server memcached influxd influxdb clickhouse clickhouse-serv* cockroach etcd php-fpm* php*-fpm
		mosquitto eclipse-mosquitto rabbitmq rabbitmq-server emqx nats nats-server kafka`)
	wrappers = strings.Fields(`sh bash tini dumb-init docker-init catatonit s6-*`)
)

// dockerBridge is Docker's default network, which only its own host can reach.
var dockerBridge = netip.MustParsePrefix("172.17.0.0/16")

// Link returns the URL of a port that is probably a web interface and that other machines may
// reach, or "". Nothing is probed. The URL holds only a parsed address and a number.
func (h Host) Link(s Service, p Port) string {
	if p.Protocol != procfs.TCP || p.Reach == Blocked || s.State != Running {
		return ""
	}
	scheme := s.scheme(p)
	address, ok := h.addressFor(p)
	if scheme == "" || !ok {
		return ""
	}
	authority := netip.AddrPortFrom(address.WithZone(""), p.Number).String()
	if scheme == "http" && p.Number == 80 || scheme == "https" && p.Number == 443 {
		authority = authority[:strings.LastIndexByte(authority, ':')]
	}
	return scheme + "://" + authority
}

// scheme prefers a container's inner port, because the published number is the owner's choice.
func (s Service) scheme(p Port) string {
	inner := s.innerPort(p)
	if s.runsOnly(backends) {
		return show.If(slices.Contains(backendWebPorts, inner), "http")
	}
	for _, number := range []uint16{inner, p.Number} {
		switch {
		case slices.Contains(httpsPorts, number):
			return "https"
		case slices.Contains(httpPorts, number):
			return "http"
		case number < 1024, slices.Contains(otherPorts, number):
			return ""
		}
	}
	switch {
	case !s.runsOnly(webServers):
		return ""
	case strings.HasSuffix(strconv.Itoa(int(inner)), "443"):
		return "https"
	}
	return "http"
}

func (s Service) innerPort(p Port) uint16 {
	if s.Container == nil || !p.Published {
		return p.Number
	}
	for _, mapping := range s.Container.Ports {
		offset := int(p.Number) - mapping.HostPort
		if mapping.Protocol == string(p.Protocol) && offset >= 0 && int(p.Number) <= max(mapping.HostPort, mapping.HostPortEnd) {
			return uint16(mapping.ContainerPort + offset)
		}
	}
	return p.Number
}

// runsOnly reports whether the service's image, or each of its programs, matches a pattern. An
// application that bundles its database matches neither.
func (s Service) runsOnly(patterns []string) bool {
	if s.Container != nil {
		repository, _, _ := strings.Cut(s.Container.Image, "@")
		if image, _, _ := strings.Cut(path.Base(repository), ":"); matchesPattern(patterns, image) {
			return true
		}
	}
	programs := slices.DeleteFunc(slices.Clone(s.Programs), func(name string) bool { return matchesPattern(wrappers, name) })
	return len(programs) > 0 && !slices.ContainsFunc(programs, func(name string) bool { return !matchesPattern(patterns, name) })
}

func matchesPattern(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, _ := path.Match(pattern, name) // the patterns are valid
		return matches
	})
}

// addressFor returns the host's first address on which the port listens.
func (h Host) addressFor(p Port) (netip.Addr, bool) {
	own := h.Addresses
	if address, ok := h.sshAddress(); ok {
		own = []netip.Addr{address}
	}
	for i, address := range slices.Concat(own, p.Addresses) {
		isFirst := i == 0 && len(own) > 0
		if !address.IsGlobalUnicast() || dockerBridge.Contains(address) && !isFirst || slices.Contains(p.BlockedAt, address) {
			continue
		}
		listens := slices.ContainsFunc(p.Addresses, func(bound netip.Addr) bool {
			return bound == address || bound.IsUnspecified() && (bound.Is6() || address.Is4())
		})
		if listens {
			return address, true
		}
	}
	return netip.Addr{}, false
}

// sshAddress returns the address in a Docker host's destination. It is known even if the host's
// own addresses cannot be read, as with BusyBox.
func (h Host) sshAddress() (netip.Addr, bool) {
	destination := h.Name[strings.LastIndexByte(h.Name, '@')+1:]
	address, err := netip.ParseAddr(strings.Trim(destination, "[]"))
	if err != nil {
		endpoint, _ := netip.ParseAddrPort(destination) // zero for a host name
		address = endpoint.Addr()
	}
	return address, h.Kind == DockerHost && len(h.Addresses) == 0 && address.IsValid()
}
