package judge

import (
	"slices"
	"strings"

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

// line quotes argv twice: for the remote shell that sshd starts, and for the local one.
func (l Login) line(argv []string, tty bool) string {
	if len(l.SSH) == 0 {
		return localLine(argv)
	}
	local := []string{"ssh"}
	if tty || l.Sudo { // sudo may ask for a password
		local = append(local, "-t")
	}
	for _, arg := range l.SSH {
		if path, inHome := strings.CutPrefix(arg, "~/"); inHome {
			local = append(local, "~/"+shellQuote(path)) // ssh -F leaves the tilde to the shell
		} else {
			local = append(local, shellQuote(arg))
		}
	}
	ssh := strings.Join(local, " ")
	if l.Sudo {
		argv = append([]string{"sudo"}, argv...)
	}
	remote := shellLine(argv)
	switch {
	case !slices.ContainsFunc(argv, needsQuotes):
		return ssh + " " + localLine(argv)
	case !strings.ContainsAny(remote, "\"$`\\!"):
		return ssh + ` "` + remote + `"`
	}
	return ssh + " " + shellQuote(remote)
}

// localLine is shellLine with long arguments in double quotes, which the shell removes. A long
// untrusted name then cannot be mistaken for part of our own message.
func localLine(argv []string) string {
	const longArgument = 40
	quoted := show.Each(argv, func(arg string) string {
		if len(arg) > longArgument && !needsQuotes(arg) {
			return `"` + arg + `"`
		}
		return shellQuote(arg)
	})
	return strings.Join(quoted, " ")
}

func shellLine(argv []string) string {
	return strings.Join(show.Each(argv, shellQuote), " ")
}

// Inside single quotes fish still interprets backslashes and csh still expands "!", so these
// are escaped outside the quotes.
var singleQuoteEscapes = strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`, `!`, `'\!'`)

func shellQuote(arg string) string {
	if !needsQuotes(arg) {
		return arg
	}
	return "'" + singleQuoteEscapes.Replace(arg) + "'"
}

const shellSafe = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:@+=,%"

func needsQuotes(arg string) bool {
	// zsh expands a leading "=", and fish a leading "%".
	return arg == "" || arg[0] == '=' || arg[0] == '%' || strings.Trim(arg, shellSafe) != ""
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
