package guests

import (
	"slices"
	"strings"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// optionsOf has the storages of detached volumes and of images in drives too. Agent does not tell whether one is installed.
func optionsOf(p *inventory.Place) model.GuestOptions {
	if p.Config == nil {
		return model.GuestOptions{}
	}
	config, nics := p.Config.Current, p.Config.Current.AllNICs()
	options := model.GuestOptions{
		Autostart: startsByItself(p),
		Agent:     new(config.AgentEnabled()),
		VLANs:     distinctWords(nics, func(n parse.GuestNIC) string { return show.Count(n.VLAN, "") }),
		Bridges:   distinctWords(nics, func(n parse.GuestNIC) string { return n.Bridge }),
		MACs:      distinctWords(nics, func(n parse.GuestNIC) string { return strings.ToLower(n.MAC) }),
		Storages:  distinctWords(config.Disks, func(d parse.GuestDisk) string { return d.Storage }),
	}
	if usesDHCP := guestaddresses.UsesDHCP(p); usesDHCP || guestaddresses.IsStatic(p) {
		options.DHCP = &usesDHCP
	}
	return options
}

func distinctWords[T any](all []T, wordOf func(T) string) []string {
	words := []string{}
	for _, one := range all {
		if word := show.Clean(wordOf(one)); word != "" {
			words = show.AppendOnce(words, word)
		}
	}
	return words
}

// startsByItself is the setting onboot, unless HA manages the guest. Proxmox then ignores that setting.
func startsByItself(p *inventory.Place) *bool {
	switch {
	case !p.In.Has(inventory.NeedHA):
		return nil
	case p.HAState == "", p.HAState == "ignored":
		return new(p.Config.Current.OnBoot)
	}
	return new(!slices.Contains([]string{"stopped", "request_stop", "disabled", "error"}, p.HAState))
}
