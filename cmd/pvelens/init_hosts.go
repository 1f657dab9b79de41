package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// maxOfferedHosts keeps the list on one screen.
const maxOfferedHosts = 20

// chooseNode offers the hosts of an ssh_config to an init without any. It returns a usage error
// unless the user picks one in a terminal. path is the profiles file that init would create.
func (a *app) chooseNode(c *cobra.Command, sshConfig, path string) (string, error) {
	var hosts []string
	if !pathExists(path) {
		hosts = profiles.SSHHostsIn(home(a.getenv), sshConfig)
	}
	if len(hosts) == 0 {
		return "", a.nodeRequired("pvelens init root@pve1", path)
	}
	offered := hosts[:min(len(hosts), maxOfferedHosts)]
	interactive := a.canAsk()
	fmt.Fprintf(a.err, "Hosts in your ssh_config%s:\n", show.If(!interactive && c.Flags().NFlag() > 0, " (add your options again)"))
	for i, host := range offered {
		fmt.Fprintln(a.err, show.Either(interactive, fmt.Sprintf("%4d ", i+1), "  pvelens init"), host)
	}
	if more := len(hosts) - len(offered); more > 0 {
		fmt.Fprintf(a.err, "  and %d more\n", more)
	}
	if interactive {
		if node := a.askForNode(c.Context(), offered); node != "" {
			return node, nil
		}
	}
	return "", a.nodeRequired("pvelens init HOST", path)
}

// askForNode asks until it gets a name or the number of an offered host. It returns "" if the
// user gives up.
func (a *app) askForNode(ctx context.Context, offered []string) string {
	for {
		answer, _ := a.readAnswer(ctx, "Which one is a Proxmox VE node? Enter a number or a name:") // no answer is an empty one
		number, err := strconv.Atoi(answer)
		switch {
		case strings.ContainsAny(answer, " \t,"):
			fmt.Fprintln(a.err, "Enter only one. Any node of a cluster will do.")
		case answer == "" || err != nil && !session.Digits(answer):
			return answer
		case 1 <= number && number <= len(offered):
			return offered[number-1]
		default:
			fmt.Fprintf(a.err, "The number must be from 1 to %d.\n", len(offered))
		}
	}
}

func (a *app) nodeRequired(command, path string) error {
	missing := usage("init needs a node")
	if pathExists(path) {
		return usage("the profile exists, and init has nothing to do").WithHint("to set up its monitor, run init in a terminal or with an option such as --service")
	}
	if source := a.importable(path); source != "" {
		return missing.WithHint("run `%s`, or import %s with `pvelens init --import`", command, source)
	}
	return missing.WithHint("%s", command)
}

// completeSSHHosts suggests the hosts of ssh_config for the arguments and host flags of init,
// also after USER@.
func (a *app) completeSSHHosts(c *cobra.Command, given *profiles.First) {
	c.ValidArgsFunction = func(_ *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		login := word[:strings.LastIndexByte(word, '@')+1]
		used := slices.Concat(args, given.Nodes, given.DockerHosts, given.BackupServers)
		var suggestions []string
		for _, host := range profiles.SSHHostsIn(home(a.getenv), given.SSHConfig) {
			if name := login + host; strings.HasPrefix(name, word) && !slices.Contains(used, name) {
				suggestions = append(suggestions, name)
			}
		}
		return suggestions, cobra.ShellCompDirectiveNoFileComp
	}
	for _, flag := range []string{"node", "docker-host", "backup-server"} {
		a.completeFlag(c, flag, c.ValidArgsFunction)
	}
}
