package judge

import (
	"slices"

	"pvelens/tools/parse/runtimes"
	"pvelens/tools/show"
)

// A daemonOwner is the user of rootless Docker. It is zero for root.
type daemonOwner struct{ name, uid string }

// adapt directs a suggested command that is written for root's Docker to the owner's daemon.
func (o daemonOwner) adapt(argv []string) []string {
	switch {
	case o.name == "" || !slices.Contains(argv, "docker"):
		return argv
	case argv[0] == "systemctl":
		return slices.Concat([]string{"systemctl", "--user", "--machine", o.name + "@"}, argv[1:])
	case argv[0] == "docker":
		return append(runtimes.RootlessDockerClient(o.name, o.uid), show.Each(argv[1:], runtimes.NativeName)...)
	}
	return argv
}
