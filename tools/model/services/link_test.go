package services

import (
	"net/netip"
	"strings"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

func TestOnlyReachableWebPortsGetLinks(t *testing.T) {
	addresses := func(text string) []netip.Addr { return show.Each(strings.Fields(text), netip.MustParseAddr) }
	for _, tt := range []struct {
		what, programs, image, host, listen string
		port                                uint16
		inner                               int
		udp                                 bool
		reach                               Reach
		want                                string
	}{
		{what: "a known port", programs: "jellyfin", port: 8096, want: "http://192.168.1.5:8096"},
		{what: "the default port", programs: "pihole-FTL", port: 80, want: "http://192.168.1.5"},
		{what: "TLS on both families", programs: "pveproxy", listen: "::", port: 8006, want: "https://192.168.1.5:8006"},
		{what: "an unknown port", programs: "java", port: 7777},
		{what: "a web server on any port", programs: "nginx", port: 7777, want: "http://192.168.1.5:7777"},
		{what: "a web server on a TLS-like port", programs: "caddy", port: 7443, want: "https://192.168.1.5:7443"},
		{what: "a web server that forwards a database", programs: "nginx", port: 5432},
		{what: "a web server that forwards mail", programs: "nginx", port: 993},
		{what: "a database on a web port", programs: "postgres", port: 8080},
		{what: "a database's own web interface", programs: "influxd", port: 8086, want: "http://192.168.1.5:8086"},
		{what: "a broker on a web port", programs: "mosquitto tini", port: 8080},
		{what: "FastCGI", programs: "php-fpm8.4", port: 9000},
		{what: "an application with its database", programs: "java mongod", port: 8443, want: "https://192.168.1.5:8443"},
		{what: "an inner web port", image: "vaultwarden/server:1", port: 11001, inner: 80, want: "http://192.168.1.5:11001"},
		{what: "an inner TLS port", image: "app", port: 8080, inner: 443, want: "https://192.168.1.5:8080"},
		{what: "an inner database port", image: "sha256:0123", port: 8080, inner: 5432},
		{what: "a database's image", image: "docker.io/library/redis:7@sha256:01", port: 8080, inner: 7000},
		{what: "a database's web interface", image: "mongo-express", port: 8081, inner: 8081, want: "http://192.168.1.5:8081"},
		{what: "UDP", programs: "caddy", port: 443, udp: true},
		{what: "loopback", programs: "nginx", listen: "127.0.0.1 ::1", port: 80},
		{what: "Docker's bridge", programs: "nginx", listen: "172.17.0.1", port: 80},
		{what: "a blocked port", programs: "nginx", port: 80, reach: Blocked},
		{what: "a second address", programs: "nginx", listen: "10.0.0.5", port: 80, want: "http://10.0.0.5"},
		{what: "IPv6", programs: "nginx", host: "fe80::1 fd00::5", listen: "::", port: 443, want: "https://[fd00::5]"},
		{what: "no address of that family", programs: "nginx", host: "fd00::5", port: 80},
	} {
		host := Host{Addresses: addresses(show.Either(tt.host == "", "192.168.1.5 172.17.0.1 10.0.0.5", tt.host))}
		service := Service{State: Running, Programs: strings.Fields(tt.programs)}
		port := Port{
			Protocol: show.Either[procfs.Protocol](tt.udp, "udp", procfs.TCP), Number: tt.port, Reach: tt.reach,
			Addresses: addresses(show.Either(tt.listen == "", "0.0.0.0", tt.listen)), Published: tt.image != "",
		}
		if tt.image != "" {
			service.Container = &model.Container{Image: tt.image, Ports: []model.ContainerPort{{Protocol: "tcp", HostPort: int(tt.port), ContainerPort: tt.inner}}}
		}
		if got := host.Link(service, port); got != tt.want {
			t.Errorf("%s: link %q, want %q", tt.what, got, tt.want)
		}
	}
}

// Compose stacks have networks of their own, so no container names the default bridge as its gateway.
func TestTheDefaultBridgeIsNotTakenForTheLAN(t *testing.T) {
	port := Port{Protocol: procfs.TCP, Number: 8080, Addresses: []netip.Addr{netip.IPv4Unspecified()}}
	for _, tt := range []struct{ addresses, gateway, want string }{
		{"172.17.0.1 192.168.1.5", "", "http://192.168.1.5:8080"},
		{"172.17.0.1 172.19.0.1 192.168.1.5", "", "http://192.168.1.5:8080"}, // with the bridge of a stopped stack
		{"172.17.0.1 192.168.1.5", "192.168.1.1", "http://192.168.1.5:8080"},
		{"10.8.0.2 172.17.0.1", "172.17.0.254", "http://172.17.0.1:8080"},
		{"172.17.4.5", "", "http://172.17.4.5:8080"},
	} {
		gateway, _ := netip.ParseAddr(tt.gateway) // zero for none
		var host Host
		host.Fill(Facts{Network: procfs.Network{Addresses: show.Each(strings.Fields(tt.addresses), netip.MustParseAddr), Gateway: gateway}})
		if got := host.Link(Service{State: Running}, port); got != tt.want {
			t.Errorf("%s with the gateway %q: link %q, want %q", tt.addresses, tt.gateway, got, tt.want)
		}
	}
}

func TestADockerHostIsLinkedByItsSSHAddress(t *testing.T) {
	port := Port{Protocol: procfs.TCP, Number: 8080, Addresses: []netip.Addr{netip.IPv4Unspecified()}}
	for name, want := range map[string]string{
		"admin@192.168.1.9:2222": "http://192.168.1.9:8080", "192.168.1.9": "http://192.168.1.9:8080", "nas": "", "127.0.0.1:2222": "",
	} {
		if got := (Host{Kind: DockerHost, Name: name}).Link(Service{State: Running}, port); got != want {
			t.Errorf("%s: link %q, want %q", name, got, want)
		}
	}
}
