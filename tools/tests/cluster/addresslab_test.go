package cluster

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

// An addressLab is a node on 10.0.0.0/24 that changes between calls. Like separate processes, those share
// only their state directory.
type addressLab struct {
	// edit changes the profile after it was opened. It may be nil.
	edit func(*profiles.Profile) error

	t        *testing.T
	now      time.Time
	history  string
	reserved []profiles.AddressRange
	declared []profiles.DeclaredGuest
	vms      []profiles.VM
	// permitted are further networks, which come first in the profile.
	permitted []string
	guests    map[int]*addressGuest
	entries   map[string]string
	// kernel, if set, is called for each ping and each read of the neighbour table, and returns that table.
	kernel func(command string) string
	// failing, if set, is how the IDs begin of the commands that time out.
	failing string
	// refused, if set, is the ID of a command that the gate does not know. wasRefused says that it was sent.
	refused    string
	wasRefused atomic.Bool
}

type addressGuest struct{ kind, name, status, config, address, services string }

const labTasks = "pve1/root/var/log/pve/tasks/index"

// newAddressLab has a static container, a container with a lease, and a VM that sets its own address.
func newAddressLab(t *testing.T) *addressLab {
	l := &addressLab{t: t, now: time.Date(2027, 1, 3, 12, 0, 0, 0, time.UTC), history: t.TempDir(), entries: map[string]string{}}
	l.guests = map[int]*addressGuest{
		101: {"lxc", "dns", "running", "net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:01,ip=10.0.0.111/24", "10.0.0.111", ""},
		102: {"lxc", "media", "running", "net0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:02,ip=dhcp", "10.0.0.40", ""},
		201: {"qemu", "apps", "running", "agent: 1\nostype: l26\nmeta: ctime=1700000000\nnet0: virtio=BC:24:11:00:02:01,bridge=vmbr0", "10.0.0.61", ""},
	}
	l.task("qmstart", 201)
	return l
}

// task logs a task a minute from now, and lets two minutes pass.
func (l *addressLab) task(kind string, vmid int) {
	at := l.now.Add(time.Minute).Unix()
	l.entries[labTasks] += fmt.Sprintf("UPID:pve1:00000001:00000001:%X:%s:%d:root@pam: %X OK\n", at, kind, vmid, at+1)
	l.now = l.now.Add(2 * time.Minute)
}

func (l *addressLab) stop(vmids ...int) {
	for _, vmid := range vmids {
		l.guests[vmid].status = "stopped"
	}
	l.now = l.now.Add(72 * time.Hour)
}

func (l *addressLab) env() *session.Env {
	const pve = "pve1/root/etc/pve/"
	files := map[string]string{"now": l.now.Format(time.RFC3339) + "\n"}
	files[pve+".rrd"] = fmt.Sprintf("pve2-node/pve1:8640000::%d:0.3:2:0.1:0:25276026880:1059790848:0:0:270553174016:22279991296:0:0\n", l.now.Unix())
	var list []string
	for _, vmid := range slices.Sorted(maps.Keys(l.guests)) {
		g := l.guests[vmid]
		list = append(list, fmt.Sprintf(`"%d":{"node":"pve1","type":%q,"version":1}`, vmid, g.kind))
		files[pve+".rrd"] += fmt.Sprintf("pve2.3-vm/%d:864000:%s:%s:0:%d:2:0:536870912:417792:8350298112:2109440:1:1:0:0\n", vmid, g.name, g.status, l.now.Unix())
		files[fmt.Sprintf("%snodes/pve1/%s/%d.conf", pve, show.Either(g.kind == "lxc", "lxc", "qemu-server"), vmid)] = show.Either(g.kind == "lxc", "hostname: ", "name: ") + g.name + "\n" + g.config + "\n"
		if g.status != "running" {
			continue
		}
		files[fmt.Sprintf("pve1/root/evidence/guest-%d-services.txt", vmid)] = "address " + g.address + "\ninit.scope systemd boot\n" + g.services
		if g.kind == "lxc" {
			files["pve1/lxc-services.out"] += fmt.Sprintf("/proc/1%d/cgroup:0::/lxc/%[1]d/ns/init.scope\n/proc/1%[1]d/status:NSpid:\t1%[1]d\t1\n", vmid)
		}
	}
	files["pve1/qemu-services+201.inner.out"] = "/proc/1/cgroup:0::/init.scope\n/etc/mtab: / ext4\n"
	files["pve1/qemu-interfaces+pve1+201.out"] = fmt.Sprintf(`{"result":[{"name":"eth0","hardware-address":"bc:24:11:00:02:01",`+
		`"ip-addresses":[{"ip-address":%q,"ip-address-type":"ipv4","prefix":24}]}]}`+"\n", l.guests[201].address)
	files[pve+".vmlist"] = `{"version":1,"ids":{` + strings.Join(list, ",") + "}}\n"
	maps.Copy(files, l.entries)
	env := collecttest.Replay(l.t, scenarios.Variant(l.t, "address-agent", files), fixtures.Options{Spoil: l.askKernel})
	backend, _ := env.Open("") // a replay always opens
	backend.Source, backend.History = "", l.history
	_, profile := collecttest.Behind(l.t, env)
	profile.PermittedNetworks, profile.ReservedAddresses = show.Each(append(l.permitted, "10.0.0.0/24"), netip.MustParsePrefix), l.reserved
	profile.NoOtherAddresses, profile.VMs = l.declared, l.vms
	backend.Reload = func() (*profiles.Profile, error) {
		edited := *profile
		if l.edit == nil {
			return &edited, nil
		}
		return &edited, l.edit(&edited)
	}
	return env
}

func (l *addressLab) askKernel(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	switch {
	case l.failing != "" && strings.HasPrefix(c.ID(), l.failing):
		return fixtures.Answer{Exit: 124}
	case c.ID() == l.refused:
		l.wasRefused.Store(true)
		return fixtures.GateRefusal()
	case l.kernel == nil:
	case c.ID() == "ping":
		l.kernel(c.ID())
	case c.ID() == "neighbours":
		a.Stdout = []byte(l.kernel(c.ID()))
	}
	return a
}

func (l *addressLab) declare(first, last string) {
	l.reserved = append(l.reserved, profiles.AddressRange{First: netip.MustParseAddr(first), Last: netip.MustParseAddr(last)})
}

// expect calls a tool, whose screen must have all the texts, and none of those that begin with "!".
func (l *addressLab) expect(tool toolkit.Tool, args string, texts ...string) show.Tabler {
	l.t.Helper()
	result, err := tool.Call(l.t.Context(), l.env(), []byte(args))
	if err != nil {
		l.t.Fatal(err)
	}
	var screen strings.Builder
	if err := (show.Terminal{}).Print(&screen, result.Tables()...); err != nil {
		l.t.Fatal(err)
	}
	for _, text := range texts {
		if part, isUnwanted := strings.CutPrefix(text, "!"); strings.Contains(strings.Join(strings.Fields(screen.String()), " "), part) == isUnwanted {
			l.t.Errorf("%s %s: want %q in\n%s%v", tool.Name, args, text, &screen, result.Head().Problems)
		}
	}
	return result
}

func (l *addressLab) ip(address string, texts ...string) show.Tabler {
	l.t.Helper()
	return l.expect(harness.Tool("check_ip_availability"), `{"address":"`+address+`"}`, texts...)
}

func (l *addressLab) suggest(args string, texts ...string) show.Tabler {
	l.t.Helper()
	return l.expect(harness.Tool("find_free_address"), args, texts...)
}

func (l *addressLab) observe() { l.expect(harness.Tool("list_addresses"), `{"observe":true}`) }
