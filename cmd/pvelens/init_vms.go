package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
)

// parseVMEntry reads VMID=DESTINATION[,KEY=VALUE…]. Become stays empty unless it is given.
func parseVMEntry(entry string) (profiles.VM, error) {
	key, rest, _ := strings.Cut(entry, "=")
	settings := map[string]string{}
	for setting := range strings.SplitSeq("destination="+rest, ",") {
		name, value, _ := strings.Cut(setting, "=")
		settings[name] = value
	}
	vm, err := profiles.ParseVM(key, settings)
	if settings["become"] == "" {
		vm.Become = ""
	}
	return vm, err
}

func (m *monitorSetup) readGivenVMs() error {
	for _, entry := range m.vms {
		vm, err := parseVMEntry(entry)
		if err != nil {
			return usage("--vm: %v", err).WithHint("for example: --vm 110=anna@apps, or --vm 110=anna@apps,identity_file=~/.ssh/apps")
		}
		m.givenVMs = append(m.givenVMs, vm)
	}
	return nil
}

// setUpVMs comes before the search for sites, which then covers the VMs without a guest agent.
func (m *monitorSetup) setUpVMs(ctx context.Context) error {
	if m.offline && len(m.givenVMs) > 0 {
		if err := m.update(profiles.Update{VMs: m.givenVMs}); err != nil {
			return err
		}
		m.tell("Saved " + show.Many(len(m.givenVMs), "VM") + " without connecting. To check, run: pvelens doctor")
	}
	if m.offline || len(m.givenVMs) == 0 && !m.asksVMs && !m.asksAccess {
		return nil
	}
	backend, err := openForSetup(m.app, m.current)
	if err != nil {
		return err
	}
	if len(m.givenVMs) > 0 {
		return joinFailures(show.Each(m.givenVMs, func(vm profiles.VM) error { return m.addVM(ctx, backend, vm) }))
	}
	// The later steps report a node that cannot be read.
	found, _ := setup.DiscoverVMs(ctx, backend, profiles.SSHHostsIn(home(m.getenv), m.current.SSHConfig))
	chosen, err := m.chooseVMs(ctx, found)
	for _, vm := range chosen {
		if err := m.addVM(ctx, backend, vm); err != nil && ctx.Err() == nil {
			bad := session.AsError(err)
			m.tell(show.CleanError(bad.Message))
			if bad.Hint != "" {
				m.tell("Fix: " + show.CleanError(bad.Hint))
			}
			m.warn("VM " + vm.Key() + " was not added. To try again, run: " + m.again("--vm "+shellWord(vm.Key())+"=USER@HOST"))
		}
	}
	return err
}

// chooseVMs asks only if the owner's SSH files know one of the VMs, since an unknown host key is refused.
func (m *monitorSetup) chooseVMs(ctx context.Context, found []setup.FoundVM) ([]profiles.VM, error) {
	proposed := show.Only(found, func(vm setup.FoundVM) bool { return vm.Destination != "" })
	if len(proposed) == 0 {
		if len(found) > 0 {
			m.introduce(aboutVMs+" To set that up, log in to it once with ssh, and then run:", "  "+m.again("--vm VMID=USER@HOST"), " ")
		}
		return nil, nil
	}
	lines := []string{aboutVMs + " Your ssh_config and known_hosts suggest:"}
	for _, vm := range proposed {
		lines = append(lines, "  "+vm.Label+show.If(vm.Cluster != "", " in "+show.ID(vm.Cluster))+": "+show.Join(", which is ", vm.Destination, vm.Note))
	}
	example := proposed[0].Key() + "=USER@HOST"
	m.introduce(lines...)
	m.introduce("With a yes, pvelens logs in, checks that the machine is that VM, and tries sudo unless the user is root. " +
		show.If(len(proposed) > 1, "To choose some, type their VMIDs. ") + "For another login or VM, type " + example + ".")
	for {
		typed, err := m.readAnswer(ctx, "Read "+show.Either(len(proposed) > 1, "these VMs", "this VM")+" over SSH? [y/N]")
		switch {
		case err != nil, typed == "", replyNo.matches(typed):
			return nil, err
		case replyYes.matches(typed):
			return show.Each(proposed, func(vm setup.FoundVM) profiles.VM { return vm.VM }), nil
		}
		if chosen, ok := typedVMs(typed, proposed); ok {
			return chosen, nil
		}
		fmt.Fprintf(m.err, "Please type y, n, or entries such as %s or %s.\n", proposed[0].Key(), example)
	}
}

const aboutVMs = "A VM is read much faster over its own SSH, and then needs no guest agent."

// typedVMs reads the keys of proposed VMs, and entries as for --vm.
func typedVMs(typed string, proposed []setup.FoundVM) (chosen []profiles.VM, ok bool) {
	for word := range strings.FieldsSeq(typed) {
		word = strings.TrimSuffix(word, ",")
		vm, err := parseVMEntry(word)
		if i := slices.IndexFunc(proposed, func(p setup.FoundVM) bool { return p.Key() == word }); i >= 0 {
			vm = proposed[i].VM
		} else if err != nil {
			return nil, false
		}
		chosen = append(chosen, vm)
	}
	return chosen, true
}

// addVM saves a destination only if it works.
func (m *monitorSetup) addVM(ctx context.Context, backend *session.Backend, vm profiles.VM) error {
	verified, err := setup.VerifyVM(ctx, backend, vm)
	if err == nil {
		err = m.update(profiles.Update{VMs: []profiles.VM{verified.VM}})
	}
	if err != nil {
		return session.Wrapf(err, "%s was not saved for VM %s", vm.Destination, vm.Key())
	}
	means := map[allowlist.Become]string{allowlist.Sudo: ", with sudo", allowlist.ViaGate: ", through its gate"}
	m.tell(verified.Label + " is read over SSH to " + vm.Destination + means[allowlist.Become(verified.Become)] + ".")
	if verified.Note != "" {
		m.tell(verified.Note, m.again("--vm "+shellWord(verified.Key()+"="+vm.Destination)))
	}
	return nil
}
