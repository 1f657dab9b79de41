package main

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/userinput"
)

const rangeHint = "write a network as 10.0.0.0/24, or a range as 10.0.0.20-40"

// lastNumbers matches a range without its network, such as 60-79.
var lastNumbers = regexp.MustCompile(`^\.?\d{1,3}-\.?\d{1,3}$`)

func (a *app) ipCommand(c *cobra.Command) {
	search := mcpTool(freeAddressTool)
	searchFlags, flags := []string{"network", "count", "after"}, a.toolCommand(search).Flags()
	for _, name := range searchFlags {
		c.Flags().AddFlag(flags.Lookup(name))
	}
	isQuiet := c.Flags().BoolP("quiet", "q", false, "print only addresses, and no unproven suggestion")
	isForPct := c.Flags().Bool(string(formatPct), false, "the same as -o pct")
	_ = c.Flags().MarkHidden(string(formatPct))
	oneWord, checkAddress := c.Args, c.RunE
	c.Args = func(c *cobra.Command, args []string) error {
		if args = withoutFree(args); profiles.NamesRange(strings.Join(args, " ")) { // such as FIRST to LAST
			return nil
		}
		return oneWord(c, args)
	}
	c.RunE = func(c *cobra.Command, words []string) error {
		if err := a.useQuiet(*isQuiet || *isForPct, show.Either(*isForPct, formatPct, formatAddresses)); err != nil {
			return err
		}
		args := withoutFree(words)
		text := strings.Join(args, " ")
		address, addressErr := userinput.Address(text)
		network, networkErr := userinput.Network(text)
		isSearch := len(args) < len(words) || slices.ContainsFunc(searchFlags, c.Flags().Changed)
		isCheck := c.Flags().Changed("address") || c.Flags().Changed("ip")
		switch {
		case isCheck && !*isForPct:
			return checkAddress(c, args)
		case isCheck:
			return usage("-o pct takes the address as an argument").WithHint("try %s", a.commandLine("ip", "ADDRESS", "-o", "pct"))
		case text == "":
			return a.runTool(c, search, "network", nil)
		case len(args) < len(words) && session.Digits(text) && !c.Flags().Changed("count"):
			return a.runTool(c, search, "count", args)
		case networkErr == nil && (isSearch || addressErr != nil || namesNetwork(address, network)), profiles.NamesRange(text):
			return a.runTool(c, search, "network", args)
		case *isForPct && addressErr == nil:
			return a.runTool(c, search, "network", []string{address.String() + "-" + address.String()})
		case *isForPct, *isQuiet && slices.ContainsFunc(searchFlags, c.Flags().Changed): // which a check would ignore
			return usage("%s is no network or range to search", show.Quote(text)).WithHint(rangeHint)
		case isSearch && lastNumbers.MatchString(text):
			return usage("the range %s lacks its network", text).WithHint(rangeHint)
		case addressErr == nil, isSearch, strings.Contains(text, ".") && strings.Trim(text, "0123456789./") == "": // or a mistyped address
			return checkAddress(c, args)
		}
		err := a.runTool(c, addresses.MachineAddressTool, "name", args)
		if isNotFound(err) && lastNumbers.MatchString(text) { // a guest could have had that name
			return session.AsError(err).WithHint(rangeHint)
		}
		return err
	}
}

func withoutFree(args []string) []string {
	if len(args) > 0 && (args[0] == "free" || args[0] == "next") {
		return args[1:]
	}
	return args
}

// namesNetwork tells 192.168.1.0/24 from a host's address with its prefix length.
func namesNetwork(address netip.Addr, network netip.Prefix) bool {
	return address == network.Addr() && network.Bits() < address.BitLen()-1
}
