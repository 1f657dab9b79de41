package main

import (
	"context"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

// A shopLab has the stack shop in CT 103, behind the site buy.example.org.
type shopLab struct {
	*installation
	entries    map[string]string
	lacksFiles atomic.Bool
	searches   sync.Map
}

func newShopLab(t *testing.T, stacks string, changed map[string]string) *shopLab {
	t.Helper()
	lab := &shopLab{installation: newInstallation(t, oneProfile), entries: map[string]string{"birch/root/evidence/guest-103-stacks.txt": stacks}}
	maps.Copy(lab.entries, changed)
	lab.change(func(_ string, answer fixtures.Answer) fixtures.Answer { return answer })
	return lab
}

func (lab *shopLab) change(docker dockerChange) {
	lab.changeCommands(func(c allowlist.Command, answer fixtures.Answer) fixtures.Answer { return docker(c.ID(), answer) })
}

func (lab *shopLab) changeCommands(change func(allowlist.Command, fixtures.Answer) fixtures.Answer) {
	spoil := func(_ context.Context, _ string, c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if strings.HasSuffix(c.ID(), "-compose-files") {
			lab.searches.Store(c.ID(), true)
			if lab.lacksFiles.Load() {
				answer.Stdout = []byte(strings.ReplaceAll(string(answer.Stdout), "/opt/shop/", "/opt/archive/shop/"))
			}
		}
		return change(c, answer)
	}
	lab.simulateWith(scenarios.Variant(lab.t, "probes-healthy", lab.entries), fixtures.Options{Spoil: spoil})
	lab.backends["lab"].Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
}

func (lab *shopLab) takeDown() {
	lab.entries["probes"] = "10.20.0.101:443 buy.example.org 502\n10.20.0.103:8080 * refused\n* * 200\n"
	lab.change(composeDown)
}

// expect runs a command line, and looks for texts in the given order. One that begins with ! must be absent.
func (lab *shopLab) expect(line string, status int, texts ...string) {
	lab.t.Helper()
	code, out, errs := lab.typed(line)
	all := strings.Join(strings.Fields(out+errs), " ")
	rest, isRight := all, code == status
	for _, text := range texts {
		var isFound bool
		if unwanted, isUnwanted := strings.CutPrefix(text, "!"); isUnwanted {
			isFound = !strings.Contains(all, unwanted)
		} else {
			_, rest, isFound = strings.Cut(rest, text)
		}
		isRight = isRight && isFound
	}
	if !isRight {
		lab.t.Errorf("%s: exit status %d, want %d and %q:\n%s%s", line, code, status, texts, out, errs)
	}
}

func TestAStackIsRemovedUntilItsFilesAreGone(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "volume shop_data shop\n", nil)
	lab.expect("stacks", exitOK, "shop", "running", "!removed", "!DIFFERS")
	lab.typed("status")
	lab.takeDown()
	lab.expect("stacks", exitOK, "1 removed", "shop CT 103 (apps) removed 8080 /opt/shop", "last seen", "shop_data")
	lab.expect("stacks --state running", exitOK, "No running stacks")
	lab.expect("stacks --json", exitOK, `"state":"removed"`, `"last_seen_at"`, `"leftover_volumes":["shop_data"`)
	lab.expect("stacks shop", exitFailed, "shop in CT 103 (apps) was removed", "/opt/shop/compose.yaml", "shop_data", "registry.example/web:1")
	for _, line := range []string{"stacks shop --json", "stacks shop -o csv", "stacks --stack shop"} {
		lab.expect(line, exitFailed, "removed")
	}
	for _, line := range []string{"why shop", "show shop", "ip shop", "status shop", "why shop-web-1"} {
		lab.expect(line, exitFailed, "stack shop", "was removed", "last seen", "/opt/shop", "shop_data")
	}
	for _, text := range []string{"shop", ":8080", "shop_data", "example/web"} {
		lab.expect("find "+text, exitOK, "stack shop", "removed", "/opt/shop")
	}
	lab.expect("why buy.example.org", exitFailed, "buy.example.org", "because its stack shop was removed", "pvelens accept SITE_DOWN")
	lab.expect("status", exitFailed, "because its stack shop was removed", "pvelens accept SITE_DOWN")

	lab.lacksFiles.Store(true)
	lab.expect("stacks", exitOK, "!shop")
	lab.expect("stacks shop", exitFailed, "stack shop is gone", "!was removed")
}

