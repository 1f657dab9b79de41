package profiles

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

// An Update holds the settings that init can change in an existing profile. What is empty is left alone.
type Update struct {
	IdentityFile, Notify, Share string
	KnownHosts                  string
	Probe                       bool
	Networks, ProbeDomains      []string
	Nodes, ProbeExclude         []string
	// Devices replaces the list unless it is nil.
	Devices      []string
	ProbeResolve string
	// Logs lists all machines whose logs may be read. AllLogs allows those of any machine instead.
	Logs    []string
	AllLogs bool
	// VMs are added, or change the entries that have their keys.
	VMs []VM

	DHCPRanges         []string
	NoOtherAddresses   []string
	CheckedFiles       []string
	AllowLocalCommands bool
}

// An assignment is a key with its value in TOML.
type assignment struct {
	key, value string
	entries    []string // of a list
}

func (u Update) assignments() (all []assignment) {
	add := func(isSet bool, key string, value any) {
		if text, _ := quoteTOML(value); isSet { // strings and booleans always encode
			entries, _ := value.([]string)
			all = append(all, assignment{key, text, entries})
		}
	}
	add(len(u.Nodes) > 0, "nodes", u.Nodes)
	add(u.IdentityFile != "", "identity_file", u.IdentityFile)
	add(u.KnownHosts != "", "known_hosts", u.KnownHosts)
	add(u.AllowLocalCommands, "allow_local_commands", u.AllowLocalCommands)
	add(len(u.Networks) > 0, "permitted_networks", u.Networks)
	add(len(u.DHCPRanges) > 0, "dhcp_ranges", u.DHCPRanges)
	add(len(u.NoOtherAddresses) > 0, "no_other_addresses", u.NoOtherAddresses)
	add(len(u.CheckedFiles) > 0, "checked_files", u.CheckedFiles)
	add(u.Probe, "probe", u.Probe)
	add(len(u.ProbeDomains) > 0, "probe_domains", u.ProbeDomains)
	add(len(u.ProbeExclude) > 0, "probe_exclude", u.ProbeExclude)
	add(u.Devices != nil, "devices", u.Devices)
	add(u.ProbeResolve != "", "probe_resolve", u.ProbeResolve)
	add(len(u.Logs) > 0, "logs", u.Logs)
	add(u.AllLogs, "logs", u.AllLogs)
	add(u.Notify != "", "notify", u.Notify)
	add(u.Share != "", "share", u.Share)
	return all
}

// Apply changes one profile of a file. All other text keeps its place, and nothing is written that
// [Load] would refuse. Errors are *Error.
func (u Update) Apply(path, profile string) error {
	data, info, err := readFile(path, true)
	if err != nil {
		return configError("", "%s: cannot be updated: %v", path, err)
	}
	before := string(decodeText(data))
	text := before
	for _, a := range u.assignments() {
		var ok bool
		if text, ok = assign(text, []string{"profiles", profile}, a); !ok {
			return configError("Write it as [profiles."+profile+"], or add "+a.key+" = "+a.value+" yourself.",
				"%s: profile %s is not a table that can be updated; nothing was changed", path, quoteName(profile))
		}
	}
	for _, vm := range u.VMs {
		var ok bool
		if text, ok = assignVM(text, profile, vm); !ok {
			return configError("Add "+dotted([]string{vm.Key()})+" = "+vm.inlineTable()+" to its vms yourself.",
				"%s: the vms of profile %s cannot be updated as they are written; nothing was changed", path, quoteName(profile))
		}
	}
	if text == before {
		return nil
	}
	if _, err := parse(path, []byte(text)); err != nil {
		return err
	}
	if bytes.Contains(data, []byte("\r\n")) {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	if err := replaceFile(path, text, info.Mode().Perm()); err != nil {
		return configError("", "%s: %v; nothing was changed", path, plainError(err))
	}
	return nil
}

// assign replaces the key's value, or adds the key after the last one of the table at path. It fails for an inline table.
func assign(text string, path []string, a assignment) (string, bool) {
	var (
		parser unstable.Parser
		table  []string
		end    int    // of the last key at path
		prefix string // of that key, if it is dotted
	)
	parser.Reset([]byte(text))
	for parser.NextExpression() {
		e := parser.Expression()
		var key []string
		var last unstable.Range
		for parts := e.Key(); parts.Next(); {
			key, last = append(key, string(parts.Node().Data)), parts.Node().Raw
		}
		if e.Kind != unstable.KeyValue {
			table = key
			continue
		}
		key = slices.Concat(table, key)
		if !slices.Equal(key[:len(key)-1], path) {
			continue
		}
		end, prefix = int(e.Raw.Offset+e.Raw.Length), text[e.Raw.Offset:last.Offset]
		isAssigned := dotted(key[len(path):]) == a.key
		if isAssigned && a.entries != nil && e.Value().Kind == unstable.Array {
			return editList(text[:end], e.Value(), a.entries) + text[end:], true
		}
		if isAssigned {
			return text[:last.Offset+last.Length] + " = " + a.value + text[end:], true
		}
	}
	if end == 0 || parser.Error() != nil {
		return "", false
	}
	if !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	end += insertionPoint(text[end:], a.key)
	return text[:end] + prefix + a.key + " = " + a.value + "\n" + text[end:], true
}

// insertionPoint is the end of the first line, or of the key's commented-out example if only comments precede that.
func insertionPoint(text, key string) int {
	first := strings.IndexByte(text, '\n') + 1
	end := first
	key, _, _ = strings.Cut(key, ".")
	for line := range strings.Lines(text[first:]) {
		end += len(line)
		if strings.HasPrefix(line, "# "+key+" =") || strings.HasPrefix(line, "# "+key+".") {
			return end
		}
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			break
		}
	}
	return first
}

// replaceFile leaves either the old text or the new one, also on a full disk. A symlink stays one.
func replaceFile(path, text string, mode os.FileMode) error {
	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	current, err := os.OpenFile(path, os.O_WRONLY, 0) // a rename would ignore that the file is read-only
	if err != nil {
		return err
	}
	current.Close()
	return ReplaceFile(path, "", func(file *os.File) error {
		_, err := file.WriteString(text)
		return errors.Join(err, file.Chmod(mode), file.Sync())
	})
}
