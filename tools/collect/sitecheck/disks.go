package sitecheck

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/storages"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A request must not wake a disk, and frequent requests must not keep one awake. They would hide that
// themselves, so they begin only after the disks have been busy without them for neverRestsAfter.
const neverRestsAfter = 24 * time.Hour

// maySleep reports whether a guest may use a disk that is in standby or about to be.
func (p *Plan) maySleep(h *services.Host) bool {
	return slices.ContainsFunc(p.hardDisksOf(h), model.DiskFacts.MaySleep)
}

// noteBusyDisks replaces the times at which the disks of each guest were first seen busy.
func (r round) noteBusyDisks() {
	busy := map[string]time.Time{}
	for e := range r.restrained {
		for _, reached := range r.PathFrom(e) {
			if h := reached.Host; len(r.hardDisksOf(h)) > 0 && !r.maySleep(h) {
				busy[h.Place] = cmp.Or(r.DisksBusySince[h.Place], r.s.Now())
			}
		}
	}
	r.DisksBusySince, r.disksBusySince = busy, busy
}

func (p *Plan) disksNeverRest(reached []*uptime.Endpoint) bool {
	return !slices.ContainsFunc(reached, func(e *uptime.Endpoint) bool {
		since := p.disksBusySince[e.Host.Place]
		return len(p.hardDisksOf(e.Host)) > 0 && (since.IsZero() || p.s.Now().Sub(since) < neverRestsAfter)
	})
}

// hardDisksOf returns those that a guest may use, unless the profile lets requests wake them.
func (p *Plan) hardDisksOf(h *services.Host) []model.DiskFacts {
	guest := sites.Guests(p.s, p.inv)[h.Subject]
	mayWake := slices.ContainsFunc(p.s.Profile.ProbeWake, func(entry string) bool { return NamesGuest(entry, h) })
	if guest == nil || guest.Config == nil || h.State != services.Running || mayWake {
		return nil
	}
	type key struct{ subject string }
	used, _ := session.Once(p.s, key{h.Subject}, func() (used []model.DiskFacts, err error) {
		layout := diskLayout{Plan: p, node: inventory.Site{Cluster: guest.In, Node: guest.Node}}
		if layout.entry, err = guest.In.At(guest.Node); err != nil {
			return nil, err // so its disks were not listed either
		}
		disks := show.Only(guest.Config.Current.Disks, func(d parse.GuestDisk) bool {
			return d.Bus != "unused" && (d.Kind == parse.DiskVolume || d.Kind == parse.DiskBind || d.Kind == parse.DiskDevice)
		})
		for _, d := range disks {
			used = append(used, layout.underGuestDisk(d, d.Storage == systemStorage(disks))...)
		}
		return used, nil
	})
	return used
}

// NamesGuest reports whether an entry of probe_wake means a machine.
func NamesGuest(entry string, h *services.Host) bool {
	return h.VMID != 0 && (entry == strconv.Itoa(h.VMID) || strings.EqualFold(entry, h.Name))
}

// systemStorage is "" for a VM with several storages.
func systemStorage(disks []parse.GuestDisk) string {
	var storages []string
	for _, d := range disks {
		if d.Bus == "rootfs" {
			return d.Storage
		} else if d.Storage != "" {
			storages = show.AppendOnce(storages, d.Storage)
		}
	}
	return show.If(len(storages) == 1, cmp.Or(storages...))
}

func (p *Plan) hardDisks(node inventory.Site) []model.DiskFacts {
	type key struct{ inventory.Site }
	disks, _ := session.Once(p.s, key{node}, func() ([]model.DiskFacts, error) {
		view := storages.Read(p.s, p.inv, node.Cluster, node.Wants, model.ComponentDisk)
		return show.Only(view.Sites[node.Node].Disks, func(d model.DiskFacts) bool { return d.SMART != nil && (d.SMART.Spins || d.MaySleep()) }), nil
	})
	return disks
}
