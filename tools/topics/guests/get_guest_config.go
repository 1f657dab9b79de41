package guests

import (
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/pvesettings"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

type getGuestConfigIn struct {
	toolkit.Common
	lookup.GuestIn
}

// GetGuestConfigTool is the tool get_guest_config.
var GetGuestConfigTool = toolkit.Define("get_guest_config", "Show a guest's configuration",
	"Returns the configuration of one VM or LXC container: CPU, memory, disks, network, passthrough devices, boot options and pending changes. "+
		"settings has every key; withheld names notes and secrets. "+
		"For current usage, use get_guest_status; for all guests, get_settings.",
	toolkit.Policy[getGuestConfigIn, *judge.GuestConfig]{MaxBytes: toolkit.MaxList},
	func(s *session.Session, in getGuestConfigIn) (*judge.GuestConfig, error) {
		need := inventory.NeedPools
		if !session.Digits(string(in.Guest)) {
			need |= inventory.NeedConfigs // the name may stand nowhere else
		}
		inv, err := collect.ReadInventory(s, need)
		if err != nil {
			return nil, err
		}
		p, err := inv.Find(in.Guest)
		if err != nil {
			return nil, err
		}
		inventory.MissOfflineNodes(s, p.In, p.Node)
		cfg, whole, err := pvesettings.Guest(s, p)
		if err != nil {
			return nil, err
		}
		v := p.In.View(inv)
		v.Configs = []parse.GuestConfig{*cfg}
		for _, g := range model.Guests(v, false) {
			if g.VMID == p.VMID {
				p.Guest = g
			}
		}
		result := judge.Configuration(p.Guest, *cfg)
		if whole != nil {
			addAllSettings(result, show.Cleaned(*whole))
		}
		return result, nil
	})

// addAllSettings also completes the pending keys, of which the typed configuration knows only some.
func addAllSettings(result *judge.GuestConfig, whole settings.Section) {
	result.Settings, result.Withheld, result.PendingSettings = whole.Settings, whole.Withheld, whole.Pending
	if whole.Pending == nil {
		return
	}
	if result.Pending == nil {
		result.Pending = show.Cleaned(&parse.PendingSettings{})
	}
	for _, key := range whole.Pending.Keys() {
		result.Pending.Keys = show.AppendOnce(result.Pending.Keys, key)
	}
}
