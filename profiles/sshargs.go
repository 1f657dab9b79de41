package profiles

import (
	"os"
	"slices"
	"strconv"

	"pvelens/tools/desktop"
)

// SSHArgs returns the arguments that make the ssh program log in as pvelens does for a
// resolved destination. Host aliases are kept, so that their ssh_config settings apply.
func (p *Profile) SSHArgs(t *Target) ([]string, error) {
	d, err := parseDestination(t.Name)
	if err != nil {
		return nil, err
	}
	args := slices.Clone(t.commandOptions)
	if p.SSHConfig != "" {
		args = append(args, "-F", forSSH(p.SSHConfig))
	}
	if p.IdentityFile != "" {
		args = append(args, "-i", forSSH(p.IdentityFile))
	}
	if d.port != 0 {
		args = append(args, "-p", strconv.Itoa(d.port))
	}
	if d.user == "" && p.SSHUser == "" {
		return append(args, d.host), nil
	}
	return append(args, t.User+"@"+d.host), nil
}

// forSSH expands ~ where the shell does not.
func forSSH(path string) string {
	if home, err := os.UserHomeDir(); err == nil && desktop.Current == desktop.Windows {
		return withSlashes(Env{Home: home}.expandHome(path))
	}
	return path
}
