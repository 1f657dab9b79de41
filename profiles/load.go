package profiles

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/pelletier/go-toml/v2"

	"pvelens/tools/userinput"
)

// maxFile bounds a file: a larger one is no configuration.
const maxFile = 1 << 20

// Path is where profiles.toml is: $PVELENS_HOME/profiles.toml, else $XDG_CONFIG_HOME/pvelens/profiles.toml, else
// ~/.config/pvelens/profiles.toml. A variable that is set decides, whether or not the file is there; a relative
// XDG_CONFIG_HOME is ignored, as its specification wants.
func Path(getenv func(string) string, home string) string {
	if dir := getenv("PVELENS_HOME"); dir != "" {
		return filepath.Join(dir, "profiles.toml")
	}
	if dir := getenv("XDG_CONFIG_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "pvelens", "profiles.toml")
	}
	return filepath.Join(home, ".config", "pvelens", "profiles.toml")
}

// Load reads and checks one profiles.toml, whole: no profile of a file with a mistake in it is returned. Every error is
// an *Error that names the file, and the line, column and key where there is one.
func Load(path string) (*Config, error) {
	data, _, err := readFile(path, true)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, configError(initHint+", or try `pvelens demo`. Set PVELENS_HOME to use another directory.",
			"%s: no such file; pvelens is not set up yet", path)
	}
	if err != nil {
		return nil, err
	}
	return parse(path, data)
}

// readFile reads a file of at most 1 MiB. If owned, only root or this user may be able to write it: OpenSSH's rule for its
// own. The error of a file that is not there is fs.ErrNotExist, every other one an *Error.
func readFile(path string, owned bool) ([]byte, fs.FileInfo, error) {
	// A FIFO in the file's place would block an ordinary open for ever.
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, fs.ErrNotExist
	}
	if err != nil {
		return nil, nil, configError("Make the file readable for the user who runs pvelens.", "%s: %v", path, plainError(err))
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, nil, configError("", "%s: %v", path, plainError(err))
	}
	if !info.Mode().IsRegular() {
		return nil, nil, configError("", "%s: not a regular file", path)
	}
	if owned {
		if err := guarded(path, info); err != nil {
			return nil, nil, err
		}
	}
	data, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err != nil {
		return nil, nil, configError("", "%s: %v", path, plainError(err))
	}
	if len(data) > maxFile {
		return nil, nil, configError("", "%s: larger than %d bytes", path, maxFile)
	}
	return data, info, nil
}

// plainError drops the path that os puts in front: the message has it already.
func plainError(err error) error {
	var pe *fs.PathError
	if errors.As(err, &pe) {
		return pe.Err
	}
	return err
}

// The shape of the file.
type rawConfig struct {
	Default  string                `toml:"default"`
	Profiles map[string]rawProfile `toml:"profiles"`
}

// A rawProfile is a table as it is written, with the texts that are no words yet.
type rawProfile struct {
	Profile
	PermittedNetworks []string `toml:"permitted_networks"`
	Devices           []string `toml:"devices"`
	Pauses            []string `toml:"pauses"`
	NoOtherAddresses  []string `toml:"no_other_addresses"`
	CheckedFiles      []string `toml:"checked_files"`
	Reminders         *bool    `toml:"reminders"`
	ConnectTimeout    string   `toml:"connect_timeout"`
	Deadline          string   `toml:"deadline"`
	Logs              any      `toml:"logs"`               // a boolean or a list
	ReservedAddresses any      `toml:"reserved_addresses"` // a string or a list
	DHCPRanges        any      `toml:"dhcp_ranges"`        // likewise

	VMs map[string]looseTable `toml:"vms"`
}