func TestAStackThatRanOnlyBrieflyIsTheCause(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", map[string]string{"baseline": ""})
	started := regexp.MustCompile(`("started\w*":")\d{4}`)
	lab.change(func(_ string, answer fixtures.Answer) fixtures.Answer {
		answer.Stdout = started.ReplaceAll(answer.Stdout, []byte("${1}2099"))
		return answer
	})
	lab.typed("status")
	lab.takeDown()
	for _, line := range []string{"why buy.example.org", "status"} {
		lab.expect(line, exitFailed, "because its stack shop was removed")
	}
}

const cloud = "file /opt/cloud/compose.yaml 900h\nservice app cloud:30 8081:80\nvolume cloud_data cloud\n"

// cloudExample has that stack's name, but neither its place nor its image.
var cloudExample = strings.Replace(cloud, "/opt/", "/root/examples/", 1)

var cloudSite = map[string]string{
	"birch/root/evidence/guest-101-files/etc/nginx/sites-enabled/all": "server { listen 443 ssl; server_name cloud.example.org; " +
		"location / { proxy_pass http://10.20.0.103:8081; } }\n",
	"probes":   "10.20.0.101:443 cloud.example.org 502\n10.20.0.103:8081 * refused\n* * 200\n",
	"baseline": "",
}

func TestLeftoversShowThatAnUnseenStackRan(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, cloud+"image cloud:30\n", cloudSite)
	lab.expect("why cloud.example.org", exitFailed, "cloud.example.org", "because its stack cloud was removed", "/opt/cloud")
	lab.expect("why 103:8081", exitFailed, "cloud was removed")
	lab.expect("why 103:8082", exitFailed, "nothing listens", "!was removed")
	lab.expect("ip stack/cloud", exitFailed, "stack cloud in CT 103 (apps) was removed", "!last seen")
	lab.expect("stacks", exitOK, "shop", "cloud CT 103 (apps) removed 8081 /opt/cloud", "cloud_data")

	example := newShopLab(t, cloudExample, cloudSite)
	example.expect("stacks", exitOK, "!cloud")
	example.expect("why cloud.example.org", exitFailed, "!was removed")
}

func TestAProxyAsksForARemovedContainerByName(t *testing.T) {
	t.Parallel()
	for upstream, want := range map[string][]string{
		"cloud-app-1": {"because its stack cloud was removed", "!changed"},
		"app":         {"no container is called app, and stack cloud was removed", "!because"},
		"other":       {"!was removed"},
		"wiki":        {"!was removed"},
	} {
		scenario := scenarios.Variant(t, "nginx-keeps-old-address-control", map[string]string{
			"birch/root/evidence/guest-103-stacks.txt": cloud + "service wiki cloud:30\nimage cloud:30\n",
			"birch/root/evidence/guest-103-files/etc/nginx/nginx.conf": "http { server { listen 443 ssl; server_name wiki.example.org; " +
				"location / { proxy_pass http://" + upstream + ":3000; } } }\n",
			"baseline": "",
		})
		lab := &shopLab{installation: newInstallation(t, oneProfile).simulate(scenario)}
		lab.expect("why wiki.example.org", exitFailed, want...)
	}
}

