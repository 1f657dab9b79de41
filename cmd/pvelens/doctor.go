package main

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/tools"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
)

func (a *app) doctorCommand() *cobra.Command {
	resolveOnly := false
	c := &cobra.Command{Use: "doctor", Short: "Diagnose connection and configuration problems", GroupID: "start",
		Long: "Tests each host of the profile: SSH settings, host key, login, shell, privileges, gate version and available commands. " +
			"It says how each VM is read, and tests those with an SSH destination. " +
			"It also checks the notify file, and reports ignore, accept and pauses entries that match nothing.\n\n" +
			"Exits with status 4 if a test fails."}
	c.Flags().BoolVar(&resolveOnly, "resolve-only", false, "only show how ssh_config resolves each host, without connecting")
	c.RunE = func(c *cobra.Command, _ []string) error {
		a.runsNothing = resolveOnly
		env, fleet, err := a.fleet()
		if err != nil {
			return err
		}
		d, err := tools.Diagnose(c.Context(), env, a.profile, resolveOnly)
		a.clearProgress()
		if err != nil {
			return err
		}
		if _, err := a.targets(fleet); err != nil {
			d.AddSetting(estate.Step{
				Name:    "notify",
				Status:  estate.Fail,
				Message: ask.AsError(err).Message,
				Hint:    "correct the notification settings, then run: pvelens watch --test",
			})
		}
		return a.show(d)
	}
	return c
}

//go:embed gate_install.sh
var gateInstall string

func (a *app) gateCommand() *cobra.Command {
	c := &cobra.Command{Use: "gate", Short: "Enforce the allowlist on the hosts themselves", GroupID: "trust",
		Long: "The gate is an optional SSH forced command that restricts a key to the allowlist, and removes the need for a root login. " +
			"pvelens only prints the installer. You run it on each host, with the program pvelens-gate and a new key; " +
			"docs/gate.md in the manual has the steps.\n\n" +
			"The gate restricts only that key, so keep your other keys and your SSH agent away from an assistant that has a shell.",
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(&cobra.Command{Use: "install-script", Short: "Print the script that installs, updates or removes the gate", RunE: func(*cobra.Command, []string) error {
		own := "ALLOWLIST_SHA256='" + allowlist.Hash() + "'" // so that it checks the gate
		_, err := fmt.Fprint(a.out, strings.Replace(gateInstall, "ALLOWLIST_SHA256=''", own, 1))
		return err
	}})
	return c
}