// forms is the right form of each key, for the errors.
var forms = map[string]string{
	"default":              `the name of a profile, such as "homelab"`,
	"profiles":             `tables: [profiles.homelab]`,
	"nodes":                `a list of SSH destinations, such as ["pve1", "root@pve2"]`,
	"docker_hosts":         `a list of SSH destinations, such as ["nas"]`,
	"backup_servers":       `a list of SSH destinations, such as ["pbs"]`,
	"vms":                  `a table for each VM, such as vms.110 = { destination = "anna@apps" }, which may also set ssh_user, identity_file, become and host_key`,
	"destination":          `an SSH destination, such as "anna@apps"`,
	"host_key":             `a fingerprint as ssh-keygen -l prints it, beginning with "SHA256:"`,
	"ssh_user":             `a user name, such as "root"`,
	"ssh_config":           `a path that is absolute or begins with ~/, such as "~/.ssh/config"`,
	"identity_file":        `a path that is absolute or begins with ~/, such as "~/.ssh/id_ed25519"`,
	"known_hosts":          `a path that is absolute or begins with ~/, such as "~/.ssh/known_hosts.lab"`,
	"resolver":             `"auto", "builtin" or "openssh"`,
	"allow_local_commands": `true or false`,
	"transport":            `"ssh" or "controlmaster"`,
	"become":               `"none", "sudo" or "gate"`,
	"allow":                `"files", "node", "reports" or "guests"`,
	"logs":                 `true, false, or a list of guests and hosts, such as [103, "wiki", "pve1"]`,
	"permitted_networks":   `a list of networks, at most /16 and /64, such as ["10.0.0.0/24"]`,
	"dhcp_ranges":          `ranges, or networks without one, such as ["10.0.0.100-199", "10.0.5.0/24=none"]`,
	"reserved_addresses":   `ranges, networks or addresses, such as ["10.0.0.100-199", "10.0.0.240/28", "10.0.0.5"]`,
	"no_other_addresses":   `a list as pvelens ip prints it, such as ["120 win11 bc:24:11:5e:a1:20 2027-01-31T12:00:00Z"]`,
	"probe":                `true or false`,
	"probe_cautious":       `true or false`,
	"probe_domains":        `a list of domains without a wildcard, such as ["example.com", "lan"]`,
	"probe_resolve":        `a domain on the internet, such as "cloudflare.com"`,
	"probe_exclude":        `a list such as ["wiki.example.com", "*.lab.example.com", "10.0.0.5:8080", "103"]`,
	"probe_paths":          `a list of sites with paths, such as ["wiki.example.com -> /health"]`,
	"checked_files":        `a list as init writes it, such as ["104:/mnt/nas 2027-01-31T12:00:00Z"]`,
	"search_wake":          `a list of guests in quotes, such as ["104", "films"]`,
	"probe_wake":           `a list of guests in quotes, such as ["104", "films"]`,
	"devices":              `a list such as ["nas -> tcp://192.168.1.20:2049", "router -> http://192.168.1.1", "dns://192.168.1.2"]`,
	"sites":                `a list such as ["https://wiki.example.com -> http://103:8080"]`,
	"registries":           `true or false`,
	"registries_exclude":   `a list of images without tags, such as ["myapp", "ghcr.io/anna/*"]`,
	"connect_timeout":      `a duration from "100ms" to "5m", such as "5s"`,
	"deadline":             `a duration from "1s" to "1h" and not below connect_timeout, such as "20s"`,
	"ignore":               `a list of CODE, CODE:SUBJECT or CODE:tag:TAG, such as ["SNAPSHOT_OLD:immich"]`,
	"tools":                `a list of tools, such as ["config_audit", "list_guests"]`,
	"without":              `a list of tools, such as ["check_ip_availability"]`,
	"thresholds":           `a table: STORAGE_FULL = { warning = 85, critical = 95 }`,
	"notify":               `a path that is absolute or begins with ~/, such as "~/.config/pvelens/notify"`,
	"share":                `"codes" or "names"`,
	"alert_errors":         `true or false`,
	"reminders":            `true or false`,
	"pauses":               `a list such as ["daily 03:00-03:30", "wiki.example.com -> sat,sun 23:00-01:00"]`,
	"warning":              `a non-negative number, in the unit of the finding`,
	"critical":             `a non-negative number, in the unit of the finding`,
}

