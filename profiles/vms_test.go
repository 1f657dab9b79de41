package profiles

import (
	"os"
	"slices"
	"strings"
	"testing"
)

const beforeVMs = "[profiles.a]\nnodes = ['x']\n"

func TestEachVMHasItsOwnLogin(t *testing.T) {
	config := fileWith(t, "Host apps\n User anna\n")
	cfg, err := parse("p.toml", []byte(beforeVMs+"ssh_config = '"+config+`'
ssh_user = 'pvelens'
become = 'gate'
identity_file = '~/node'
vms.110.destination = 'apps'
[profiles.a.vms."Office/110"]
destination = 'apps:2222'
ssh_user = 'ben'
identity_file = '~/vm'
become = 'SUDO'
`))
	if err != nil {
		t.Fatal(err)
	}
	p, resolver := cfg.Profiles["a"], NewResolver(Env{Home: "/h", User: "me"})
	for cluster, want := range map[string][]string{
		"home":   {"apps", "anna", "/h/node", "none"},
		"office": {"ssh://apps:2222", "ben", "/h/vm", "sudo"},
	} {
		vm, _ := p.VM(cluster, 110)
		target, err := resolver.Resolve(t.Context(), p.ForVM(vm), vm.Destination)
		if err != nil {
			t.Fatal(err)
		}
		if got := []string{target.Name, target.User, target.IdentityFiles[0], p.ForVM(vm).Become}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", cluster, got, want)
		}
	}
	if vm, ok := p.VM("home", 111); ok {
		t.Errorf("VM 111 has %+v", vm)
	}
}

func TestMistakesInVMs(t *testing.T) {
	const table = "[profiles.a.vms.110]\ndestination = 'apps'\n"
	for text, want := range map[string]string{
		"vms = ['apps']":                                                "profiles.a.vms: expected a table for each VM",
		"vms.110 = 'apps'":                                              "expected a table for each VM",
		"vms.apps.destination = 'apps'":                                 "p.toml:3:1: profiles.a.vms.apps: the key must be a VMID",
		"vms.0110.destination = 'apps'":                                 "the key must be a VMID",
		"vms.110.become = 'sudo'":                                       "needs a destination",
		"vms.110.destination = 5":                                       "destination must be an SSH destination",
		"vms.110.destination = '-oX=y'":                                 "is not an SSH destination",
		"vms.110.user = 'anna'":                                         `unknown key "user"`,
		table + "become = true":                                         `profiles.a.vms.110: become must be "none", "sudo" or "gate"`,
		table + "ssh_user = '-l'":                                       "ssh_user must be a user name",
		table + "identity_file = 'key'":                                 "identity_file must be a path",
		table + "logs = true":                                           "logs is a key of the whole profile",
		"vms.111.destination = 'apps'\n" + table:                        "is also the destination of VM 110",
		"vms.'c/110'.destination = 'a'\nvms.'C/110'.destination = 'b'":  "is listed twice",
		"[profiles.b]\ndocker_hosts = ['n']\nvms.110.destination = 'a'": "needs nodes",
	} {
		if _, err := parse("p.toml", []byte(beforeVMs+text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestSavingAVMKeepsWhatTheOwnerWrote(t *testing.T) {
	const entry, other = `"c/110" = { destination = "me@apps", become = "sudo" }`, "[profiles.a.vms.111]\ndestination = 'b'\n"
	for before, after := range map[string]string{
		"# end\n":                 "vms." + entry + "\n# end\n",
		other:                     "vms." + entry + "\n" + other,
		"# VMs\n# vms.110 = {}\n": "# VMs\n# vms.110 = {}\nvms." + entry + "\n",
		`vms."c/110" = { destination = 'old' } # why`:           "vms." + entry + " # why",
		"[profiles.a.vms]\n111 = { destination = 'b' } # why\n": "[profiles.a.vms]\n111 = { destination = 'b' } # why\n" + entry + "\n",
		"[profiles.a.vms.'c/110']\ndestination = 'old' # why\n": "[profiles.a.vms.'c/110']\ndestination = \"me@apps\" # why\nbecome = \"sudo\"\n",
		"vms = {}\n": "vms = {}\n",
	} {
		path := fileWith(t, beforeVMs+before)
		err := Update{VMs: []VM{{Cluster: "c", VMID: 110, Destination: "me@apps", Become: "sudo"}}}.Apply(path, "a")
		if got, _ := os.ReadFile(path); string(got) != beforeVMs+after || (err != nil) != (before == after) {
			t.Errorf("%v: got\n%s\nwant\n%s", err, got, after)
		}
	}
}
