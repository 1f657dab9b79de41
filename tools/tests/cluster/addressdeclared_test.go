package cluster

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/profiles"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

// followAdvice puts the line that pvelens prints into the profile.
func (l *addressLab) followAdvice() {
	l.t.Helper()
	line := l.ip("10.0.0.99", "shows no sign of use").(*addresses.AddressReport).Declaration
	var entries []string
	err := json.Unmarshal([]byte(strings.TrimPrefix(line, "no_other_addresses = ")), &entries)
	if err == nil {
		l.declared, err = profiles.ParseDeclaredGuests(entries)
	}
	if err != nil {
		l.t.Fatalf("%q: %v", line, err)
	}
}

// newDeclaredLab has a stopped VM and a stopped Docker guest, which were never read.
func newDeclaredLab(t *testing.T) *addressLab {
	l := newAddressLab(t)
	l.guests[104] = &addressGuest{kind: "lxc", name: "plex",
		config: "features: keyctl=1,nesting=1\nunprivileged: 1\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:04,ip=10.0.0.20/24"}
	l.stop(104, 201)
	l.followAdvice()
	return l
}

func TestADeclarationReachesFree(t *testing.T) {
	l := newDeclaredLab(t)
	if r := l.ip("10.0.0.99", "is free", "declares no other address for apps and plex"); !r.Head().Complete {
		t.Errorf("%+v", r)
	}
	l.suggest(`{"count":2}`, "2 addresses are free", "declares no other address for apps and plex")
	l.ip("10.0.0.20", "is in use: CT 104")
	l.task("qmstart", 201)
	l.task("vzdump", 104)
	l.task("qmrestore", 202)
	l.ip("10.0.0.99", "is free")

	l.declared = l.declared[:1]
	l.ip("10.0.0.99", "One stopped VM could have it: apps.", "VM 201 (apps) has no known address", `["104 plex bc:24:11:00:01:04 `)
}

func TestWhatIsReadOutranksADeclaration(t *testing.T) {
	l := newDeclaredLab(t)
	l.task("qmstart", 201)
	l.guests[201].status = "running"
	l.ip("10.0.0.61", "is in use: VM 201")
	l.stop(201)
	l.task("qmstart", 201) // a run that was not read
	l.ip("10.0.0.61", "is reserved: last used by VM 201")
	l.ip("10.0.0.99", "is free")
}

func TestADeclarationPassesToNoOtherGuest(t *testing.T) {
	edit := func(old, new string) func(*addressLab) {
		return func(l *addressLab) { l.guests[201].config = strings.Replace(l.guests[201].config, old, new, 1) }
	}
	for name, c := range map[string]struct {
		change func(*addressLab)
		notice string
	}{
		"a clone in its VMID":    {edit("02:01", "09:09"), "another network device"},
		"a second device":        {edit("net0", "net1: virtio=BC:24:11:00:09:09,bridge=vmbr0\nnet0"), "another network device"},
		"a card of the node":     {edit("net0", "hostpci0: 0000:01:00.0\nnet0"), "another network device"},
		"a new VM, same MAC":     {edit("ctime=17", "ctime=18"), "created later"},
		"another name":           {func(l *addressLab) { l.guests[201].name = "other" }, "another name"},
		"a restore":              {func(l *addressLab) { l.task("qmrestore", 201) }, "restored"},
		"a rollback":             {func(l *addressLab) { l.task("qmrollback", 201) }, "rolled back"},
		"a new container, alike": {func(l *addressLab) { l.task("vzcreate", 104); l.task("vzstart", 104) }, "created"},
		"its name in a new VMID": {func(l *addressLab) { l.guests[105] = l.guests[104]; delete(l.guests, 104) }, "another VMID"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newDeclaredLab(t)
			c.change(l)
			l.ip("10.0.0.99", "shows no sign of use", "no_other_addresses does not apply to", c.notice)
			l.followAdvice()
			l.ip("10.0.0.99", "is free")
			vmids := map[int]bool{}
			for _, g := range l.declared {
				vmids[g.VMID] = true
			}
			if len(vmids) != len(l.declared) {
				t.Errorf("an outdated entry remains: %v", l.declared)
			}
		})
	}
}

