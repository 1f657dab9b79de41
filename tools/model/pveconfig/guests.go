package pveconfig

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// GuestPath returns the path of a guest's configuration.
func GuestPath(g parse.GuestRef) string {
	return fmt.Sprintf("/etc/pve/nodes/%s/%s/%d.conf", g.Node, show.Either(g.Type == "lxc", "lxc", "qemu-server"), g.VMID)
}

func (p Part) isPending() bool {
	return strings.EqualFold(p.ID, "pending") || strings.EqualFold(p.ID, "pve:pending")
}

// isSnapshot relies on the rule that a snapshot's name has no colon.
func (p Part) isSnapshot() bool { return p.ID != "" && !p.isPending() && !strings.Contains(p.ID, ":") }

// Guest returns the current settings and pending changes in a guest's file. Of a snapshot, it has
// only the name. Keys of special sections get that section's name as a prefix.
func (f File) Guest(g parse.GuestRef) settings.Section {
	s := settings.Section{Kind: "VM", ID: strconv.Itoa(g.VMID), Host: g.Node, Values: f.Top().WithNotes()}
	s.Name = s.Get("name")
	if g.Type == "lxc" {
		s.Kind, s.Name = "CT", s.Get("hostname")
	}
	var snapshots []string
	for _, part := range f.Headed() {
		switch {
		case part.isSnapshot():
			snapshots = append(snapshots, part.ID)
		case part.isPending():
			s.Pending = pendingOf(part)
		default:
			s.Append(part.ID+"/", part.Values)
		}
	}
	s.Add("snapshots", strings.Join(snapshots, ","))
	return s
}

// AddEmptyLines adds the raw keys of LXC that have no value, and so clear what was set before. The
// command guest-settings does not send those, but the typed configuration has the usual ones.
func AddEmptyLines(guest *settings.Section, config parse.GuestSettings) {
	const empty = "(empty)"
	next := map[string]int{} // the index after each key's previous line
	for _, line := range config.Lines {
		from := next[line.Key]
		at := len(guest.Settings)
		if i := slices.IndexFunc(guest.Settings[from:], func(s settings.Setting) bool { return s.Key == line.Key }); i >= 0 {
			at = from + i
		}
		if line.Value == "" {
			guest.Settings = slices.Insert(guest.Settings, at, settings.Setting{Key: line.Key, Value: empty})
			for key, index := range next {
				if index > at {
					next[key]++
				}
			}
		}
		next[line.Key] = min(at+1, len(guest.Settings))
	}
	for _, key := range config.SetKeys {
		if isRaw(key) && !guest.Has(key) {
			guest.Add(key, empty)
		}
	}
}

func pendingOf(part Part) *settings.Pending {
	pending := &settings.Pending{Values: part.WithNotes()}
	// A ! marks a deletion that also destroys the disk.
	pending.Delete = strings.FieldsFunc(part.Get("delete"), func(r rune) bool { return strings.ContainsRune(",; !", r) })
	pending.Settings = show.Only(pending.Settings, func(s settings.Setting) bool { return s.Key != "delete" })
	if pending.IsEmpty() && len(pending.Delete) == 0 {
		return nil
	}
	return pending
}
