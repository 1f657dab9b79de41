package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/setup"
	"pvelens/transport"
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
			m.explainFailedVM(ctx, backend, vm, session.AsError(err))
		}
	}
	return err
}

func (m *monitorSetup) explainFailedVM(ctx context.Context, backend *session.Backend, vm profiles.VM, bad *session.Error) {
	m.tell(show.CleanError(bad.Message))
	if bad.Hint != "" {
		m.tell("Fix: " + show.CleanError(bad.Hint))
	}
	if host, err := backend.VMHost(ctx, vm); err == nil && bad.Code == show.AuthFailed {
		entry := vm.Key() + "=" + vm.Destination + show.If(vm.HostKey != "", ",host_key="+vm.HostKey)
		if key := m.untriedNodeKey(ctx, backend, host); key != "" {
			m.tell("If the VM accepts the key of your nodes, run:", m.again("--vm "+shellWord(entry+",identity_file="+key)))
		}
		if copyKey := transport.CopyKeyCommand(host, m.gateKey(vm, host)); copyKey != "" {
			m.tell("To authorise your key in the VM and try again, run:", copyKey, m.again("--vm "+shellWord(entry)))
		}
	}
	flag := show.If(vm.HostKey == "", "--vm "+shellWord(vm.Key())+"=USER@HOST") // which does not ask the VM for its key
	m.warn("VM " + vm.Key() + " was not added. To try again, run: " + m.again(flag))
}

// untriedNodeKey returns a key file that ssh_config has for the first node and not for a VM, or "". A gate's key is
// never proposed, since it should open no shell.
func (m *monitorSetup) untriedNodeKey(ctx context.Context, backend *session.Backend, vm *transport.Host) string {
	node, err := backend.Host(ctx, m.current.Nodes[0], allowlist.PVE)
	if err != nil || node.Become == allowlist.ViaGate {
		return ""
	}
	for _, file := range node.Target.IdentityFiles {
		if pathExists(file) && !slices.Contains(vm.Target.IdentityFiles, file) {
			return file
		}
	}
	return ""
}

// gateKey returns the file of the key that the nodes' gates restrict, or "". It should open no shell anywhere.
func (m *monitorSetup) gateKey(vm profiles.VM, host *transport.Host) string {
	if m.current.Become != string(allowlist.ViaGate) || vm.IdentityFile != "" || !host.Target.HasProfileKey {
		return ""
	}
	return host.Target.IdentityFiles[0]
}

// chooseVMs asks only if it has a host key for one of the VMs, since an unknown one is refused.
func (m *monitorSetup) chooseVMs(ctx context.Context, found []setup.FoundVM) ([]profiles.VM, error) {
	for _, vm := range show.Only(found, func(vm setup.FoundVM) bool { return vm.Destination == "" && vm.Note != "" }) {
		m.introduce("SSH is not offered for " + labelOfVM(vm) + ": " + vm.Note + ".")
	}
	proposed := show.Only(found, func(vm setup.FoundVM) bool { return vm.Destination != "" })
	if len(proposed) == 0 {
		if len(found) > 0 {
			m.introduce(aboutVMs+" To set that up, log in to it once with ssh, and then run:", "  "+m.again("--vm VMID=USER@HOST"), " ")
		}
		return nil, nil
	}
	m.showProposedVMs(proposed)
	chosen, err := m.pickVMs(ctx, proposed)
	var entries []profiles.VM
	for _, vm := range chosen {
		if vm.ReportedKey != "" {
			if vm.Destination, err = m.askForUser(ctx, vm); err != nil {
				break
			}
		}
		entries = append(entries, vm.VM)
	}
	return entries, err
}

func labelOfVM(vm setup.FoundVM) string { return show.Join(" in ", vm.Label, show.ID(vm.Cluster)) }

func (m *monitorSetup) showProposedVMs(proposed []setup.FoundVM) {
	var known, reported []string
	for _, vm := range proposed {
		if vm.ReportedKey == "" {
			known = append(known, "  "+labelOfVM(vm)+": "+show.Join(", which is ", vm.Destination, vm.Note))
		} else {
			reported = append(reported, "  "+labelOfVM(vm)+": "+show.Join(", which is ", profiles.HostPart(vm.Destination), vm.Note), "    "+vm.ReportedKey)
		}
	}
	m.introduce(aboutVMs)
	if known != nil {
		m.introduce(append([]string{"Your ssh_config and known_hosts suggest:"}, known...)...)
	}
	if reported != nil {
		m.introduce(append([]string{"Where Docker runs, the guest agent reports the address and host key:"}, reported...)...)
	}
	m.introduce("With a yes, pvelens " + show.If(reported != nil, "asks for your user name, ") +
		"logs in, checks that the machine is that VM, and tries sudo unless the user is root. " +
		show.If(reported != nil, "It trusts a reported key only for that VM, and does not change known_hosts. ") +
		show.If(len(proposed) > 1, "To choose some, type their VMIDs. ") + "For another login or VM, type " + proposed[0].Key() + "=USER@HOST.")
}

func (m *monitorSetup) pickVMs(ctx context.Context, proposed []setup.FoundVM) ([]setup.FoundVM, error) {
	for {
		typed, err := m.readAnswer(ctx, "Read "+show.Either(len(proposed) > 1, "these VMs", "this VM")+" over SSH? [y/N]")
		switch {
		case err != nil, typed == "", replyNo.matches(typed):
			return nil, err
		case replyYes.matches(typed):
			return proposed, nil
		}
		if chosen, ok := typedVMs(typed, proposed); ok {
			return chosen, nil
		}
		fmt.Fprintf(m.err, "Please type y, n, or entries such as %[1]s or %[1]s=USER@HOST.\n", proposed[0].Key())
	}
}

// askForUser returns a VM's destination with the user that the owner types.
func (m *monitorSetup) askForUser(ctx context.Context, vm setup.FoundVM) (string, error) {
	preset := profiles.UserPart(vm.Destination)
	for {
		typed, err := m.readAnswer(ctx, "Which user logs in to "+labelOfVM(vm)+"? ["+preset+"]")
		if err != nil {
			return "", err
		}
		destination := cmp.Or(typed, preset) + "@" + profiles.HostPart(vm.Destination)
		if entry, err := profiles.ParseVM(vm.Key(), map[string]string{"destination": destination}); err == nil && !strings.ContainsAny(typed, "@/") {
			return entry.Destination, nil
		}
		fmt.Fprintln(m.err, "Please type only the name, such as root.")
	}
}

const aboutVMs = "A VM is read much faster over its own SSH, and then needs no guest agent."

// typedVMs reads the keys of proposed VMs, and entries as for --vm. An entry for a proposed VM gets its host key.
func typedVMs(typed string, proposed []setup.FoundVM) (chosen []setup.FoundVM, ok bool) {
	for word := range strings.FieldsSeq(typed) {
		word = strings.TrimSuffix(word, ",")
		key, _, isEntry := strings.Cut(word, "=")
		proposal := model.Find(proposed, func(p setup.FoundVM) bool { return p.Key() == key })
		if proposal != nil && !isEntry {
			chosen = append(chosen, *proposal)
			continue
		}
		vm, err := parseVMEntry(word)
		if err != nil {
			return nil, false
		}
		if proposal != nil {
			vm.HostKey = cmp.Or(vm.HostKey, proposal.HostKey)
		}
		chosen = append(chosen, setup.FoundVM{VM: vm})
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
