package dhcp_test

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse/dhcp"
	"pvelens/tools/recording"
)

var now = time.Unix(1800000000, 0)

func describe(found dhcp.Allocations, unread string) string {
	var lines []string
	add := func(words ...string) {
		lines = append(lines, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	for _, r := range found.Ranges {
		add("range", r.First.String(), r.Last.String())
	}
	for _, b := range found.Reservations {
		add("reservation", b.Address.String(), b.MAC, b.Name)
	}
	for _, b := range found.Leases {
		left := ""
		if !b.Expires.IsZero() {
			left = b.Expires.Sub(now).String()
		}
		add("lease", b.Address.String(), b.MAC, b.Name, left)
	}
	return strings.TrimSpace(strings.Join(lines, "\n") + "\n" + unread)
}

func servers(t *testing.T) map[string]map[string]string {
	archive, err := txtar.ParseFile("testdata/servers.txtar")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]map[string]string{}
	for _, f := range archive.Files {
		server, name, _ := strings.Cut(f.Name, "/")
		if all[server] == nil {
			all[server] = map[string]string{}
		}
		all[server][name] = strings.TrimSpace(string(f.Data))
	}
	all["oversized"] = map[string]string{
		"argv": "dnsmasq", "etc/dnsmasq.conf": strings.Repeat("dhcp-host=SECRET,10.0.0.5\n", 50000),
		"want": "its configuration in /etc/dnsmasq.conf could not be read",
	}
	return all
}

func TestRealFiltersOnEveryRoute(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	for name, files := range servers(t) {
		argv := strings.Fields(files["argv"])
		planted := map[string]string{"proc/101/cmdline": strings.Join(argv, "\x00") + "\x00"}
		for file, text := range files {
			planted["proc/101/root/"+file] = text
		}
		testbed.Plant(t, testbed.WithContainer(planted))
		program := dhcp.Programs[argv[0]]
		filter := "lxc-dhcp-" + string(program.Format)
		if program.Format == dhcp.Dnsmasq {
			filter = "lxc-dhcp-records"
		}
		for route, out := range map[string][]byte{
			"qemu": testbed.Send(t, "qemu-dhcp-config", "101", "101"),
			"host": testbed.Send(t, "host-dhcp-config", "101"),
			"lxc":  slices.Concat(testbed.Send(t, "lxc-dhcp-files", "101", "101"), testbed.Send(t, filter, "101", "101")),
		} {
			want := files["want"]
			if bytes.Contains(out, []byte("SEC")) {
				t.Errorf("%s, %s: a secret left the host: %q", name, route, out)
			}
			if got := describe(program.Read(out, now)); got != want {
				t.Errorf("%s, %s: got\n%s\nwant\n%s\nfrom %q", name, route, got, want, out)
			}
			checkAnonymised(t, program, out)
		}
	}
}

var identifying = regexp.MustCompile(`10\.0\.20\.|(?i)bc:24:11:0|plotter|phone|camera`)

// checkAnonymised requires the same allocations under other names.
func checkAnonymised(t *testing.T, program dhcp.Program, out []byte) {
	shape := func(found dhcp.Allocations, unread string) string {
		text := fmt.Sprint(len(found.Ranges), len(found.Reservations), unread != "")
		for _, b := range slices.Concat(found.Reservations, found.Leases) {
			text += fmt.Sprintln(b.Address.As4()[3], len(b.MAC), len(b.Name), b.Expires)
		}
		return text
	}
	anonymised := new(recording.Recording).Anonymiser("key").Output("host-dhcp-config", string(out))
	if identifying.MatchString(anonymised) || shape(program.Read([]byte(anonymised), now)) != shape(program.Read(out, now)) {
		t.Errorf("%q\nwas anonymised as\n%q", out, anonymised)
	}
}

func TestNoOutputIsNotAnEmptyServer(t *testing.T) {
	for name, program := range dhcp.Programs {
		if _, unread := program.Read(nil, now); unread == "" {
			t.Errorf("%s counts as read", name)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add("dhcp-range\n=10.0.0.9,10.0.0.2\nconf-dir=/\ndhcp-host\n,10.0.0.1\n0  10.0.0.3")
	f.Add("}\n}\n\"pool\":\"0.0.0.0/0\"\n<?include \"/etc/kea/kea-dhcp4.conf\"\n\"ip\":\"::1\"\nenabled: true")
	f.Fuzz(func(t *testing.T, tokens string) {
		var out []byte
		for file := range strings.FieldsSeq(`cmdline root/etc/dnsmasq.conf root/var/lib/misc/dnsmasq.leases root/etc/kea/kea-dhcp4.conf
			root/var/lib/kea/kea-leases4.csv root/opt/AdGuardHome/AdGuardHome.yaml root/opt/AdGuardHome/data/leases.json`) {
			out = fmt.Appendf(out, "/proc/1/%s:0:read\x00", file)
			for token := range strings.SplitSeq(tokens, "\n") {
				out = fmt.Appendf(out, "/proc/1/%s:1:%s\x00", file, token)
			}
		}
		for _, program := range dhcp.Programs {
			found, _ := program.Read(out, now)
			if slices.ContainsFunc(found.Ranges, func(r dhcp.Range) bool { return !r.First.Is4() || r.Last.Less(r.First) }) ||
				slices.ContainsFunc(slices.Concat(found.Reservations, found.Leases), func(b dhcp.Binding) bool { return !b.Address.Is4() }) {
				t.Errorf("%s: %v", program.Name, found)
			}
		}
	})
}
