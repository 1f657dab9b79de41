package parse

import (
	"fmt"
	"regexp/syntax"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

// journalOf parses a message as journalctl prints it.
func journalOf(t *testing.T, program, message string) []JournalEvent {
	t.Helper()
	printed := strings.NewReplacer("\n", "\n      ", "\t", "        ").Replace(message)
	journal, notes, err := JournalEvents([]byte("1795953400.000000 pve1 " + program + ": " + printed + "\n"))
	if err != nil || notes != nil {
		t.Fatalf("%q: %v, %v", message, notes, err)
	}
	return journal.Events
}

// shortestMatches returns short texts that match re, covering each of its alternatives.
func shortestMatches(re *syntax.Regexp) (texts []string) {
	switch re.Op {
	case syntax.OpLiteral:
		return []string{string(re.Rune)}
	case syntax.OpAnyCharNotNL:
		return []string{"a"}
	case syntax.OpCharClass:
		for i := 0; i < len(re.Rune); i += 2 {
			if re.Rune[i] <= 'a' && 'a' <= re.Rune[i+1] {
				return []string{"a"}
			}
		}
		return []string{string(max(re.Rune[0], ' '))}
	case syntax.OpCapture, syntax.OpPlus:
		return shortestMatches(re.Sub[0])
	case syntax.OpAlternate:
		for _, sub := range re.Sub {
			texts = append(texts, shortestMatches(sub)...)
		}
		return texts
	case syntax.OpConcat:
		texts = []string{""}
		for _, sub := range re.Sub {
			var longer []string
			for _, tail := range shortestMatches(sub) {
				for _, head := range texts {
					longer = append(longer, head+tail)
				}
			}
			texts = longer
		}
		return texts
	}
	return []string{""}
}

// quotingMessages have a process name as their first operand, and a longer text, such as a file
// name, as their second.
var quotingMessages = []string{
	"%[1]s[4180]: segfault at 0 ip 0000000000401000 sp 00007ffc00000000 error 4 in %[2]s[401000+1000]",
	"%[1]s[4180] bad frame in rt_sigreturn frame:0 ip:1 sp:2 orax:3 in %[2]s[401000+1000]",
	"traps: %[1]s[4180] trap invalid opcode ip:401000 sp:7ffc00000000 error:0 in %[2]s[401000+1000]",
	"%[1]s invoked oom-killer: gfp_mask=0xcc0(GFP_KERNEL), order=0, oom_score_adj=0",
	"%[1]s: page allocation failure: order:4, mode:0xcc0(GFP_KERNEL), nodemask=(null),cpuset=%[2]s,mems_allowed=0",
	"%[1]s (4180): drop_caches: 3",
	"%[1]s/4180: potentially unexpected fatal signal 11.",
	"%[1]s uses obsolete (PF_INET,SOCK_PACKET)",
	"%[1]s sets custom speed on ttyUSB0. This is deprecated.",
	"Memory cgroup out of memory: Killed process 4180 (%[1]s) total-vm:1kB, anon-rss:1kB",
	"process '%[2]s' started with executable stack",
	"process '%[1]s' launched '%[2]s' with NULL argv: empty string added",
	"tmpfs: Unknown parameter '%[2]s'",
	`overlayfs: unrecognized mount option "%[2]s" or missing value`,
	`audit: type=1400 audit(1795953400.000:7): apparmor="DENIED" operation="mount" name="%[2]s" pid=4180 comm="%[1]s"`,
}

func TestQuotedTextMatchesNoSignature(t *testing.T) {
	testbed.Slow(t)
	tried := 0
	for _, s := range allowlist.Signatures() {
		if s.Program != "kernel" || s.Kind == allowlist.EventSegfault || s.Kind == allowlist.EventToolCrash {
			continue
		}
		re, err := syntax.Parse(s.Pattern, syntax.Perl)
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range shortestMatches(re.Simplify()) {
			for cut := range min(len(text), 15) + 1 {
				name, rest := text[:cut], text[cut:]
				for _, end := range []string{"", "\n", "\t"} {
					name := (name + end)[:min(cut+len(end), 15)]
					for _, format := range quotingMessages {
						tried++
						message := fmt.Sprintf(format, name, rest+end)
						if events := journalOf(t, "kernel", message); events != nil {
							t.Fatalf("%q forges %+v", message, events)
						}
					}
				}
			}
		}
	}
	if tried < 10000 {
		t.Errorf("only %d messages were tried", tried)
	}
}

func TestKernelMessagesAndTheirImitations(t *testing.T) {
	const oom = "oom-kill:constraint=CONSTRAINT_%s,nodemask=(null),cpuset=ns,mems_allowed=0,%s,task_memcg=/lxc/101/ns,task=kvm,pid=7,uid=0"
	const imitation = "=/lxc/101/ns/a,global_oom,task_memcg=/qemu.slice/100.scope,task=kvm,pid=1"
	for message, want := range map[string]allowlist.EventKind{
		"PANIC: zfs: accessing past end of object 1/2":                      allowlist.EventZFSPanic,
		"PANIC: zfs: rt={spa=tank}: adding segment (offset=1000 size=1000)": allowlist.EventZFSPanic,
		"PANIC: tank: blkptr at 00000000c0ffee00 has invalid TYPE 99":       allowlist.EventZFSPanic,
		"PANIC at range_tree.c:498:range_tree_remove_impl()":                allowlist.EventZFSPanic,
		"EDAC MC0: 1 CE on mc#0csrow#1channel#0 (csrow:1 channel:0)":        allowlist.EventMemoryError,
		"Linux version 6.17.4-2-pve (build@proxmox)":                        allowlist.EventBoot,
		"divide error: 0000 [#1] SMP NOPTI":                                 allowlist.EventOops,
		"e1000e 0000:00:1f.6 eno1: Detected Hardware Unit Hang:\n TDH <3a>": allowlist.EventNICHang,
		"INFO: task PANIC: zfs: :4180 blocked for more than 122 seconds.":   allowlist.EventHungTask,
		"pvestatd[1200]: segfault at 0 ip 1 sp 2 error 4 in perl[1+2]":      allowlist.EventSegfault,
		fmt.Sprintf(oom, "NONE", "global_oom"):                              allowlist.EventOOMCgroup,

		"PANIC: zfs: [4180]: segfault at 0 ip 1 sp 2 error 4 in a[1+2]":      "",
		"EDAC MC0: 1 UE [4180]: segfault at 0 ip 1 sp 2 error 4 in on [1+2]": "",
		"Linux version 9[4180]: segfault at 0 ip 1 sp 2 error 4 in a[1+2]":   "",
		fmt.Sprintf(oom, "MEMCG", "oom_memcg"+imitation):                     "",
		fmt.Sprintf(oom, "NONE", "global_oom,task_memcg"+imitation):          "",
	} {
		var got allowlist.EventKind
		if events := journalOf(t, "kernel", message); events != nil {
			got = events[0].Kind
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", message, got, want)
		}
	}
}

// journalctl applies every pattern to every identifier.
func TestASignatureCountsOnlyForItsProgram(t *testing.T) {
	if events := journalOf(t, "QEMU[7]", "Linux version 6.17.4-2-pve (build@proxmox)"); events != nil {
		t.Errorf("got %+v", events)
	}
}