// A document is one file while it is checked.
type document struct {
	path  string
	given []toml.DecodeError // the keys of its profiles as they are written, and their places
	said  struct {
		Profiles map[string]map[string]any `toml:"profiles"`
	}
}

// keysOf finds the keys of a well-formed file: a target without fields knows none of them.
func keysOf(data []byte) []toml.DecodeError {
	var nothing struct {
		Profiles map[string]struct{} `toml:"profiles"`
	}
	var unknown *toml.StrictMissingError
	if errors.As(toml.NewDecoder(bytes.NewReader(data)).DisallowUnknownFields().Decode(&nothing), &unknown) {
		return unknown.Errors
	}
	return nil
}

// parse checks one file's text.
func parse(path string, data []byte) (*Config, error) {
	data = decodeText(data)
	return parseAt(path, data, keysOf(data))
}

// parseAt is parse with the positions of the keys given.
func parseAt(path string, data []byte, positions []toml.DecodeError) (*Config, error) {
	var raw rawConfig
	dec := toml.NewDecoder(bytes.NewReader(data)).DisallowUnknownFields()
	if err := dec.Decode(&raw); err != nil {
		return nil, decodeError(path, data, err)
	}
	doc := &document{path: path, given: positions}
	if err := toml.Unmarshal(data, &doc.said); err != nil {
		return nil, decodeError(path, data, err)
	}
	for _, e := range keysOf(data) { // go-toml takes NODES for nodes
		if key := e.Key(); forms[key[len(key)-1]] == "" && len(key) != 4 && !isInVMs(key) || len(key) > 1 && key[0] != "profiles" {
			return nil, doc.fail(key, "unknown key; keys are lower case: %s", knownKeys(key))
		}
	}
	cfg := &Config{Path: path, Default: raw.Default, Profiles: map[string]*Profile{}}
	for _, name := range slices.Sorted(maps.Keys(raw.Profiles)) {
		p, err := doc.profile(name, raw.Profiles[name])
		if err != nil {
			return nil, err
		}
		cfg.Profiles[name] = p
	}
	if cfg.Default != "" && cfg.Profiles[cfg.Default] == nil {
		names := cmp.Or(strings.Join(cfg.names(), ", "), "none")
		return nil, doc.fail([]string{"default"}, "%s is not a profile in this file; available: %s", quoteName(cfg.Default), names)
	}
	return cfg, nil
}

var windowsPathInDoubleQuotes = regexp.MustCompile(`= *"(~|[A-Za-z]:)\\[^\\]`)

var (
	unquotedAddress    = regexp.MustCompile(`^([^"'#]|"[^"]*"|'[^']*')*\d\.\d+\.\d+\.[\d*]`)
	keyForReservations = regexp.MustCompile(`(?i)reserv`)
	keyForDHCP         = regexp.MustCompile(`(?i)dhcp`)
)

// decodeError turns what go-toml says into file, line, column, key and right form.
func decodeError(path string, data []byte, err error) error {
	var strict *toml.StrictMissingError
	if errors.As(err, &strict) {
		first := strict.Errors[0]
		row, col := first.Position()
		hint := "Valid keys: " + knownKeys(first.Key()) + "."
		if key := first.Key(); len(key) == 3 && keyForReservations.MatchString(key[2]) {
			hint = "Did you mean reserved_addresses? It takes " + forms["reserved_addresses"] + "."
		} else if len(key) == 3 && keyForDHCP.MatchString(key[2]) {
			hint = "Did you mean dhcp_ranges? It takes " + forms["dhcp_ranges"] + "."
		}
		return configError(hint, "%s:%d:%d: %s: unknown key", path, row, col, dotted(first.Key())).at(row, first.Key())
	}
	reason := strings.TrimPrefix(err.Error(), "toml: ")
	var bad *toml.DecodeError
	if !errors.As(err, &bad) {
		return configError("", "%s: %s", path, reason)
	}
	row, col := bad.Position()
	if name := userinput.PastedCharacterAt(string(data), row, col); name != "" {
		return configError("Remove it, or replace it with a plain space or quote.", "%s:%d:%d: invalid TOML: %s", path, row, col, name).at(row, bad.Key())
	}
	lines := strings.Split(string(data), "\n")
	if row <= len(lines) && unquotedAddress.MatchString(lines[row-1]) {
		return configError("Put each address, range or network in quotes.", "%s:%d:%d: invalid TOML: an address without quotes", path, row, col).at(row, bad.Key())
	}
	if row <= len(lines) && windowsPathInDoubleQuotes.MatchString(lines[row-1]) {
		return configError("Put a path with backslashes in single quotes, or write it with slashes.",
			"%s:%d:%d: invalid TOML: in double quotes, a backslash begins an escape sequence", path, row, col).at(row, bad.Key())
	}
	if len(bad.Key()) == 0 || strings.Contains(reason, " already ") {
		return configError("", "%s:%d:%d: invalid TOML: %s", path, row, col, reason).at(row, bad.Key())
	}
	return configError("", "%s:%d:%d: %s: expected %s", path, row, col, dotted(bad.Key()), formOf(bad.Key())).at(row, bad.Key())
}

