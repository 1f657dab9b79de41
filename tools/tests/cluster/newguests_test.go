package cluster

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

func TestFreeAddressesComeWithWhatANewGuestNeeds(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.entries["pve1/root/etc/pve/datacenter.cfg"] = "next-id: lower=200,upper=203\n"
	for vmid, gateway := range map[int]string{103: "10.0.0.254", 104: "10.0.0.2", 105: "10.0.0.2"} {
		l.guests[vmid] = &addressGuest{kind: "lxc", name: "old", status: "stopped", config: "net0: name=eth0,bridge=vmbr0,ip=10.0.0.9/24,gw=" + gateway}
	}
	got := l.suggest(`{"network":"10.0.0.20-29","count":3}`).(*addresses.FreeList).NewGuests
	want := []model.NewGuest{
		{VMID: 200, Address: "10.0.0.20/24", Gateway: "10.0.0.2", Bridge: "vmbr0"},
		{VMID: 202, Address: "10.0.0.21/24", Gateway: "10.0.0.2", Bridge: "vmbr0"},
		{Address: "10.0.0.22/24", Gateway: "10.0.0.2", Bridge: "vmbr0"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func (l *addressLab) newGuests(args string) *addresses.FreeList {
	l.t.Helper()
	return l.suggest(args).(*addresses.FreeList)
}

func vmidsOf(list *addresses.FreeList) []int {
	return show.Each(list.NewGuests, func(g model.NewGuest) int { return g.VMID })
}

// The guests are 101, 102 and 201.
func TestVMIDsFollowTheDatacentersRules(t *testing.T) {
	t.Parallel()
	const used = "300\n100-104\n106\n\n109-107\nrubbish\n200-250\n"
	for options, want := range testbed.QuickEntries(3, map[string][]int{
		"":                                          {100, 103},
		"next-id: unique=0":                         {100, 103},
		"next-id: enforce=1":                        {100, 103},
		"next-id: unique=1":                         {105, 107},
		"next-id: enforce=1,unique=1":               {105, 107},
		"next-id: lower=200,unique=Yes":             {251, 252},
		"next-id: lower=299,upper=301,unique=1":     {299, 0},
		"next-id: lower=1000000":                    {0, 0},
		"next-id: lower=5":                          {100, 103},
		"#next-id: lower=700":                       {100, 103},
		"next-id: lower=700\nnext-id: upper=102":    {100, 0},
		"next-id: lower=999999999,upper=2000000000": {999999999, 0},
	}) {
		for _, level := range []allowlist.Reach{allowlist.Reports, allowlist.Guests} {
			l := newAddressLab(t)
			l.entries["pve1/root/etc/pve/datacenter.cfg"] = "keyboard: de\n" + options + "\n"
			l.entries["pve1/root/etc/pve/virtual-guest/used-guest-ids"] = used
			env := l.env()
			_, profile := collecttest.Behind(t, env)
			profile.Allow = string(level)
			list := harness.MustCall[*addresses.FreeList](t, env, "find_free_address", `{"count":2}`)
			if got := vmidsOf(list); !slices.Equal(got, want) || list.VMIDsUsedUp != (want[1] == 0) {
				t.Errorf("%q at the level %s: got %v, want %v: %s", options, level, got, want, list.VMIDNote)
			}
		}
	}
}

func TestNoVMIDIsGuessed(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(*addressLab){
		"a failed read":     func(l *addressLab) { l.failing = "vmid-rules" },
		"no cluster files":  func(l *addressLab) { l.entries["pve1/vmid-rules.out"] = "" },
		"an unknown option": func(l *addressLab) { l.entries["pve1/root/etc/pve/datacenter.cfg"] = "next-id: lower=200,step=10\n" },
		"an invalid value":  func(l *addressLab) { l.entries["pve1/root/etc/pve/datacenter.cfg"] = "next-id: lower=2.5\n" },
	} {
		l := newAddressLab(t)
		spoil(l)
		list := l.newGuests(`{}`)
		if !slices.Equal(vmidsOf(list), []int{0}) || !strings.Contains(list.VMIDNote, "could not be read") || list.VMIDsUsedUp {
			t.Errorf("%s: got %+v: %s", name, list.NewGuests, list.VMIDNote)
		}
	}
}

func TestSettingsShowTheRulesForVMIDs(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.entries["pve1/root/etc/pve/datacenter.cfg"] = "next-id: enforce=1,unique=1\n"
	l.entries["pve1/root/etc/pve/virtual-guest/used-guest-ids"] = "100-104\n"
	l.expect(harness.Tool("get_settings"), `{"topic":"datacenter"}`, "enforce=1", "unique=1", "105")
}
