package judge

import (
	"slices"
	"strings"

	"pvelens/tools/desktop"
	"pvelens/tools/show"
)

// A Login says how the user runs a command as root on a host. The zero Login means that the
// profile offers no way, so the user has to open a root shell on the host.
type Login struct {
	// SSH holds the arguments of ssh: options, then the destination.
	SSH []string
	// Sudo is set when the SSH user needs sudo.
	Sudo bool
}

// line quotes argv twice: for the remote shell that sshd starts, and for the local one. It is not
// ok without a login, or if the local shells have no common way to quote the command.
func (l Login) line(argv []string, tty bool) (line string, ok bool) {
	local := desktop.Current
	if len(l.SSH) == 0 || !local.CanQuote(l.SSH...) {
		return "", false
	}
	ssh := "ssh "
	if tty || l.Sudo { // sudo may ask for a password
		ssh += "-t "
	}
	ssh += local.Line(l.SSH...) + " "
	if l.Sudo {
		argv = append([]string{"sudo"}, argv...)
	}
	remote := shellLine(argv)
	switch {
	case !slices.ContainsFunc(argv, needsQuotes):
		return ssh + pastedLine(local, argv), true
	case !strings.ContainsAny(remote, "\"$`\\!"):
		return ssh + `"` + remote + `"`, local.CanQuote(remote)
	}
	return ssh + local.Quote(remote), local.CanQuote(remote)
}

// pastedLine quotes argv for a system's shell, with long arguments in double quotes, which the shell
// removes. A long untrusted name then cannot be mistaken for part of our own message.
func pastedLine(system desktop.System, argv []string) string {
	const longArgument = 40
	quoted := show.Each(argv, func(arg string) string {
		if len(arg) > longArgument && system.Quote(arg) == arg {
			return `"` + arg + `"`
		}
		return system.Quote(arg)
	})
	return strings.Join(quoted, " ")
}

// shellLine quotes argv for a host's shell.
func shellLine(argv []string) string {
	return strings.Join(show.Each(argv, desktop.Linux.Quote), " ")
}

// needsQuotes reports whether a host's shell or the local one would change an argument.
func needsQuotes(arg string) bool {
	return desktop.Linux.Quote(arg) != arg || desktop.Current.Quote(arg) != arg
}

// withSteps divides the script of a command that ends in sh -c SCRIPT. The limit on an argument's length
// then applies to each of its steps.
func withSteps(argv []string) []string {
	last := len(argv) - 1
	if last < 2 || !slices.Equal(argv[last-2:last], []string{"sh", "-c"}) {
		return argv
	}
	return slices.Concat(argv[:last], strings.Split(argv[last], " && "))
}

// printable reports whether every argument is known and reaches the screen unchanged.
// An argument that was shortened or masked names something else. This is the only check for
// secrets, because nothing masks a line after it is quoted.
func printable(argv []string) bool {
	for _, arg := range argv {
		const noBreakSpace = '\u00a0' // browsers copy it as a blank
		if arg == "" || show.Altered(arg) || runLabel.MatchString(arg) || strings.ContainsRune(arg, noBreakSpace) {
			return false
		}
	}
	return true
}
