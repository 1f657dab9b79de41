package transport

import (
	"errors"
	"os"
	"slices"
	"syscall"

	"pvelens/profiles"
	"pvelens/tools/desktop"
)

// sshCommand returns the command with which the user can connect to a target by hand.
func sshCommand(t *profiles.Target, profile *profiles.Profile, options ...string) string {
	if profile == nil {
		profile = &profiles.Profile{}
	}
	args, err := profile.SSHArgs(t)
	if err != nil {
		args = []string{t.Name}
	}
	return desktop.Current.Line(slices.Concat([]string{"ssh"}, options, args)...)
}

// CopyKeyCommand returns the ssh-copy-id that authorises a key which a host is offered. It is "" on Windows, which
// lacks that program. keptBack is an identity file that must not be authorised, or "".
func CopyKeyCommand(h *Host, keptBack string) string {
	login := *h.Profile
	login.IdentityFile = "" // without -i, it takes the agent's keys or the default one
	for _, file := range h.Target.IdentityFiles {
		if _, err := os.Stat(file + ".pub"); err == nil && file != keptBack {
			login.IdentityFile = file + ".pub"
			break
		}
	}
	args, err := login.SSHArgs(h.Target)
	if err != nil || desktop.Current == desktop.Windows {
		return ""
	}
	return desktop.Current.Line(append([]string{"ssh-copy-id"}, args...)...)
}

// unlockAdvice says how a key with a passphrase gets into the agent.
func unlockAdvice(key string) string {
	switch system := desktop.Current; system {
	case desktop.MacOS:
		return "pvelens cannot read the keychain (UseKeychain), so run: " + system.Line("ssh-add", "--apple-use-keychain", key)
	case desktop.Windows: // where the service is disabled at first
		return "enable the service OpenSSH Authentication Agent, then run: " + system.Line("ssh-add", key)
	default:
		return "run: " + system.Line("ssh-add", key)
	}
}

// authoriseRootAdvice says how a key becomes one of root's.
func authoriseRootAdvice() string {
	if desktop.Current == desktop.Windows {
		return "add the key's .pub file to /root/.ssh/authorized_keys on the host"
	}
	return "authorise the key with ssh-copy-id"
}

// addressCommand lists this computer's addresses.
func addressCommand() string {
	switch desktop.Current {
	case desktop.MacOS:
		return "ifconfig"
	case desktop.Windows:
		return "ipconfig"
	}
	return "ip address"
}

// holderFinder names what shows the process that has a file open.
func holderFinder(path string) string {
	if desktop.Current == desktop.Windows {
		return "a search for " + path + " under CPU in Resource Monitor"
	}
	return "`" + desktop.Current.Line("fuser", path) + "`"
}

const localNetworkAdvice = "allow the app that starts pvelens under System Settings > Privacy & Security > Local Network; " +
	"if it is allowed, check that the host is up"

// mayLackLocalNetwork reports whether a dial failed as it does when macOS keeps an app from the local network.
func mayLackLocalNetwork(err error) bool {
	return desktop.Current == desktop.MacOS && errors.Is(err, syscall.EHOSTUNREACH)
}
