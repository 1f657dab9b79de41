package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pvelens/profiles"
	"pvelens/tools/collect/addressbook"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

const noOtherAddressesFlag = "no-other-addresses"

// describeLeases gives the owner something by which to recognise the range. The leases are in order.
func describeLeases(leases []netip.Addr) string {
	const mostListed = 8
	switch n := len(leases); {
	case n == 0:
		return ""
	case n > mostListed:
		return fmt.Sprintf("Your guests have %d leases, from %s to %s. The range may be wider.", n, leases[0], leases[n-1])
	}
	return "Your guests have these leases: " + strings.Join(show.Texts(leases), ", ") + ". The range may be wider."
}

// askAboutStoppedGuests saves a declaration for the guests that the owner names.
func (m *monitorSetup) askAboutStoppedGuests(ctx context.Context, guests []addressbook.StoppedGuest) error {
	if len(guests) == 0 {
		return nil
	}
	m.introduce("`pvelens ip` calls no address free while a stopped guest could have it, set inside or for a container. " +
		"It knows only these addresses:")
	s := m.narrowPage()
	s.knownAddresses(guests)
	s.say(0, "Type the VMIDs of the guests that have no other address, or all.")
	fmt.Fprint(m.err, s.String())
	for {
		typed, err := m.readAnswer(ctx, "Which have no other address? (Enter to skip)")
		if typed == "" || replyNo.matches(typed) || strings.EqualFold(typed, "none") {
			return err
		}
		chosen, err := chooseGuests(guests, guestWords(typed))
		if err != nil {
			m.tell("Not saved: " + show.CleanError(err.Error()) + ".")
			continue
		}
		if err := m.update(profiles.Update{NoOtherAddresses: addressbook.Declare(m.current, chosen)}); err != nil {
			return err
		}
		m.tell("Saved as no_other_addresses: " + show.Few(show.Each(chosen, func(g addressbook.StoppedGuest) string { return g.Who })) + ".")
		return nil
	}
}

// knownAddresses lists guests with the addresses that stay taken after a declaration.
func (s *page) knownAddresses(guests []addressbook.StoppedGuest) {
	indent := slices.Max(show.Each(guests, func(g addressbook.StoppedGuest) int { return show.Columns(g.Who) })) + 4
	for _, g := range guests {
		s.Hang(&s.Builder, "", "  "+g.Who, indent, cmp.Or(strings.Join(show.Texts(g.Known), ", "), "none"))
	}
}

// declareStoppedGuests does what --no-other-addresses says, and asks nothing.
func (a *app) declareStoppedGuests(c *cobra.Command, o initOptions) error {
	words := guestWords(o.stoppedGuests...)
	if len(words) == 0 {
		return usage("--%s needs VMIDs, names or all", noOtherAddressesFlag)
	}
	if err := checkDeclaresOnly(c, o, noOtherAddressesFlag); err != nil {
		return err
	}
	cfg, err := a.config()
	if err != nil {
		return err
	}
	p, err := cfg.Select(a.profile)
	if err != nil {
		return err
	}
	backend, err := openForSetup(a, p)
	if err != nil {
		return err
	}
	guests, isComplete, err := setup.FindStoppedGuests(c.Context(), backend)
	if err != nil {
		return err
	}
	chosen, err := chooseUndeclared(p, guests, words)
	if err != nil {
		return err
	}
	s := a.narrowPage()
	if len(chosen) == 0 {
		s.say(0, "There is nothing to declare, so the profile is unchanged.")
	} else {
		if err := (profiles.Update{NoOtherAddresses: addressbook.Declare(p, chosen)}).Apply(cfg.Path, p.Name); err != nil {
			return err
		}
		s.say(0, "Saved as no_other_addresses. These guests count as having only these addresses:")
		s.knownAddresses(chosen)
		s.say(0, "If one has another, add that to reserved_addresses in "+cfg.Path+".")
	}
	if !isComplete {
		s.say(0, "Guests may remain in doubt, because a node or its task log could not be read. `pvelens doctor` looks for the cause.")
		a.code = exitIncomplete
	}
	_, err = fmt.Fprint(a.out, s.String())
	return err
}

// checkDeclaresOnly refuses the hosts and other flags of init, which would have no effect.
func checkDeclaresOnly(c *cobra.Command, o initOptions, flag string) (err error) {
	if len(o.first.Nodes) > 0 {
		hint := show.Either(flag == noOtherAddressesFlag, "separate the guests with commas, as 104,120", "repeat the flag for each value")
		return usage("--%s takes one word, and no host", flag).WithHint("%s", hint)
	}
	c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if f.Changed && f.Name != flag {
			err = usage("--%s cannot be combined with --%s", flag, f.Name).WithHint("run init once for each")
		}
	})
	return err
}

// chooseUndeclared skips the guests whose entry still applies, so that a command can be run twice.
func chooseUndeclared(p *profiles.Profile, guests []addressbook.StoppedGuest, words []string) ([]addressbook.StoppedGuest, error) {
	words = show.Only(words, func(word string) bool {
		isDeclared := slices.ContainsFunc(p.NoOtherAddresses, func(g profiles.DeclaredGuest) bool { return namesEntry(word, g) })
		isInDoubt := slices.ContainsFunc(guests, func(g addressbook.StoppedGuest) bool { return namesEntry(word, g.Entry) })
		return isInDoubt || !isDeclared
	})
	if len(words) == 0 {
		return nil, nil
	}
	chosen, err := chooseGuests(guests, words)
	if err != nil {
		inDoubt := show.Few(show.Each(guests, func(g addressbook.StoppedGuest) string { return g.Who }))
		return nil, usage("--%s: %s", noOtherAddressesFlag, show.CleanError(err.Error())).WithHint("nothing was saved; in doubt: %s", cmp.Or(inDoubt, "no stopped guest"))
	}
	return chosen, nil
}

func guestWords(typed ...string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(typed, " "), ",", " "))
}

func namesEntry(word string, g profiles.DeclaredGuest) bool {
	return word == strconv.Itoa(g.VMID) || strings.EqualFold(word, g.Name)
}

// chooseGuests takes VMIDs, names, or the word all.
func chooseGuests(guests []addressbook.StoppedGuest, words []string) (chosen []addressbook.StoppedGuest, err error) {
	switch {
	case len(words) == 0:
		return nil, errors.New("that names no guest")
	case len(words) == 1 && strings.EqualFold(words[0], "all"):
		return guests, nil
	}
	for _, word := range words {
		named := show.Only(guests, func(g addressbook.StoppedGuest) bool { return namesEntry(word, g.Entry) })
		if len(named) != 1 {
			return nil, fmt.Errorf("%s is not the VMID or name of exactly one stopped guest that is in doubt", show.ID(word))
		}
		if !slices.ContainsFunc(chosen, func(g addressbook.StoppedGuest) bool { return g.Entry.String() == named[0].Entry.String() }) {
			chosen = append(chosen, named[0])
		}
	}
	return chosen, nil
}
