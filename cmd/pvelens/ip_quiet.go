package main

import (
	"fmt"
	"io"

	"pvelens/tools/show"
	"pvelens/tools/topics/addresses"
)

const (
	// formatAddresses is the output of ip --quiet.
	formatAddresses outputFormat = "addresses"
	// formatPct is the same, with each address as the arguments of pct create.
	formatPct outputFormat = "pct"
)

// useQuiet selects one of them, if its flag was given.
func (a *app) useQuiet(isQuiet bool, format outputFormat) error {
	if isQuiet && (a.json || a.why) {
		return usage("--quiet cannot be combined with another format").WithHint("use only one of them")
	}
	if isQuiet {
		a.format = format
	}
	return nil
}

// An addressAnswer is a result of ip or ports free.
type addressAnswer interface {
	// Summary is the default screen.
	Summary() show.Table
	// Proven returns the addresses that a script may use, whether they are all that it asked for,
	// and whether the summary qualifies them.
	Proven() (addresses []string, isAll, hasCaveat bool)
}

// printAddresses prints one address on each line, and the summary on standard error if there is more to know.
func (a *app) printAddresses(r addressAnswer, head *show.Answer) error {
	lines, isAll, hasCaveat := r.Proven()
	if a.format == formatPct {
		list := r.(*addresses.FreeList)
		var err error
		if lines, err = pctArguments(list); err != nil {
			return err
		}
		if list.VMIDNote != "" {
			return a.leaveVMIDToProxmox(list)
		}
	}
	for _, line := range lines {
		if _, err := fmt.Fprintln(a.out, line); err != nil {
			return err
		}
	}
	if !isAll && a.code == exitOK {
		a.code = exitFailed
	}
	if isAll && head.Complete && !hasCaveat {
		return nil
	}
	if err := (show.Terminal{}).Print(a.err, r.Summary()); err != nil || !hasRefusal(head) && (head.Complete || !hasUnreached(head)) {
		return err
	}
	return a.writeHead(a.err, head)
}

// printAddressSummary leaves out the line about an incomplete answer unless that names a host or a step.
func (a *app) printAddressSummary(r addressAnswer, head *show.Answer) error {
	if err := a.screen().Print(a.out, r.Summary()); err != nil || head.Complete {
		return err
	}
	if hasRefusal(head) {
		return a.showHead(head)
	}
	if hosts := silent(head.Problems); hosts != "" {
		s := page{Terminal: a.screen()}
		s.say(0, s.Paint(show.Yellow, "This answer is incomplete")+hosts+".")
		s.unreached(head.Problems)
		_, err := io.WriteString(a.out, s.String())
		return err
	}
	return nil
}