func TestALostRouteIsPutDownToItsStack(t *testing.T) {
	t.Parallel()
	const wiki, labels = `"names":"wiki",`, `"project":"notes","service":"wiki","number":"1","config_files":"/opt/notes/compose.yaml","working_dir":"/opt/notes",`
	in := newInstallation(t, oneProfile)
	simulate := func(probes string, change func([]byte) []byte) {
		spoil := func(_ context.Context, _ string, _ allowlist.Command, answer fixtures.Answer) fixtures.Answer {
			answer.Stdout = change(answer.Stdout)
			return answer
		}
		in.simulateWith(scenarios.Variant(t, "probes-traefik-drops-unhealthy", map[string]string{
			"probes": probes, "birch/root/evidence/guest-103-stacks.txt": "file /opt/notes/compose.yaml 9h\nservice wiki registry.example/wiki:1\n",
		}), fixtures.Options{Spoil: spoil})
	}
	healthy := strings.NewReplacer(wiki, wiki+labels, "unhealthy", "healthy")
	simulate("* * 200\n", func(out []byte) []byte { return []byte(healthy.Replace(string(out))) })
	in.typed("status")
	simulate("10.20.0.103:443 * 404\n* * refused\n", func(out []byte) []byte { return withoutLines(out, "12a435ec8454") })
	lab := &shopLab{installation: in}
	lab.expect("why wiki.example.org", exitFailed, "because its stack notes was removed", "pvelens accept SITE_DOWN")
	lab.expect("status", exitFailed, "because its stack notes was removed", "pvelens accept SITE_DOWN")
}

func TestDifferencesAreAColumnAndAFilter(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "file /opt/shop/compose.yaml 1h\nservice web registry.example/web:2 8080:80\nwithout worker\n", nil)
	lab.expect("stacks --differs", exitOK, "DIFFERS", "image, orphan", "web has the tag 1, but its file says 2")
	lab.expect("stacks --differences orphan", exitOK, "shop", "worker is an orphan")
	lab.expect("stacks --differences port", exitOK, "No stack matches")
	lab.expect("stacks --no-differs", exitOK, "No stack matches")
	lab.expect("stacks shop", exitOK, "It differs from its files", "its file says 2", "orphan")
	lab.expect("stacks shop --json", exitOK, `"differs":true`, `"kind":"image"`, `"in_file":"registry.example/web:2"`)

	same := newShopLab(t, "", nil)
	same.expect("stacks --differs", exitOK, "No stack matches")
	same.expect("stacks --no-differs --json", exitOK, `"differs":false`)
}

func TestARemovedStackNeitherDiffersNorAgrees(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.expect("stacks", exitOK, "shop", "running")
	lab.takeDown()
	for _, filter := range []string{"--differs", "--no-differs", "--differs no", "--differs unknown", "--differences image"} {
		lab.expect("stacks "+filter, exitOK, "No stack matches", "!shop")
	}
	lab.expect("stacks --json", exitOK, `"state":"removed"`, `!"differs"`)
	lab.expect("stacks --columns name,differs --json", exitOK, `"shop"`, `!"differs":false`)
}

func TestTheAddressOfARemovedStackIsNotFree(t *testing.T) {
	t.Parallel()
	const file = "services:\n  dns:\n    image: pihole:6\n    networks:\n      lan:\n        ipv4_address: 10.20.0.53\n"
	entries := map[string]string{"birch/root/evidence/guest-103-files/opt/dns/compose.yaml": file, "dhcp_ranges": "10.20.0.200-10.20.0.250\n"}
	lab := newShopLab(t, "volume dns_data dns\nimage pihole:6\n", entries)
	lab.expect("ip 10.20.0.53", exitOK, "reserved", "stack dns in CT 103 (apps), which was removed")
	newShopLab(t, "", entries).expect("ip 10.20.0.53", exitOK, "reserved", "the file /opt/dns/compose.yaml in CT 103", "!stack dns")
}

// newRemovedDNSLab has the removed stack dns, whose file claims port 8053 and the address 10.20.0.53.
func newRemovedDNSLab(t *testing.T) *shopLab {
	const file = "services:\n  dns:\n    image: pihole:6\n    ports:\n      - 8053:80\n    networks:\n      lan:\n        ipv4_address: 10.20.0.53\n"
	return newShopLab(t, "volume dns_data dns\nimage pihole:6\n",
		map[string]string{"birch/root/evidence/guest-103-files/opt/dns/compose.yaml": file, "dhcp_ranges": "10.20.0.200-10.20.0.250\n"})
}

