package guests

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse/machine"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// factsLab builds real interfaces, routes, mounts and files, with a secret in each source.
const factsLab = `
	mount -t sysfs sysfs /sys
	ip link add name br0 mtu 1400 type bridge
	ip link add name port0 master br0 type veth peer name port1
	ip link add name unplugged type veth peer name off
	for link in br0 port0 port1 unplugged; do ip link set dev $link addrgenmode none; ip link set dev $link up; done
	ip link add link port1 name port1.20 type vlan id 20 || true # not every kernel has these two
	ip link add name bond9 type bond || true
	for setting in /proc/sys/net/ipv4/conf/*/forwarding; do echo 1 >$setting; done
	echo 0 >/proc/sys/net/ipv4/conf/br0/forwarding
	ip address add 10.20.0.2/24 dev br0
	ip address add fd00:20::2/64 dev br0 nodad
	ip route add default via 10.20.0.1 metric 5
	ip route add default via fd00:20::1
	ip route add blackhole 10.5.0.0/16
	ip route add 10.6.0.0/16 via 10.20.0.9 table 52

	mkdir -p /run/lab /run/systemd/resolve /etc/pve/firewall /etc/network
	cd /run/lab
	mkdir share 'my films' remounted secret0 secret1 secret2 secret3 layers PLANTED-option lower
	mount -t tmpfs -o uid=1000 nas:/volume1 share
	mkdir share/films
	mount --bind -o ro share/films 'my films'
	mount -t tmpfs //nas/backup remounted
	mount -o remount,ro remounted
	mount -o remount,bind,rw remounted # as after an error, only the filesystem is read-only
	mount -t overlay -o lowerdir=PLANTED-option:lower overlay layers
	mount -t tmpfs //bob:PLANTED-password@nas/share secret0
	mount -t tmpfs 'curlftpfs#ftp://bob:PLANTED-url@nas/' secret1
	mount -t tmpfs :s3,secret_access_key=PLANTED-setting:bucket secret2
	mount -t tmpfs https://cloud.example.com/dav/PLANTED-token secret3

	rm -f /etc/resolv.conf
	printf '# PLANTED-comment\nnameserver 127.0.0.53 # PLANTED-remark\nsearch home.arpa\n' >/etc/resolv.conf
	echo 'nameserver 10.20.0.53' >/run/systemd/resolve/resolv.conf
	printf 'iface br0 inet static\n post-up login --key PLANTED-hook\n wpa-psk PLANTED-key\n' >/etc/network/interfaces
	printf '%s\n' '[OPTIONS]' 'enable: 1' '[IPSET admins] # PLANTED-set' '10.20.0.7 # PLANTED-member' '[RULES]' \
		'IN SSH(ACCEPT) -source +admins # PLANTED-rule' '|IN DROP # PLANTED-disabled' >/etc/pve/firewall/cluster.fw

	mkdir /run/busybox
	for program in find grep ip; do ln -s "$(command -v busybox)" /run/busybox/$program; done
`

// guestSecrets are in places that only the commands for guests filter on the host.
const guestSecrets = `
	ip link set dev br0 alias PLANTED-alias
`

func nativeOutput(t *testing.T, script string) []byte {
	t.Helper()
	answer := local{ctx: t.Context()}.run([]string{"sh", "-ec", script})
	if answer.Exit != 0 {
		t.Fatalf("%s: %s", script, answer.Stderr)
	}
	return answer.Stdout
}

