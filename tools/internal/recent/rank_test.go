package recent

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/internal/services"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var now = time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC)

func ago(age string) time.Time {
	d, _ := time.ParseDuration(age)
	return now.Add(-d)
}

// written is a line of changed-files in an unprivileged container.
func written(age, kind, path string) string {
	return fmt.Sprintf("%d +0100 %[1]d %s 644 100000 100000 %s\n", ago(age).Unix(), kind, path)
}

var (
	nginx = services.Service{Name: "nginx", Kind: services.Systemd, Unit: "nginx.service", State: services.Running, StartedAt: ago("48h")}
	wiki  = services.Service{Name: "wiki", Kind: services.Docker, Unit: "wiki", Container: &estate.Container{Compose: parse.Compose{WorkingDir: "/opt/wiki"}}}
)

func TestLeads(t *testing.T) {
	restarted := nginx
	restarted.StartedAt = ago("1h")
	var chowned, unrelated string
	for i := range 20 {
		chowned += written("1h", "f", fmt.Sprintf("/etc/app/conf.d/%d", i))
		unrelated += written(fmt.Sprintf("%dm", i+1), "f", fmt.Sprintf("/etc/%d", i))
	}
	file := func(path string) string { return path + " was written (owner root, mode 644)" }
	for name, c := range map[string]struct {
		files, log string
		service    services.Service
		at         time.Time
		want, gaps []string
		omitted    int
	}{
		"churn, boot and old files": {
			service: nginx,
			files: written("1h", "f", "/etc/resolv.conf") + written("1h", "f", "/etc/ld.so.cache") + written("1h", "d", "/etc") +
				written("48h5s", "f", "/etc/hosts") + written("47h59m40s", "f", "/etc/ssh/key") + written("200h", "f", "/etc/fstab") +
				written("1h", "f", "/opt/other/compose.yaml"),
		},
		"an edit just before a reboot": {files: written("48h20s", "f", "/etc/fstab"), want: []string{file("/etc/fstab")}},
		"an upgrade explains its files, in the guest's zone": {
			service: restarted,
			log:     "2026-11-29 19:59:50 upgrade libc6:amd64 1 2\n2026-11-29 19:59:55 upgrade nginx-common:all 1.2 1.3\n2026-10-01 10:00:00 remove a:all 1 <none>\n",
			files:   written("1h", "f", "/etc/nginx/mime.types") + written("30m", "f", "/etc/nginx/nginx.conf"),
			want:    []string{file("/etc/nginx/nginx.conf"), "nginx was started or restarted", "package nginx-common went from 1.2 to 1.3 (one of 2 package changes)"},
		},
		"apk": {files: written("1h", "f", "/lib/apk/db/installed") + written("1h3s", "f", "/etc/apk/world"), want: []string{"packages were installed, upgraded or removed"}},
		"chown beside a Compose file": {
			service: wiki,
			files:   fmt.Sprintf("%d +0100 1 f 600 100033 x /opt/wiki/.env\n", ago("2h").Unix()) + written("1h", "f", "/opt/wiki2/.env"),
			want:    []string{"/opt/wiki/.env was moved, or its owner or mode changed (owner UID 33, mode 600)"},
		},
		"a project out of reach": {service: wiki, gaps: []string{"the search for changed files did not reach /opt/wiki"}},
		"a removed file": {
			files: written("1h", "d", "/etc/a") + written("2h", "d", "/etc/b") + written("2h", "l", "/etc/b/c"),
			want:  []string{"an entry of /etc/a was removed or renamed", "the link /etc/b/c changed"},
		},
		"a removal beside an edit": {
			files: written("1h", "d", "/etc/a") + written("1h5m", "f", "/etc/a/before") + written("3h", "d", "/etc/b") + written("2h", "f", "/etc/b/after"),
			want: []string{
				"an entry of /etc/a was removed or renamed", file("/etc/a/before"),
				file("/etc/b/after"), "an entry of /etc/b was added, removed or renamed",
			},
		},
		"a file is renamed to a backup, and a backup is written": {
			files: written("1h", "d", "/etc/a") + fmt.Sprintf("%d +0100 1 f 644 100000 x /etc/a/lan.conf.bak\n", ago("1h").Unix()) +
				written("2h", "d", "/etc/b") + written("2h", "f", "/etc/b/lan.conf.bak"),
			want: []string{"an entry of /etc/a was removed or renamed"},
		},
		"many files at once": {files: chowned, want: []string{"20 files in /etc/app/conf.d changed"}},
		"closeness": {
			at: ago("5h"), files: written("4h", "f", "/etc/after") + written("6h", "f", "/etc/before") + written("30h", "f", "/etc/early"),
			want: []string{file("/etc/before"), file("/etc/after"), file("/etc/early")},
		},
		"the cap keeps related leads and each kind": {
			service: nginx, files: unrelated + written("90h", "f", "/etc/nginx/a"), log: "2026-11-25 10:00:00 remove vim:amd64 9 <none>\n",
			want:    append(show.Each([]string{"/etc/nginx/a", "/etc/0", "/etc/1", "/etc/2", "/etc/3", "/etc/4", "/etc/5"}, file), "package vim was removed"),
			omitted: 14,
		},
		"a name that poses as text": {files: written("1h", "f", "/etc/a is fine\u202e"), want: []string{file(`"/etc/a is fine"`)}},
	} {
		e := evidence{now: now, host: services.Host{Kind: services.LXC, BootedAt: ago("48h"), Services: []services.Service{c.service}}}
		base := written("900h", "d", "/") + written("900h", "f", "/etc/passwd") + "zone /usr/share/zoneinfo/Asia/Tokyo\n"
		e.listing, _ = parseListing([]byte(base+c.files), true)
		e.packages, _, _ = parse.PackageChanges([]byte(c.log))
		result := e.leads(Focus{&c.service, c.at})
		got := show.Each(result.Leads, Lead.Text)
		if !slices.Equal(got, c.want) || !slices.Equal(result.Gaps, c.gaps) || result.Omitted != c.omitted {
			t.Errorf("%s: %d omitted, gaps %q, leads:\n%s", name, result.Omitted, result.Gaps, strings.Join(got, "\n"))
		}
	}
}
