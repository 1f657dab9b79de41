package model

import (
	"path"
	"strings"

	"pvelens/tools/parse"
)

// MountAt returns the mount on top of a path, or nil.
func MountAt(name string, table []parse.GuestMount) *parse.GuestMount {
	var top *parse.GuestMount
	for i, m := range table {
		if Below(name, m.Target) && (top == nil || len(m.Target) >= len(top.Target)) {
			top = &table[i]
		}
	}
	return top
}

// PathInGuest returns where a guest has the directory or file that a container's mount shows, or "" if the guest's
// table lacks its filesystem. Of several such places, one on the guest's configured parts is preferred, since
// backups have it there. A VM has no parts.
func PathInGuest(seen parse.GuestMount, table []parse.GuestMount, parts []GuestPart) string {
	var best *parse.GuestMount
	for i, m := range table {
		if m.Device == seen.Device && Below(seen.Root, m.Root) && (best == nil || isBetterWay(m, *best, parts)) {
			best = &table[i]
		}
	}
	if best == nil {
		return ""
	}
	return path.Join(best.Target, strings.TrimPrefix(seen.Root, best.Root))
}

func isBetterWay(m, other parse.GuestMount, parts []GuestPart) bool {
	isConfigured := func(m parse.GuestMount) bool {
		return Find(parts, func(p GuestPart) bool { return p.Target == m.Target && !p.Inside }) != nil
	}
	switch {
	case isConfigured(m) != isConfigured(other):
		return isConfigured(m)
	case isConfigured(m): // a directory of the node can hold the guest's disk
		return len(m.Root) > len(other.Root)
	}
	return len(m.Root) < len(other.Root)
}

// PathOnDisk follows a bind mount that a guest has made of one of its own directories.
func PathOnDisk(name string, table []parse.GuestMount, parts []GuestPart) string {
	top := MountAt(name, table)
	if top == nil {
		return name
	}
	seen := parse.GuestMount{Device: top.Device, Root: path.Join(top.Root, strings.TrimPrefix(name, top.Target))}
	return PathInGuest(seen, table, parts)
}
