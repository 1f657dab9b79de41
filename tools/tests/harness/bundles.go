package harness

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/parse"
	"pvelens/tools/recording"
	"pvelens/tools/show"
)

// A bundlingNode answers each bundle with the answers of its parts.
type bundlingNode struct {
	fixtures.Source
	name string
}

// WithBundles makes a scenario's nodes answer the commands that combine several reads.
func WithBundles(sc fixtures.Scenario) fixtures.Scenario {
	sc.Machines = slices.Clone(sc.Machines)
	for i, m := range sc.Machines {
		sc.Machines[i].Source = bundlingNode{fixtures.Living(m), m.Name}
	}
	return sc
}

// bundleSearches names the command that each bundle's find runs after the parts, if any.
var bundleSearches = map[string]string{
	"qemu-survey": "qemu-survey", "qemu-docker-survey": "qemu-survey", "qemu-checkup": "qemu-changed-files",
	"qemu-docker-settings-survey": "",
}

// partValues returns the values of the command that a part of a bundle stands for.
func partValues(bundle allowlist.Command, part string) []string {
	v := bundle.Values()
	switch _, kind, _ := strings.Cut(part, "-"); {
	case kind == "docker-inspect":
		return slices.Concat(v["vmid"], v["container"])
	case kind == "docker-settings-inspect":
		return slices.Concat(v["vmid"], []string{"container"}, v["object"])
	case kind == "docker-overview" && v["object"] != nil:
		return slices.Concat(v["vmid"], []string{"system", "info"})
	case kind == "docker-overview":
		return slices.Concat(v["vmid"], []string{"network", "ls"})
	}
	return v["vmid"]
}

func (n bundlingNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if c.ID() == "qemu-docker-logs-tail" {
		return n.containerOutput(c.Values()["vmid"][0], c.Values()["cid"][0]), true
	}
	search, isBundle := bundleSearches[c.ID()]
	if !isBundle {
		return n.Source.Answer(c)
	}
	vmid := c.Values()["vmid"][0]
	var whole fixtures.Answer
	if search != "" {
		var ok bool
		if whole, ok = n.printed(recording.Command(search, vmid)); !ok {
			return n.Source.Answer(recording.Command(search, vmid))
		}
	}
	var head []byte
	hasDockerFailed := false // its further parts do not run then
	for _, word := range c.Argv() {
		id, isHeading := strings.CutPrefix(strings.TrimSuffix(word, `\n`), `\0`)
		isDocker := strings.Contains(id, "-docker-")
		if !isHeading || id == "ok" || id == "rest" || isDocker && hasDockerFailed {
			continue
		}
		part, ok := n.df(vmid)
		if id != "qemu-filesystems" {
			part, ok = n.printed(recording.Command(id, partValues(c, id)...))
		}
		if !ok {
			part = fixtures.Answer{Exit: 124, Stderr: []byte("timeout: sending signal TERM\n")}
		}
		hasDockerFailed = hasDockerFailed || isDocker && part.Exit != 0
		head = fmt.Appendf(head, "\x00%s\n%s%s", id, part.Stdout, show.If(part.Exit == 0, "\x00ok\n"))
		whole.Stderr = slices.Concat(whole.Stderr, part.Stderr)
	}
	whole.Stdout = slices.Concat(head, []byte(show.If(search != "", "\x00rest\n")), whole.Stdout)
	if c.Form().Effect.Has(allowlist.Agent) {
		whole = recording.GuestExec(whole)
	}
	return whole, true
}

func (n bundlingNode) containerOutput(vmid, id string) fixtures.Answer {
	health, _ := n.printed(recording.Command("qemu-docker-health", vmid, id))
	whole, _ := n.printed(recording.Command("qemu-docker-logs", vmid, id))
	whole.Stdout = fmt.Appendf(nil, "\x00qemu-docker-health\n%s\x00ok\n\x00qemu-docker-logs\n%s\x00ok\n", health.Stdout, whole.Stdout)
	if len(health.Stdout) == 0 {
		whole.Stdout = []byte("\x00qemu-docker-health\n\x00qemu-docker-logs\n")
		whole.Stderr = []byte("Error response from daemon: No such container: " + id + "\n")
	}
	return recording.GuestExec(whole)
}

// printed returns what a command's program prints in its guest, if it ends there.
func (n bundlingNode) printed(c allowlist.Command) (fixtures.Answer, bool) {
	a, _ := n.Source.Answer(c)
	if a.Lost != "" || !c.Form().Effect.Has(allowlist.Agent) {
		return a, a.Lost == ""
	}
	inner, err := parse.QemuGuestExec(a.Stdout)
	return fixtures.Answer{Stdout: inner.Stdout, Stderr: inner.Stderr, Exit: inner.Exit}, err == nil
}

func (n bundlingNode) df(vmid string) (fixtures.Answer, bool) {
	a, _ := n.Source.Answer(recording.Command("qemu-filesystems", n.name, vmid))
	measured, _, err := parse.FilesystemsOfAgent(a.Stdout)
	out := []byte("Filesystem Type Used Avail Mounted on\n")
	for _, f := range measured.Filesystems {
		if f.Skip == "" && slices.Contains(allowlist.ByID("qemu-survey").Argv, "--type="+f.Type) {
			out = fmt.Appendf(out, "/dev/%s %s %d %d %s\n", f.Device, f.Type, *f.Used, *f.Total-*f.Used, f.Mountpoint)
		}
	}
	return fixtures.Answer{Stdout: out}, err == nil
}
