package judge

import "pvelens/tools/show"

// GuestCommands returns the lines that run commands in a subject's guest or on its Docker host. It
// returns none if one of them cannot be given exactly.
func (j Judge) GuestCommands(subject string, commands ...[]string) []string {
	steps := show.Each(commands, func(argv []string) Command { return inGuest(argv...) })
	return tableFix(j.resolve(subject, Remedy{Commands: steps}), "").Commands
}

// InteractiveGuestCommand is [Judge.GuestCommands] for one command that asks questions.
func (j Judge) InteractiveGuestCommand(subject string, argv ...string) []string {
	return tableFix(j.resolve(subject, Remedy{Commands: []Command{inGuest(argv...).interactive()}}), "").Commands
}
