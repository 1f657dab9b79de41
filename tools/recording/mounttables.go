package recording

import "pvelens/allowlist"

// mountTableCommand is the one command that is sent for several processes of a guest.
const mountTableCommand = "lxc-mountinfo"

// processKey is [Key], followed by the PID if c reads a mount table.
func processKey(c allowlist.Command) string {
	if c.ID() != mountTableCommand {
		return Key(c)
	}
	return Key(c) + "+" + c.Values()["pid"][0]
}

// keyFor returns the key under which to keep an answer. The first mount table that is read in a
// guest is the guest's own, and has the plain key.
func (r *Recording) keyFor(machine string, c allowlist.Command) string {
	if r.firstProcess == nil {
		r.firstProcess = map[string]string{}
	}
	entry := machine + "/" + Key(c)
	if r.firstProcess[entry] == "" {
		r.firstProcess[entry] = processKey(c)
	}
	if r.firstProcess[entry] == processKey(c) {
		return Key(c)
	}
	return processKey(c)
}