func knownKeys(key []string) string {
	switch {
	case len(key) <= 1:
		return "default, [profiles.NAME]"
	case len(key) >= 4 && key[2] == "thresholds":
		return "warning, critical"
	}
	var keys []string
	for setting := range reflect.TypeFor[Profile]().Fields() {
		keys = append(keys, setting.Tag.Get("toml"))
	}
	return strings.Join(keys[1:], ", ") // the name is no key
}

// formOf is the right form of what a key names.
func formOf(key []string) string {
	switch {
	case len(key) == 2:
		return "a table: [profiles.homelab]"
	case isInVMs(key):
		return forms["vms"]
	case len(key) == 4:
		return "{ warning = NUMBER, critical = NUMBER }"
	}
	return cmp.Or(forms[key[len(key)-1]], "another type")
}

func isInVMs(key []string) bool { return len(key) > 2 && key[2] == "vms" }

func dotted(key []string) string {
	parts := slices.Clone(key)
	for i, k := range parts {
		if !nameShape.MatchString(k) {
			parts[i] = quoteName(k)
		}
	}
	return strings.Join(parts, ".")
}

// settingShape admits a mistyped key, but no address or token that was pasted in its place.
var settingShape = regexp.MustCompile(`^[a-z_]{1,24}$`)

// at sets the line and the setting of a mistake.
func (e *Error) at(line int, key []string) *Error {
	e.Line = line
	if len(key) == 1 || len(key) > 2 { // the second part is the name of a profile
		e.Setting = settingShape.FindString(key[min(len(key)-1, 2)])
	}
	return e
}

// errorAt begins a message with the file, line and column of a key. A key without a position of its own
// gets that of its parent, or of its first child.
func (d *document) errorAt(key []string, hint, message string) *Error {
	for _, e := range d.given {
		if n := min(len(key), len(e.Key())); slices.Equal(key[:n], e.Key()[:n]) {
			row, col := e.Position()
			return configError(hint, "%s:%d:%d: %s", d.path, row, col, message).at(row, key)
		}
	}
	return configError(hint, "%s: %s", d.path, message).at(0, key)
}

// fail returns an error that says where a key is, what is wrong, and what is expected.
func (d *document) fail(key []string, format string, args ...any) error {
	return d.errorAt(key, "Expected "+formOf(key)+".", dotted(key)+": "+fmt.Sprintf(format, args...))
}

// Locate adds the file and line to an *Error that has a Key. It is for mistakes that are
// found after loading, such as an unknown finding code.
func (c *Config) Locate(profile string, err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok || e.Key == "" {
		return err
	}
	data, _, _ := readFile(c.Path, true) // if it has gone, the path alone is given
	doc := document{path: c.Path, given: keysOf(decodeText(data))}
	return doc.errorAt([]string{"profiles", profile, e.Key}, e.Hint, e.Message)
}