func TestADeclarationIsOnlyForAStoppedGuest(t *testing.T) {
	l := newDeclaredLab(t)
	l.guests[201].config += "\nlock: suspended\nvmstate: local:201/vm-201-state-suspend.raw"
	l.ip("10.0.0.99", "shows no sign of use", "!no_other_addresses")
}

func TestAnIncompleteAddressHasAProblem(t *testing.T) {
	l := newAddressLab(t)
	l.stop(201)
	for tool, args := range map[string]string{"check_ip_availability": `{"address":"10.0.0.99"}`, "find_free_address": `{}`} {
		if head := l.expect(harness.Tool(tool), args).Head(); head.Complete || !strings.Contains(fmt.Sprint(head.Problems), "VM 201 (apps)") {
			t.Errorf("%s: %+v", tool, head)
		}
	}
	if head := l.expect(addresses.MachineAddressTool, `{"name":"apps"}`).Head(); head.Complete || len(head.Problems) == 0 {
		t.Errorf("%+v", head)
	}
}

func TestASearchWithinARange(t *testing.T) {
	l := newAddressLab(t)
	for args, want := range map[string][]string{
		`{"network":"10.0.0.110-113","count":4}`:                   {"10.0.0.110", "10.0.0.112", "10.0.0.113"},
		`{"network":"10.0.0.9-10.0.0.20","count":2}`:               {"10.0.0.9", "10.0.0.10"},
		`{"network":"10.0.0.20-22","after":"10.0.0.21","count":2}`: {"10.0.0.22"},
		`{"network":"10.0.0.20-22","after":"10.0.0.2"}`:            {"10.0.0.20"},
		`{"network":"10.0.0.20-22","after":"10.0.0.22"}`:           {},
		`{"network":"10.0.0.254-255","count":2}`:                   {"10.0.0.254"},
	} {
		if got := l.suggest(args).(*addresses.FreeList).Free; !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", args, got, want)
		}
	}
	for text, want := range map[string]string{"10.0.0.40-20": "ends before", "10.0.0.9-10.0.1.9": "outside permitted", "10.0.0.1-2,10.0.0.5-6": "only one range"} {
		if _, err := harness.Call(t, l.env(), "find_free_address", `{"network":"`+text+`"}`); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestADeclarationIsOfferedBesideAnotherDoubt(t *testing.T) {
	l := newAddressLab(t)
	l.runDocker("macvlan")
	l.loseLayer()
	addStoppedVM := func(vmid int) {
		l.guests[vmid] = &addressGuest{kind: "qemu", name: "old", status: "stopped", config: fmt.Sprintf("net0: virtio=BC:24:11:00:03:%02d,bridge=vmbr0", vmid%100)}
	}
	addStoppedVM(300)
	l.ip("10.0.0.99", "Docker cannot inspect", "A stopped guest is in doubt too. If that guest has", `no_other_addresses = ["300 old `)
	l.followAdvice()
	l.ip("10.0.0.99", "Docker cannot inspect", "!no_other_addresses")

	for vmid := 301; vmid < 320; vmid++ {
		addStoppedVM(vmid)
	}
	if r := l.ip("10.0.0.99").(*addresses.AddressReport); r.Declaration != "" || !strings.Contains(r.DeclarationNote, "detail=detailed") {
		t.Errorf("a concise answer has %+v", r.AddressAdvice)
	}
	l.expect(harness.Tool("check_ip_availability"), `{"address":"10.0.0.99","detail":"detailed"}`, "If those guests have", `"319 old `)

	l.guests[319].name = strings.Repeat("long-name.", 12) + "lan"
	l.ip("10.0.0.99", "pvelens init --no-other-addresses 301,302,", "!no_other_addresses = ")
}

func TestAnOverlongDeclarationIsLeftToInit(t *testing.T) {
	l := newAddressLab(t)
	l.guests[201].name = strings.Repeat("long-name.", 12) + "lan"
	l.stop(201)
	l.ip("10.0.0.99", "shows no sign of use", "pvelens init --no-other-addresses 201", "!no_other_addresses = ")
}