func TestASearchThatIsCutShortFreesNothing(t *testing.T) {
	t.Parallel()
	for name, cut := range testbed.QuickEntries(3, map[string]func(mountPoint string) fixtures.Answer{
		"by GNU's timeout":     func(string) fixtures.Answer { return fixtures.Answer{Exit: 124} },
		"by BusyBox's timeout": func(string) fixtures.Answer { return fixtures.Answer{Exit: 143} },
		"on a mount point": func(mountPoint string) fixtures.Answer {
			if mountPoint != "/" {
				return fixtures.Answer{Exit: 124}
			}
			return fixtures.Answer{Stdout: []byte(" / ext4 \n /opt ext4 \n")}
		},
	}) {
		t.Run(name, func(t *testing.T) {
			lab := newRemovedDNSLab(t)
			lab.expect("ip 10.20.0.54", exitOK, "10.20.0.54 is free")
			rootDisk := regexp.MustCompile(`(?m)^(.*)rootfs: local-lvm:vm-103-disk-0.*$`)
			lab.changeCommands(func(c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
				if strings.HasSuffix(c.ID(), "-compose-files") {
					return cut(c.Values()["mountpoint"][0])
				}
				answer.Stdout = rootDisk.ReplaceAll(answer.Stdout, []byte("$0\n${1}mp7: local-lvm:vm-103-disk-7,mp=/opt,size=8G"))
				return answer
			})
			lab.expect("ip 10.20.0.53 -q", exitIncomplete, "Compose files in CT 103")
			lab.expect("ports free 103 8053 -q", exitIncomplete, "Compose files did not finish")
			lab.expect("stacks", exitIncomplete, "Files not read CT 103", "!symlink")
			for _, file := range []string{"lab.html", "lab.md"} {
				path := filepath.Join(t.TempDir(), file)
				lab.typed("report " + path)
				if report, err := os.ReadFile(path); !strings.Contains(string(report), "Compose files were not read in CT 103") {
					t.Errorf("%s does not say that files were not read (%v)", file, err)
				}
			}
			lab.expect("find pihole", exitOK, "Compose files in CT 103", "did not finish")
			for _, line := range []string{"stacks stack/dns", "why stack/dns"} {
				lab.expect(line, exitFailed, "removed stacks did not finish in CT 103")
			}
		})
	}
}

func TestARemovedStackThatCannotBeReadFreesNothing(t *testing.T) {
	t.Parallel()
	const start = "services:\n  dns:\n    image: pihole:6\n"
	withFile := func(file string) *shopLab {
		return newShopLab(t, "volume dns_data dns\nimage pihole:6\n", map[string]string{
			"birch/root/evidence/guest-103-files/opt/dns/compose.yaml": file, "dhcp_ranges": "10.20.0.200-10.20.0.250\n",
		})
	}
	withFile(start+"    networks:\n      lan:\n        ipv4_address: ${ADDRESS}\n").expect("ip 10.20.0.53 -q", exitIncomplete, "stack dns in CT 103")
	withFile(start).expect("ip 10.20.0.53 -q", exitOK)
	withFile(start).expect("ports free 103 8053", exitOK, "Port 8053 is free")

	refused := withFile(`{"services": {"dns": {"image": "pihole:6", "ports": ["8053:80"]}}}`)
	refused.expect("ports free 103 8053 -q", exitFailed, "/opt/dns/compose.yaml names it")
	refused.expect("stacks", exitOK, "dns CT 103 (apps) removed")

	unread := withFile(start + "    ports:\n      - ${WEB}:80\n")
	unread.expect("ports free 103 8053 -q", exitIncomplete, "stack dns", "/opt/dns/compose.yaml", "bring the stack up")
	unread.expect("ip 10.20.0.53 -q", exitOK)
}

func TestOtherCommandsSearchNoDisk(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	for _, line := range []string{"containers", "guests", "status", "show shop", "why shop", "ip shop", "logs nothing", "compose shop", "containers nothing"} {
		lab.typed(line)
		for id := range lab.searches.Range {
			t.Fatalf("%s sent %s", line, id)
		}
	}
}

