package apps

import (
	"net/netip"
	"strings"
	"testing"

	"pvelens/tools/model/services"
	"pvelens/tools/parse/appfiles"
	"pvelens/tools/show"
)

// guestWith takes services as UNIT:PROGRAM, followed by * if it listens on the network.
func guestWith(list string) (h services.Host) {
	for word := range strings.FieldsSeq(list) {
		name, program, _ := strings.Cut(strings.TrimSuffix(word, "*"), ":")
		s := services.Service{Name: name, Unit: name + ".service", Kind: services.Systemd, State: services.Running, Programs: strings.Split(program, ",")}
		if strings.HasSuffix(word, "*") {
			s.Ports = []services.Port{{Number: 8000, Addresses: []netip.Addr{netip.IPv4Unspecified()}}}
		}
		h.Services = append(h.Services, s)
	}
	return h
}

func TestNativeApplicationsGetTheirOwnVersion(t *testing.T) {
	for _, c := range []struct{ script, files, services, want string }{
		{"uptimekuma", "uptime-kuma=2.1.3", "uptime-kuma:node*", "uptime-kuma 2.1.3"},
		{"adguard", "adguardhome=0.107.1", "AdGuardHome:AdGuardHome*", "adguard 0.107.1"},
		{"alpine-gitea", "gitea=1.25.1", "gitea:gitea*", "gitea 1.25.1"},
		{"paperless-ngx", "paperless=2.18.4 jbig2enc=0.30", "paperless-scheduler:celery paperless-webserver:granian*", "paperless-ngx 2.18.4"},
		{"bookstack", "bookstack=25.11 composer=2.8.1", "apache2:apache2* mariadb:mariadbd", "bookstack 25.11"},
		{"meilisearch", "meilisearch-ui=0.14.1", "meilisearch:meilisearch*", "meilisearch ?meilisearch"},
		{"discourse", "libvips=8.17.1", "discourse:ruby3.3 nginx:nginx*", "discourse"},
		{"frigate", "frigate=0.16.2 go2rtc=1.9.12", "frigate:python3* go2rtc:go2rtc*", "frigate 0.16.2, go2rtc 1.9.12"},
		{"nginxproxymanager", "nginxproxymanager=2.13.5 openresty=1.27.1.2", "npm:node* openresty:nginx*", "nginxproxymanager 2.13.5"},
		{"debian", "", "nginx:nginx* backup:rsync", "nginx ?nginx"},
		{"", "nginx=12.34", "nginx:nginx*", "nginx ?nginx"},
		{"", "", "shop:ffmpeg,python3* site:node* wiki:php-fpm8.4*", "shop, site, wiki"},
	} {
		installed := appfiles.Installation{Script: c.script, Versions: map[string]string{}}
		for file := range strings.FieldsSeq(c.files) {
			name, version, _ := strings.Cut(file, "=")
			installed.Versions[name] = version
		}
		got := strings.Join(show.Each(Natives(guestWith(c.services), installed), func(n Native) string {
			return show.Join(" ", n.Name, n.Version, show.If(n.Program() != "", "?"+n.Program()))
		}), ", ")
		if got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.script, c.services, got, c.want)
		}
	}
}

func TestAPackageGivesItsMakersVersion(t *testing.T) {
	for version, want := range map[string]string{"1:10.11.6-0+deb12u1": "10.11.6", "2:4.17.12+dfsg-0+deb12u2": "4.17.12", "10.11.4+deb13": "10.11.4"} {
		var n Native
		if n.SetPackage("p", version); n.Version != want {
			t.Errorf("%s: got %s, want %s", version, n.Version, want)
		}
	}
}

func TestAnInstalledApplicationWithoutAServiceIsStopped(t *testing.T) {
	installed := appfiles.Installation{Script: "zigbee2mqtt", Versions: map[string]string{"zigbee2mqtt": "2.6.3"}}
	for list, want := range map[string]services.State{
		"": services.Stopped, "mosquitto:mosquitto* node_exporter:node_exporter*": services.Stopped,
		"bridge:node": services.Unknown, "bridge:node*": services.Running,
	} {
		h := guestWith(list)
		h.State = services.Running
		if got := Natives(h, installed)[0].State; got != want {
			t.Errorf("beside %q: got %s, want %s", list, got, want)
		}
	}
}
