package allowlist

import (
	"slices"
	"strings"
	"testing"
)

// wrapped returns a command as each of the prefixes wraps it.
func wrapped(f Form) []argv {
	limited := slices.Concat(timeoutWords, argv{"10"})
	all := []argv{
		f.Argv,
		slices.Concat(guestWords, limited, sudoWords, f.MemoryLimit(), f.Argv),
		slices.Concat(runtimeWords, limited, f.Argv),
	}
	if f.Argv[0] == "/usr/bin/lxc-attach" { // no VM gets it
		return all
	}
	return append(all, slices.Concat(f.vmPrefix(Sudo, 1), f.commands()[len(f.commands())-1]))
}

func TestEveryArgumentIsAccountedFor(t *testing.T) {
	for _, f := range forms {
		for _, words := range wrapped(f) {
			if _, err := unwrap(words); err != nil {
				t.Errorf("%s: %v", f.ID, err)
				break
			}
		}
	}
}

// A host's PATH chooses only its container runtime.
func TestProgramsOnHostsHaveAbsolutePaths(t *testing.T) {
	for _, f := range forms {
		onHost := f.commands()[0]
		if slices.Contains(onHost, GuestPath) { // it sets its own
			onHost = onHost[:1]
		}
		arguments, _ := f.Arguments()
		for _, a := range arguments {
			isRuntime := f.Role == Docker && (a.Text == "docker" || a.Text == "podman")
			if a.Kind == ProgramArgument && slices.Contains(onHost, a.Text) && !isRuntime {
				t.Errorf("%s: runs %s from the PATH", f.ID, a.Text)
			}
		}
	}
}

// Without --noproxy, pvesh would connect to other nodes as root.
func TestPveshNeverProxies(t *testing.T) {
	for _, f := range forms {
		if i := slices.Index(f.Argv, "/usr/bin/pvesh"); i >= 0 && f.Argv[i+1] != "--noproxy" {
			t.Errorf("%s: lacks --noproxy", f.ID)
		}
	}
}

// With -s, lxc-attach starts a program of the node. Only -f keeps the container's variables from it.
func TestProgramsOfTheNodeGetNoConfigurationOfAContainer(t *testing.T) {
	for _, f := range forms {
		onHost := f.commands()[0]
		if !slices.Contains(onHost, "/usr/bin/lxc-attach") || !slices.Contains(onHost, "-s") {
			continue
		}
		if i := slices.Index(onHost, "-f"); i < 0 || onHost[i+1] != "/dev/null" {
			t.Errorf("%s: lacks -f /dev/null", f.ID)
		}
	}
}

// The table permits nothing that no command needs.
func TestEveryRowIsNeeded(t *testing.T) {
	for i, p := range programs {
		if !strings.HasSuffix(p.why, ".") || len(p.operands) == 0 {
			t.Errorf("%s: needs operands, and a sentence on why it only reads", p.name)
		}
		commands, options := commandsThatRun(p.name), strings.Fields(p.options)
		for j, option := range options {
			programs[i].options = strings.Join(slices.Delete(slices.Clone(options), j, j+1), " ")
			if accountsForAll(commands) {
				t.Errorf("%s: no command uses %s", p.name, option)
			}
		}
		programs[i] = p
		for j, operands := range p.operands {
			programs[i].operands = slices.Delete(slices.Clone(p.operands), j, j+1)
			if accountsForAll(commands) {
				t.Errorf("%s: no command uses %q", p.name, operands)
			}
		}
		programs[i] = p
	}
}

func commandsThatRun(program string) (commands []argv) {
	runs := func(word string) bool { return word == program || strings.HasSuffix(word, "/"+program) }
	for _, f := range forms {
		for _, words := range wrapped(f) {
			if slices.ContainsFunc(words, runs) {
				commands = append(commands, words)
			}
		}
	}
	return commands
}

// accountsForAll reports whether the table covers all of the commands.
func accountsForAll(commands []argv) bool {
	for _, words := range commands {
		if _, err := unwrap(words); err != nil {
			return false
		}
	}
	return true
}