func TestAListOfContainersWithoutStacksOpens(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.typed("stacks")
	files, _ := filepath.Glob(filepath.Join(lab.backends["lab"].History, "containers-*.json"))
	const older = `{"ids":[],"seen":[{"name":"old","last_seen":"2099-01-01T00:00:00Z","gone":true}]}`
	if len(files) != 1 || os.WriteFile(files[0], []byte(older), 0o600) != nil {
		t.Fatal(files)
	}
	lab.typed("containers")
	lab.takeDown()
	lab.expect("stacks", exitOK, "shop", "removed")
	lab.expect("show old", exitFailed, "container old is gone")
}

func TestASiteDoesNotStandInForItsRemovedStack(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, cloud+"image cloud:30\n", cloudSite)
	lab.expect("status cloud", exitFailed, "stack cloud", "was removed")
	lab.expect("show cloud", exitFailed, "stack cloud", "was removed")
	lab.expect("why cloud", exitFailed, "because its stack cloud was removed")
	lab.expect("show cloud.example.org", exitOK, "cloud.example.org")
	newShopLab(t, cloudExample, cloudSite).expect("show cloud", exitOK, "cloud.example.org", "!was removed")
}

func TestAGuestsStacksCanBeFiltered(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "file /opt/shop/compose.yaml 1h\nservice web registry.example/web:2 8080:80\n", nil)
	for _, line := range []string{"stacks 103 --differs", "stacks 103 --state running", "stacks 103 --sort name", "stacks 103 -o csv", "stacks node/birch --differs"} {
		lab.expect(line, exitOK, "shop", "running")
	}
	lab.expect("stacks 103 --state paused", exitOK, "No paused stacks found among 1 stack")
	lab.expect("stacks 999 --differs", exitOK, "No stack matches")
}

func TestAGuestsNameStandsForItsStacksBesideAFilter(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	const preface = "No stack called apps was found. This is about all of CT 103 (apps)."
	for _, flags := range []string{"", "--state running", "--no-differs", "--sort name", "--columns name,state", "--node birch"} {
		lab.expect("stacks apps "+flags, exitOK, preface, "shop", "running")
		for _, format := range []string{"json", "csv"} {
			lab.expect("stacks apps -o "+format+" "+flags, exitFailed, "apps", "!shop", `!"items"`)
		}
	}
	lab.expect("stacks apps --state paused", exitOK, preface, "No paused stacks found among 1 stack")
	lab.expect("stacks apps --differs", exitOK, preface, "No stack matches")
	lab.expect("stacks shop --state paused", exitOK, "No paused stacks found among 1 stack", "!This is about")

	namesake := newShopLab(t, "file /opt/apps/compose.yaml 9h\nservice app cloud:30\nvolume apps_data apps\nimage cloud:30\n", nil)
	namesake.expect("stacks apps --state running", exitOK, "No running stacks", "!shop", "!This is about")
	namesake.expect("stacks apps --differs --json", exitOK, `"items":[]`)
}

func TestAMissingFileOfARunningStackIsMarked(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.expect("stacks shop", exitOK, "/opt/shop/compose.yaml", "!missing")
	lab.lacksFiles.Store(true)
	lab.expect("stacks shop", exitOK, "/opt/shop/compose.yaml (missing)")
	lab.expect("stacks shop --json", exitOK, `"missing_files":["/opt/shop/compose.yaml"]`)

	lab.change(func(id string, answer fixtures.Answer) fixtures.Answer {
		if strings.HasSuffix(id, "-compose-files") {
			answer.Stdout = append([]byte(" /opt nfs4 \n"), answer.Stdout...)
		}
		return answer
	})
	lab.expect("stacks shop", exitOK, "/opt/shop/compose.yaml", "!missing")
}

func TestWhyChecksTheFilesOfARememberedStack(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "volume shop_data shop\n", nil)
	lab.typed("stacks")
	lab.typed("status")
	lab.takeDown()
	lab.expect("why buy.example.org", exitFailed, "its stack shop was removed", "its files are in /opt/shop", "shop_data")

	lab.change(func(id string, answer fixtures.Answer) fixtures.Answer {
		if strings.HasSuffix(id, "-compose-files") {
			return fixtures.Answer{Exit: 124}
		}
		return composeDown(id, answer)
	})
	lab.expect("why buy.example.org", exitFailed, "its stack shop was removed", "its files were in /opt/shop")
}
