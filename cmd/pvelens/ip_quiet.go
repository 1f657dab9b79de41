package main

import (
	"fmt"
	"io"

	"pvelens/tools/collect"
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
	addresses, isAll, hasCaveat := r.Proven()
	if a.format == formatPct {
		var err error
		if addresses, err = pctArguments(r); err != nil {
			return err
		}
	}
	for _, address := range addresses {
		if _, err := fmt.Fprintln(a.out, address); err != nil {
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

// pctArguments returns a line for each free address of a search.
func pctArguments(r addressAnswer) (lines []string, err error) {
	for _, guest := range r.(*addresses.FreeList).NewGuests {
		words, ok := guest.PctArguments()
		switch {
		case guest.VMID == 0:
			return nil, collect.Errorf(show.NotFound, "too few VMIDs are free in the datacenter's range").WithHint("widen it under Datacenter → Options")
		case !ok:
			return nil, collect.Errorf(show.NotFound, "the network of %s is on no bridge that a guest could join", guest.Address).
				WithHint("`pvelens ip --quiet` prints only the address")
		}
		lines = append(lines, words)
	}
	return lines, nil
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
