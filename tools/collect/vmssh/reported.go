package vmssh

import (
	"cmp"
	"net/netip"
	"slices"

	"pvelens/profiles"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file makes a destination of the address and the host key that a VM reports. The VM chooses both.

// atReportedAddress takes the first address to which there is no objection.
func (k *Known) atReportedAddress(p *inventory.Place, addresses []string) Suggestion {
	var first string
	for _, address := range addresses {
		if objection := k.objectionTo(p, address); objection != "" {
			first = cmp.Or(first, objection)
		} else if t := k.resolve(address); t != nil && len(transport.KnownKeys(t)) == 0 {
			return k.withReportedKey(p, t, Suggestion{})
		}
	}
	return Suggestion{Objection: first}
}

// objectionTo says why a VM may not lead a login to an address, or returns "".
func (k *Known) objectionTo(p *inventory.Place, address string) string {
	a, _ := netip.ParseAddr(address) // an invalid one is in no network
	isPermitted := slices.ContainsFunc(k.s.Profile.PermittedNetworks, func(network netip.Prefix) bool { return network.Contains(a) })
	if !isPermitted && !(a.Is4() && a.IsPrivate()) {
		return "its address " + address + " is neither private nor in permitted_networks"
	}
	if other := k.otherClaimant(p, address); other != "" {
		return "its address " + address + " is also that of " + other
	}
	return ""
}

func (k *Known) otherClaimant(p *inventory.Place, address string) string {
	a, _ := netip.ParseAddr(address) // nobody claims an invalid one
	return show.Clean(k.directory().OtherClaimant(p, a))
}

// withReportedKey returns fallback if the VM has no usable key, or if ssh instead of pvelens would verify it.
func (k *Known) withReportedKey(p *inventory.Place, t *profiles.Target, fallback Suggestion) Suggestion {
	if t.ControlPath != "" {
		return fallback
	}
	keys, err := reportedKeys(k.s, p)
	if err != nil && fallback.Target == nil {
		return Suggestion{Objection: "its host key could not be read: " + show.CleanError(session.AsError(err).Message)}
	}
	for _, key := range keys {
		if slices.Contains(k.nodeKeys, key.Fingerprint()) {
			return Suggestion{Objection: "it reports the host key of a node"}
		}
		if err := key.ConflictAt(t); err != nil {
			return Suggestion{Objection: show.CleanError(session.AsError(err).Message)}
		}
	}
	if key, ok := transport.KeyShownTo(t, keys); ok {
		return Suggestion{Target: t, Key: &key}
	}
	return fallback
}

// reportedKeys ignores grep's exit status, because a VM need not have each kind of key.
func reportedKeys(s *session.Session, p *inventory.Place) (keys []transport.ReportedKey, _ error) {
	node, err := p.In.At(p.Node)
	if err != nil {
		return nil, err
	}
	machine := machines.At(node, p)
	out, err := vm.Run(s, machine, "qemu-host-keys", []string{machine.Vmid()})
	if err != nil {
		return nil, err
	}
	blobs, _, err := parse.HostKeys(out.Stdout)
	for _, blob := range blobs {
		if key, ok := transport.ParseReportedKey(blob); ok {
			keys = append(keys, key)
		}
	}
	return keys, err
}

func runsDocker(s *session.Session, p *inventory.Place) bool {
	node, err := p.In.At(p.Node)
	if err != nil || !p.HasAgent() {
		return false
	}
	runtimes, _ := vm.Look(s, machines.At(node, p))
	return runtimes.Docker == parse.Present || slices.Contains(runtimes.Elsewhose, "docker")
}
