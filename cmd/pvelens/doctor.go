package main

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/topics/setup"
)

func (a *app) doctorCommand(c *cobra.Command) {
	resolveOnly := false
	c.Flags().BoolVar(&resolveOnly, "resolve-only", false, "only show how ssh_config resolves each host, without connecting")
	c.RunE = func(c *cobra.Command, _ []string) error {
		a.runsNothing = resolveOnly
		env, fleet, err := a.fleet()
		if err != nil {
			return err
		}
		d, err := setup.Diagnose(c.Context(), env, a.profile, resolveOnly)
		a.clearProgress()
		if err != nil {
			return err
		}
		if _, err := a.targets(fleet); err != nil {
			d.AddSetting(model.Step{
				Name:    "notify",
				Status:  model.Fail,
				Message: session.AsError(err).Message,
				Hint:    "correct the notification settings, then run: pvelens watch --test",
			})
		}
		return a.show(d)
	}
}

//go:embed gate_install.sh
var gateInstall string

func (a *app) installScriptCommand(c *cobra.Command) {
	c.RunE = func(*cobra.Command, []string) error {
		own := "ALLOWLIST_SHA256='" + allowlist.Hash() + "'" // so that it checks the gate
		_, err := fmt.Fprint(a.out, strings.Replace(gateInstall, "ALLOWLIST_SHA256=''", own, 1))
		return err
	}
}
