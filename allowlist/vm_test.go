package allowlist

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestAVMIsSentOnlyItsOwnCommands(t *testing.T) {
	var others []string
	for _, f := range forms {
		words := fill(f.Argv, 0)
		c, err := Check(Both, words...)
		if err != nil {
			t.Fatal(err)
		}
		vmid, _ := strconv.Atoi(samples["{vmid}"][0])
		inner, line := c.InVM(vmid), c.WireToVM(vmid, AsIs, 1)
		if f.SentTo(VM) != (line != "") {
			t.Errorf("%s: SentTo is %v, but the line is %.60q", f.ID, f.SentTo(VM), line)
		}
		if !strings.HasPrefix(c.Line(), "/usr/sbin/qm guest exec ") {
			if inner != nil || line != "" {
				others = append(others, f.ID)
			}
			continue
		}
		outer := argv{"/usr/sbin/qm", "guest", "exec", strconv.Itoa(vmid), "--timeout", strconv.Itoa(int(f.TimeoutInVM().Seconds())), "--"}
		if !slices.Equal(slices.Concat(outer, inner), words) || f.TimeoutInVM() == 0 {
			t.Errorf("%s: runs %.20q for %s", f.ID, inner, f.TimeoutInVM())
		}
		if !slices.Equal(unquote(line), append(f.vmPrefix(AsIs, 1), inner...)) {
			t.Errorf("%s: the line has other arguments than were checked", f.ID)
		}
		for _, b := range []Become{AsIs, Sudo, ViaGate} {
			if c.WireToVM(vmid+1, b, 1) != "" || c.WireToVM(0, b, 1) != "" {
				t.Errorf("%s is rendered for another VM with become = %s", f.ID, b)
			}
		}
	}
	if want := []string{"host-macs", "probe", "lock-probe", "gate-version"}; !slices.Equal(others, want) {
		t.Errorf("a VM is also sent %q, want %q", others, want)
	}
	if line := (Command{}).WireToVM(110, Sudo, 1); line != "" {
		t.Errorf("the zero Command is rendered as %q", line)
	}
}

// Owners' sudo rules and installed gates depend on these lines.
func TestWireToVM(t *testing.T) {
	const env = "/usr/bin/env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin LC_ALL=C.UTF-8 "
	c, err := Check(VM, ByID("qemu-route-rules").Words("110")...)
	if err != nil {
		t.Fatal(err)
	}
	for b, want := range map[Become]string{
		AsIs:    env + "/usr/bin/timeout -k 2 30 ip -4 rule show",
		Sudo:    "/usr/bin/sudo -n -- " + env + "/usr/bin/timeout -k 2 30 ip -4 rule show",
		ViaGate: "/usr/sbin/qm guest exec 110 --timeout 10 -- ip -4 rule show",
	} {
		if got := c.WireToVM(110, b, 3); got != want {
			t.Errorf("become = %s: got %s, want %s", b, got, want)
		}
	}
}
