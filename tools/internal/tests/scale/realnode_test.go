package scale

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A realNode is one that the person who runs the benchmark has named, with Docker in a VM and in an LXC guest.
type realNode struct {
	program, destination    string
	vm, lxc, stack, address string
}

func namedNode(b *testing.B) realNode {
	b.Helper()
	words := strings.Fields(os.Getenv("PVELENS_TEST_NODE"))
	if len(words) != 5 {
		b.Skip(`set PVELENS_TEST_NODE to "root@NODE VMID_OF_VM VMID_OF_LXC STACK UNUSED_ADDRESS"`)
	}
	program, err := exec.LookPath(cmp.Or(os.Getenv("PVELENS_TEST_PROGRAM"), "pvelens"))
	if err != nil {
		b.Fatal(err)
	}
	return realNode{program, words[0], words[1], words[2], words[3], words[4]}
}

// A usage is the time that a command took, and the CPU time that the node and its guests used meanwhile.
type usage struct{ elapsed, cpu time.Duration }

// cpu needs cgroup v2, as Proxmox VE 9 has it.
func (n realNode) cpu(b *testing.B) time.Duration {
	b.Helper()
	out, err := exec.Command("ssh", n.destination, "grep usage_usec /sys/fs/cgroup/cpu.stat").Output()
	used, parseErr := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(string(out), "usage_usec")))
	if err := cmp.Or(err, parseErr); err != nil {
		b.Fatalf("the node's CPU time: %v", err)
	}
	return time.Duration(used) * time.Microsecond
}

// measure runs commands at the same time. Its CPU time includes one SSH login of its own.
func (n realNode) measure(b *testing.B, commands ...*exec.Cmd) usage {
	b.Helper()
	before, start := n.cpu(b), time.Now()
	for _, c := range commands {
		c.Stdout = new(strings.Builder)
		if err := c.Start(); err != nil {
			b.Fatal(err)
		}
	}
	for _, c := range commands {
		// pvelens exits with 1 for a problem that it has found, and with 4 for a doubt.
		err := c.Wait()
		exit, isExit := errors.AsType[*exec.ExitError](err)
		isAnswer := err == nil || isExit && c.Path == n.program && slices.Contains([]int{1, 4}, exit.ExitCode())
		if !isAnswer || c.Stdout.(*strings.Builder).Len() == 0 {
			b.Fatalf("%s gave no answer: %v", c, err)
		}
	}
	return usage{time.Since(start), n.cpu(b) - before}
}

func (n realNode) nativePair(b *testing.B) usage {
	b.Helper()
	return n.measure(b,
		exec.Command("ssh", n.destination, "qm guest exec "+n.vm+" -- docker ps -a"),
		exec.Command("ssh", n.destination, "pct exec "+n.lxc+" -- docker ps -a"))
}

func (n realNode) pvelens(b *testing.B, home string, args ...string) usage {
	b.Helper()
	c := exec.Command(n.program, args...)
	c.Env = append(os.Environ(), "PVELENS_HOME="+home, "XDG_STATE_HOME="+home)
	return n.measure(b, c)
}

func median(runs []usage, of func(usage) time.Duration) float64 {
	sorted := slices.SortedFunc(slices.Values(runs), func(a, b usage) int { return cmp.Compare(of(a), of(b)) })
	return of(sorted[len(sorted)/2]).Seconds()
}

// BenchmarkBesideDockerPs times the command line on a real node, in multiples of docker ps in both guests at
// once. Each iteration runs init into a new directory, and then alternates between that pair and the command.
func BenchmarkBesideDockerPs(b *testing.B) {
	n := namedNode(b)
	elapsed, cpu := func(u usage) time.Duration { return u.elapsed }, func(u usage) time.Duration { return u.cpu }
	for _, args := range [][]string{
		{"stacks"}, {"containers"}, {"stacks", n.stack}, {"ip"}, {"ip", n.address},
		{"show", n.vm}, {"status"}, {"overview"}, {"compose", n.stack},
	} {
		b.Run(strings.Join(args, " "), func(b *testing.B) {
			var native, first, repeated []usage
			for b.Loop() {
				home := b.TempDir()
				n.pvelens(b, home, "init", n.destination)
				native, first = append(native, n.nativePair(b)), append(first, n.pvelens(b, home, args...))
				native, repeated = append(native, n.nativePair(b)), append(repeated, n.pvelens(b, home, args...))
			}
			unit := median(native, elapsed)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(unit, "native-s")
			b.ReportMetric(median(first, elapsed)/unit, "first/native")
			b.ReportMetric(median(repeated, elapsed)/unit, "repeated/native")
			b.ReportMetric(median(first, cpu), "first-node-cpu-s")
			b.ReportMetric(median(repeated, cpu), "repeated-node-cpu-s")
		})
	}
}