func TestCommandsThatWriteAreNotAccountedFor(t *testing.T) {
	for _, line := range []string{
		"/usr/sbin/iptables -w 2 -v -S FORWARD -Z",
		"/usr/sbin/iptables -w 2 -vZ -S FORWARD",
		"/usr/sbin/iptables -w -Z -S FORWARD",
		"/usr/sbin/iptables -v--zero -S FORWARD",
		"/usr/bin/find /dev -delete",
		"/usr/bin/find /dev -ls -fls /tmp/x",
		"/usr/bin/find /dev -ok rm {} ;",
		"/usr/bin/find /dev -name -name -delete",
		"/usr/bin/find /var/log -exec rm {} +",
		"/usr/bin/find /var/log -exec tail {} ;",
		"/usr/bin/find /var/log -exec grep x {} ;",
		"/usr/bin/find /var/log -exec grep -q x {} ; -delete",
		"/usr/bin/find /dev -exec grep -q x {} ;",
		"/usr/bin/find /var/log -exec tail -f {} +",
		"/usr/bin/find /var/log -exec tail {} + -delete",
		"/usr/bin/find /var/log -exec stat -c ; -delete -exec stat {} +",
		"/usr/bin/find /var/log -exec {} +",
		"/usr/bin/find /dev -exec tail {} +",
		"/usr/bin/find / -exec reboot ;",
		"/usr/bin/find / -exec systemctl stop docker ;",
		"/usr/bin/find / -exec tail /dev/watchdog ;",
		"/usr/bin/find / -exec tail /etc/{} ;",
		"/usr/bin/find / -exec df ; -delete",
		"docker container logs --details {cid}",
		"/usr/bin/journalctl --no-pager --vacuum-size=1",
		"/usr/bin/journalctl --since --rotate",
		"/usr/bin/journalctl --quiet=1",
		"/bin/systemctl stop pveproxy",
		"/bin/systemctl show",
		"/bin/date 010100002020",
		"/bin/ip -j addr flush",
		"/bin/ip -j addr show up",
		"/sbin/zpool status -c upath {pool}",
		"/sbin/zpool destroy {pool}",
		"/usr/bin/dpkg --purge pve-manager",
		"/usr/bin/pvesh --noproxy get /nodes/{node}/replication",
		"/usr/bin/pvesh --noproxy set /cluster/resources",
		"/usr/sbin/smartctl -n never -H /dev/{disk}",
		"/usr/sbin/smartctl -n=standby -H /dev/{disk}",
		"/usr/bin/prlimit --as=1 --pid 1",
		"/usr/bin/prlimit --as=1 /bin/rm /etc/hosts",
		"/usr/bin/env LD_PRELOAD=/tmp/x /bin/true lock-probe",
		"/usr/bin/lxc-attach -n {vmid} --clear-env -- sh -c reboot",
		"/usr/bin/lxc-attach -n {vmid} -e -- df",
		"/usr/bin/lxc-attach -n {vmid} -s NETWORK -- df",
		"/usr/bin/lxc-attach -n {vmid} -L /etc/hosts -- df",
		"/usr/bin/lxc-attach -n {vmid} --keep-env -- df",
		"/usr/sbin/pct exec {vmid} -- df",
		"/usr/bin/lxc-attach -n {vmid} --clear-env -- timeout 8 docker rm {container}",
		"/usr/bin/lxc-attach -n {vmid} --clear-env --",
		"/usr/sbin/qm guest exec {vmid} -- --timeout 1 true lock-probe",
		"docker --host tcp://other ps",
		"/tmp/grep x /etc/hosts",
		"/bin/grep x relative",
		"/bin/grep -R x /dev",
		"/usr/bin/head -c 1 /dev/watchdog",
		"/usr/bin/head -c 1 /sys/class/zram-control/hot_add",
		"/bin/grep - /etc/hosts",
		"",
	} {
		if _, err := unwrap(strings.Fields(line)); err == nil {
			t.Errorf("the table accounts for %q", line)
		}
	}
}

func TestAnyFurtherOptionIsNoticed(t *testing.T) {
	for _, f := range forms {
		t.Run(f.ID, func(t *testing.T) {
			QuickOneIn(t, 8)
			for i := 1; i <= len(f.Argv); i++ {
				if _, err := unwrap(slices.Insert(slices.Clone(f.Argv), i, "-Z")); err == nil {
					t.Errorf("%s: -Z passes as argument %d", f.ID, i)
				}
			}
		})
	}
}

func TestArgumentsAreClassified(t *testing.T) {
	got, err := unwrap(strings.Fields("/usr/bin/lxc-attach -n {vmid} --clear-env -- grep -sm1 --include=a ^b /etc"))
	want := []Argument{
		{"lxc-attach", ProgramArgument, "", "lxc-attach"},
		{"lxc-attach", OptionArgument, "", "-n"},
		{"lxc-attach", OptionArgument, "-n", "{vmid}"},
		{"lxc-attach", OptionArgument, "", "--clear-env"},
		{"lxc-attach", OptionArgument, "", "--"},
		{"grep", ProgramArgument, "", "grep"},
		{"grep", OptionArgument, "", "-s"},
		{"grep", OptionArgument, "", "-m"},
		{"grep", ValueArgument, "-m", "1"},
		{"grep", OptionArgument, "", "--include"},
		{"grep", PathArgument, "--include", "a"},
		{"grep", PatternArgument, "", "^b"},
		{"grep", PathArgument, "", "/etc"},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}
