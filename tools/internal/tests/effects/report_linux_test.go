package effects

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

// A gap is the reason why a command does not count as observed.
type gap string

const (
	noGap        gap = ""
	ranInPart    gap = "Ran only in part"
	foundNothing gap = "Found nothing to print"
	failed       gap = "Failed, as for want of a daemon or file"
	notInstalled gap = "Not installed"
	needsProxmox gap = "Need Proxmox VE"
)

// gaps begins with the smallest.
var gaps = []gap{noGap, ranInPart, foundNothing, failed, notInstalled, needsProxmox}

// Exit statuses of timeout.
const (
	exitTimedOut = 124
	exitNotFound = 127
)

var (
	// placeholder is output that says only that a container runs, or that a filesystem was skipped.
	placeholder = regexp.MustCompile(`(?m)^(.*/cgroup\.type|s\ttmpfs\t).*$`)
	// remark is a warning of APT or Podman, or an error about one of several places that a command tries.
	remark = regexp.MustCompile(`(?m)^.*(No such file|no packages found|is not installed|stable CLI|level=warning).*$`)
)

func (o observation) gap(f allowlist.Form) gap {
	const highestOfGrep = 2 // the real qm would hide the status of the program in the VM
	isEmpty := len(bytes.Trim(placeholder.ReplaceAll(o.stdout, nil), "[] \n")) == 0
	complains := len(bytes.TrimSpace(remark.ReplaceAll(o.stderr, nil))) > 0
	switch {
	case o.exit == exitNotFound:
		return notInstalled
	case isEmpty && complains, !f.Good(o.exit, o.stderr) && (!f.Effect.Has(allowlist.Agent) || o.exit > highestOfGrep):
		return failed
	case isEmpty:
		return foundNothing
	case complains:
		return ranInPart
	}
	for i, word := range f.Argv {
		if (word == "-exec" || word == "-execdir") && !slices.Contains(o.programs, path.Base(f.Argv[i+1])) {
			return ranInPart
		}
	}
	return noGap
}

// A result is what the trace found out about one entry of the allowlist.
type result struct {
	id         string
	gap        gap
	declared   []string
	undeclared int
}

// examine runs the commands of an entry as they are sent, and fails on undeclared effects.
func (tr *tracer) examine(t *testing.T, f allowlist.Form, commands ...allowlist.Command) result {
	r := result{id: f.ID, gap: notInstalled}
	for _, c := range commands {
		const attempts = 3 // busy cores can exhaust a time limit that is part of the command
		for range attempts {
			o := tr.run(t, testbed.Direct.Argv(c))
			declared, undeclared := judge(c.Argv(), o.effects())
			for _, e := range undeclared {
				t.Errorf("%s: undeclared effect: %s", f.ID, e)
			}
			r.declared = append(r.declared, declared...)
			r.undeclared += len(undeclared)
			r.gap = gaps[min(slices.Index(gaps, r.gap), slices.Index(gaps, o.gap(f)))]
			if o.exit != exitTimedOut {
				break
			}
		}
	}
	return r
}

type report []result

func (r report) ids(keep func(result) bool) (ids []string) {
	for _, one := range r {
		if keep(one) {
			ids = append(ids, one.id)
		}
	}
	return ids
}

func (r report) observed() int {
	return len(r.ids(func(one result) bool { return one.gap == noGap }))
}

func (r report) String() string {
	var b strings.Builder
	row := func(count int, text string) {
		fmt.Fprintf(&b, "%5d  %s\n", count, strings.Join(show.Wrap(text, 64), "\n       "))
	}
	fmt.Fprintf(&b, "\n%d of %d commands were observed doing real work.\n\nCommands by effect; one can have several (see SECURITY.md)\n", r.observed(), len(r))
	row(len(r.ids(func(one result) bool { return one.undeclared > 0 })), "Undeclared; any would fail the trace")
	row(len(r.ids(func(one result) bool { return one.gap == noGap && len(one.declared)+one.undeclared == 0 })), "Observed without any effect")
	for _, d := range declarations {
		if ids := r.ids(func(one result) bool { return slices.Contains(one.declared, d.name) }); ids != nil {
			row(len(ids), d.name)
		}
	}
	b.WriteString("\nNot counted as observed; whatever they did was still checked\n")
	for _, g := range gaps[1:] {
		if ids := r.ids(func(one result) bool { return one.gap == g }); ids != nil {
			row(len(ids), string(g)+": "+strings.Join(ids, " "))
		}
	}
	return b.String()
}

func TestTheReportFitsATerminal(t *testing.T) {
	var all report
	for i, f := range allowlist.Forms() {
		all = append(all, result{id: f.ID, gap: gaps[i%len(gaps)], declared: []string{declarations[i%len(declarations)].name}})
	}
	const indentation = 8 // of go test -v
	for line := range strings.SplitSeq(all.String(), "\n") {
		if indentation+len(line) > 80 {
			t.Errorf("too wide: %q", line)
		}
	}
}