func nativeJSON[T any](t *testing.T, script string) (value T) {
	t.Helper()
	if err := json.Unmarshal(nativeOutput(t, script), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// realFactsEnv is the demo cluster, whose facts come from the real programs on a search path. It
// fails the test if one of them prints a secret.
func realFactsEnv(t *testing.T, path string, asGuest bool) *session.Env {
	commands := strings.Fields("addresses routes mounts node-network node-logs firewall-config package-states " +
		"lxc-kernel-tables qemu-kernel-tables lxc-package-versions qemu-package-versions lxc-ip-forwarding qemu-ip-forwarding")
	run := func(ctx context.Context, _ string, c allowlist.Command, recorded fixtures.Answer) fixtures.Answer {
		if !slices.Contains(commands, c.ID()) || asGuest && c.Values()["vmid"] == nil {
			return recorded
		}
		argv := c.Argv()
		answer := local{ctx: ctx}.run(testbed.WithPrefixes(c.ID(), append([]string{"env", "-i", path}, argv[slices.Index(argv, "--")+1:]...)))
		if sent := string(answer.Stdout) + string(answer.Stderr); strings.Contains(sent, "PLANTED") {
			t.Errorf("%s sends a secret:\n%s", c.ID(), sent)
		}
		if c.Form().Effect.Has(allowlist.Agent) {
			return recording.GuestExec(answer)
		}
		return answer
	}
	return collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{Spoil: run})
}

func TestFactsMatchTheNativeCommands(t *testing.T) {
	testbed.NotQuick(t)
	testbed.Needs(t, testbed.GNU, testbed.Programs("busybox", "findmnt", "dpkg-query"))
	if !testbed.Isolated(t) {
		return
	}
	nativeOutput(t, factsLab)
	testbed.Await(t, "the bridge's carrier", func() bool { return !strings.Contains(string(nativeOutput(t, "ip link show br0")), "NO-CARRIER") })
	compare := func(name, subject, path, dns string) {
		t.Run(name, func(t *testing.T) {
			env := realFactsEnv(t, path, subject != "pve1")
			network := inspected(t, env, subject, facts.NetworkTopic)
			compareInterfaces(t, network.Interfaces)
			compareRoutes(t, network.Routes)
			if f := network.Forwarding; f == nil || !f.Enabled || !slices.Equal(f.ExceptOn, []string{"br0"}) {
				t.Errorf("forwarding: %+v", f)
			}
			if network.DNSServers() != dns {
				t.Errorf("DNS servers: %s", network.DNSServers())
			}
			compareMounts(t, inspected(t, env, subject, facts.MountsTopic).Mounts)
			want := facts.Package{Name: "dpkg", Version: string(nativeOutput(t, `dpkg-query -W -f '${Version}' dpkg`))}
			packages := harness.MustCall[*facts.Result](t, env, "inspect_machine", fmt.Sprintf(`{"subject":%q,"topic":"packages","name":"dpkg"}`, subject))
			if got := packages.Machines[0].Packages; len(got) == 0 || got[0] != want {
				t.Errorf("got %v, want %v first", got, want)
			}
		})
	}
	compare("node", "pve1", allowlist.GuestPath, "127.0.0.53")
	firewall := inspected(t, realFactsEnv(t, allowlist.GuestPath, false), "pve1", facts.FirewallTopic)
	if got := fmt.Sprint(firewall.Rules[0].Rule, firewall.Definitions); got != "IN SSH(ACCEPT) -source +admins[{+dc/admins [10.20.0.7]}]" {
		t.Errorf("firewall: %s", got)
	}

	nativeOutput(t, guestSecrets)
	const resolved = "127.0.0.53; systemd-resolved asks 10.20.0.53"
	compare("container", "103", allowlist.GuestPath, resolved)
	compare("VM with BusyBox", "110", "PATH=/run/busybox", resolved)
	if _, err := os.Stat("/sys/class/net/port1.20"); err != nil {
		t.Log("this kernel has no VLANs")
	}
}

func compareLines(t *testing.T, native string, want, got []string) {
	t.Helper()
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" || len(want) == 0 {
		t.Errorf("-%s +pvelens:\n%s", native, diff)
	}
}

func compareInterfaces(t *testing.T, interfaces []facts.Interface) {
	type link struct {
		Ifname, Master string
		MTU            int
		Linkinfo       struct {
			Kind string           `json:"info_kind"`
			Data struct{ ID int } `json:"info_data"`
		}
		Addresses []struct {
			Local     string
			Prefixlen int
		} `json:"addr_info"`
	}
	var want, got []string
	for _, l := range nativeJSON[[]link](t, "ip -j -d address") {
		var addresses []string
		for _, a := range l.Addresses {
			addresses = append(addresses, fmt.Sprint(a.Local, "/", a.Prefixlen))
		}
		want = append(want, fmt.Sprintln(l.Ifname, l.Master, l.MTU, addresses, l.Linkinfo.Kind == "bridge", l.Linkinfo.Kind == "bond", l.Linkinfo.Data.ID))
	}
	states := map[string]machine.LinkState{"br0": machine.Up, "unplugged": machine.NoCarrier, "off": machine.Down}
	for _, i := range interfaces {
		got = append(got, fmt.Sprintln(i.Name, i.PortOf, i.MTU, i.Addresses, i.Kind == machine.Bridge, i.Kind == machine.Bond, i.VLAN))
		if state, known := states[i.Name]; known && i.State != state {
			t.Errorf("%s is %s, want %s", i.Name, i.State, state)
		}
	}
	compareLines(t, "ip address", want, got)
}

func compareRoutes(t *testing.T, routes []facts.Route) {
	type route struct {
		Type, Dst, Gateway, Dev, Table string
		Metric                         *int64
	}
	var want, got []string
	for _, r := range nativeJSON[[]route](t, "ip -j route show table all") {
		if r.Table != "local" {
			want = append(want, fmt.Sprintln(r.Type, r.Dst, []string{r.Gateway}, []string{r.Dev}, r.Table, show.Count(r.Metric, "")))
		}
	}
	for _, r := range routes {
		got = append(got, fmt.Sprintln(r.Type, r.Destination, r.Gateways, r.Interfaces, r.Table, show.Count(r.Metric, "")))
	}
	compareLines(t, "ip route", want, got)
}

func compareMounts(t *testing.T, mounts []facts.Mount) {
	type table struct {
		Filesystems []struct{ Target, Source, Fstype, Options string }
	}
	line := func(target, source, kind string, readOnly bool) string {
		if !strings.HasPrefix(target, "/run/lab/") || strings.Contains(target, "secret") {
			source = "" // findmnt resolves devices, and shows secrets
		}
		return fmt.Sprintln(target, source, kind, readOnly)
	}
	var want, got []string
	for _, m := range nativeJSON[table](t, "findmnt --json --list --nofsroot").Filesystems {
		want = append(want, line(m.Target, m.Source, m.Fstype, strings.HasPrefix(m.Options, "ro")))
	}
	for _, m := range mounts {
		got = append(got, line(m.Target, m.Source, m.Type, m.ReadOnly))
	}
	compareLines(t, "findmnt", want, got)
}
