package cluster

import (
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
)

func TestGuestSetupFromConfigurations(t *testing.T) {
	var text strings.Builder
	for file, lines := range map[string][]string{
		"lxc/101":         {"ostype: debian", "lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file", "lxc.mount.entry: /srv srv none bind", "dev0: /dev/dri/card0,gid=44"},
		"lxc/102":         {"ostype: alpine", "unprivileged: 1", "mp0: /tank/media,mp=/media"},
		"qemu-server/103": {"ostype: win11", "hostpci0: mapping=gpu", "usb0: spice", "serial0: socket", "scsi1: /dev/disk/by-id/ata-X,size=4T"},
	} {
		for _, line := range lines {
			text.WriteString("/etc/pve/nodes/pve1/" + file + ".conf:" + line + "\n")
		}
	}
	configs, _, err := parse.GuestConfigs([]byte(text.String()))
	if err != nil {
		t.Fatal(err)
	}
	for vmid, want := range map[int]string{
		101: `{"os_type":"debian","privileged":true,"devices":["dev0 /dev/dri/card0","lxc.mount.entry /dev/net/tun"],"onboot":false}`,
		102: `{"os_type":"alpine","privileged":false,"onboot":false}`,
		103: `{"os_type":"win11","privileged":false,"devices":["hostpci0 mapping gpu","scsi1 /dev/disk/by-id/ata-X"],"onboot":false}`,
		104: `{}`,
	} {
		if got, _ := toolkit.Encode(model.SetupOf(model.ConfigOf(configs, vmid))); string(got) != want {
			t.Errorf("%d: got %s, want %s", vmid, got, want)
		}
	}
}

func TestListGuestsObservesAddressesOnRequest(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	concise := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{"name":"homeassistant"}`)
	if g := concise.Items[0]; len(g.Addresses) > 0 || !slices.Equal(g.Devices, []string{"usb0 10c4:ea60"}) || !strings.Contains(concise.Hint, "DHCP") {
		t.Errorf("got %+v, with the note %q", g.GuestSetup, concise.Hint)
	}
	named := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{"name":"homeassistant","fields":"name,address"}`)
	if got := named.Items[0].Addresses; !slices.Equal(got, []string{"192.168.1.21"}) {
		t.Errorf("got %v", got)
	}
}

func TestListGuestsHasTheColumnsOfGuests(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	got := harness.Ask(t, env, `list_guests {"name":"pihole","fields":"dhcp,agent,autostart,vlan,bridge,mac,storage,waits_ratio,cpu_count"}`)
	const want = `{"dhcp":false,"agent":false,"autostart":true,"vlan":[],"bridge":["vmbr0"],"mac":["bc:24:11:5e:00:65"],"storage":["local-zfs"],"waits_ratio":0.0008,"cpu_count":1}`
	if !strings.Contains(got, want) {
		t.Errorf("got %s", got)
	}
	if got := harness.Ask(t, env, `list_guests {"name":"homeassistant","detail":"detailed"}`); !strings.Contains(got, `"agent":true`) {
		t.Errorf("got %s", got)
	}
}

func TestListGuestsDropsColumnsBeforeRows(t *testing.T) {
	env := collecttest.Replay(t, harness.Generate(harness.Size{Nodes: 2, Guests: 200, Seed: 7}), fixtures.Options{})
	l := harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`)
	if l.Truncated || l.Items[0].OSType != "" || !strings.Contains(l.Hint, "os_type") {
		t.Errorf("got %+v, %+v and the note %q", l.Page, l.Items[0], l.Hint)
	}
}
