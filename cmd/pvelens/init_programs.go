package main

import (
	"context"
	"fmt"
	"slices"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	localCommandsFlag = "allow-local-commands"
	localCommandsHint = "if you trust your ssh_config, run `pvelens init` with --" + localCommandsFlag
)

// hostEnv is where init finds ssh and its files. Tests replace it.
var hostEnv = profiles.HostEnv

// refusedProgram returns the setting of ssh_config that needs the owner's consent for one of a profile's
// hosts or some further ones, or "". It starts no such program.
func refusedProgram(ctx context.Context, p *profiles.Profile, further ...string) string {
	env, err := hostEnv()
	if err != nil || p == nil {
		return "" // connecting reports that
	}
	return profiles.NewResolver(env).RefusedProgram(ctx, p, slices.Concat(p.Nodes, p.DockerHosts, p.BackupServers, further))
}

// agreesToPrograms asks in a terminal, and at most once, if a setting has been refused.
func (a *app) agreesToPrograms(ctx context.Context, refused string) bool {
	if refused == "" || !a.canAsk() || a.askedAboutPrograms {
		return false
	}
	a.askedAboutPrograms = true
	a.introduce("Your ssh_config starts a program on this computer:", "  "+show.CleanError(refused))
	a.introduce("A yes lets pvelens do as ssh does, for every Match exec, ProxyCommand and KnownHostsCommand in those files, " +
		"and is saved in the profile. Without it, pvelens cannot reach the hosts that need one.")
	answer, _ := a.choose(ctx, "Allow those programs?", replyNo) // no answer is a no
	fmt.Fprintln(a.err)
	return answer == replyYes
}

// programRefusedBy is refusedProgram for a profile that has not been written.
func programRefusedBy(ctx context.Context, first profiles.First, path string) string {
	p, _ := first.Profile(path) // writing it reports a mistake
	return refusedProgram(ctx, p)
}

// allowPrograms saves the owner's consent in an existing profile.
func (a *app) allowPrograms(path string, p *profiles.Profile) error {
	if err := (profiles.Update{AllowLocalCommands: true}).Apply(path, p.Name); err != nil {
		return err
	}
	_, err := fmt.Fprintf(a.out, "Profile %s now lets ssh_config start programs.\n", p.Name)
	return err
}

// adviseOnPrograms replaces the advice to edit a profile, which may not exist, with the flag.
func adviseOnPrograms(err error, refused string) error {
	failure := *session.AsError(err)
	if refused == "" || failure.Code != show.Config {
		return err
	}
	return failure.WithHint("%s; otherwise, give it another file with -F", localCommandsHint)
}

// mentionPrograms says how to reach the hosts that a profile has, but may not connect to.
func (a *app) mentionPrograms(refused string) {
	if refused != "" {
		a.introduce("Some hosts cannot be reached without a program on this computer (" + show.CleanError(refused) + "). To reach them, " + localCommandsHint + ".")
	}
}
