package profiles

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// dispensable are the keys whose loss never lets pvelens read, probe or reveal more. A mistake in any
// other key, or an unknown key, may be a limit that the owner meant to set. An entry of probe_paths may be
// one too, but only for the site that it names.
var dispensable = []string{"alert_errors", "checked_files", "devices", "dhcp_ranges", "ignore", "no_other_addresses", "pauses", "probe_paths", "probe_resolve", "probe_wake", "reminders", "reserved_addresses", "search_wake", "thresholds"}

// A looseConfig is a file before any of its values is checked.
type looseConfig struct {
	Default  string                `toml:"default,omitempty"`
	Profiles map[string]looseTable `toml:"profiles"`
}

type looseTable = map[string]any

// selected is the name that [Config.Select] would use, or "".
func (c looseConfig) selected(name string) string {
	if names := slices.Collect(maps.Keys(c.Profiles)); len(names) == 1 {
		return cmp.Or(name, c.Default, names[0])
	}
	return cmp.Or(name, c.Default)
}

// Salvage returns what a monitor can safely use of a file with mistakes, or nil if that does not
// include the named profile. It leaves out other profiles that are broken, and the entries of
// dispensable keys that [Load] or check refuses.
func Salvage(path, name string, check func(*Profile) error) *Config {
	var loose looseConfig
	data, _, err := readFile(path, true)
	if err != nil || toml.NewDecoder(bytes.NewReader(decodeText(data))).DisallowUnknownFields().Decode(&loose) != nil {
		return nil
	}
	cfg := &Config{Path: path, Default: loose.Default, Profiles: map[string]*Profile{}}
	for own, table := range loose.Profiles {
		s := salvage{name: own, check: check}
		if s.add(table); s.profile != nil {
			cfg.Profiles[own] = s.profile
		} else if table["nodes"] == nil && table["docker_hosts"] == nil && table["backup_servers"] == nil {
			return nil // a stray heading, whose keys may belong to another profile
		}
	}
	if cfg.Profiles[loose.selected(name)] == nil {
		return nil
	}
	return cfg
}

// A salvage is the largest valid part of a profile found so far.
type salvage struct {
	name    string
	check   func(*Profile) error
	kept    looseTable
	profile *Profile
}

func (s *salvage) add(written looseTable) {
	essential := maps.Clone(written)
	maps.DeleteFunc(essential, func(key string, _ any) bool { return slices.Contains(dispensable, key) })
	thresholds, _ := written["thresholds"].(looseTable)
	for code := range thresholds {
		if !codeShape.MatchString(code) {
			return // a key that was appended to the file, below this table's heading
		}
	}
	if !s.keeps(essential) {
		return
	}
	for _, key := range dispensable {
		switch value := written[key].(type) {
		case nil:
		case []any:
			s.addEntries(key, value)
		case looseTable:
			for code, limits := range value {
				kept, _ := s.kept[key].(looseTable)
				s.keeps(withKey(s.kept, key, withKey(kept, code, limits)))
			}
		default:
			if !s.keeps(withKey(s.kept, key, value)) && key == "probe_paths" {
				s.turnPathOff(fmt.Sprint(value))
			}
		}
	}
}

// addEntries halves a list until it has found the mistakes.
func (s *salvage) addEntries(key string, entries []any) {
	kept, _ := s.kept[key].([]any)
	switch {
	case s.keeps(withKey(s.kept, key, slices.Concat(kept, entries))):
	case len(entries) > 1:
		s.addEntries(key, entries[:len(entries)/2])
		s.addEntries(key, entries[len(entries)/2:])
	case len(entries) == 1 && key == "probe_paths":
		s.turnPathOff(fmt.Sprint(entries[0]))
	}
}

// leadingSite finds the site at the start of a mistyped entry of probe_paths.
var leadingSite = regexp.MustCompile(`(?i)^\s*(https?://)?[\w.:\[\]-]*\w`)

// turnPathOff keeps all health paths from the site of a mistyped entry. Its front page is still requested.
func (s *salvage) turnPathOff(entry string) {
	kept, _ := s.kept["probe_paths"].([]any)
	s.keeps(withKey(s.kept, "probe_paths", append(slices.Clip(kept), leadingSite.FindString(entry)+" -> "+noPath)))
}

// keeps adopts a table if it is a valid profile.
func (s *salvage) keeps(table looseTable) bool {
	text, err := toml.Marshal(looseConfig{Profiles: map[string]looseTable{s.name: table}})
	if err != nil {
		return false
	}
	cfg, err := parse("", text)
	if err != nil || s.check(cfg.Profiles[s.name]) != nil {
		return false
	}
	s.kept, s.profile = table, cfg.Profiles[s.name]
	return true
}

func withKey(table looseTable, key string, value any) looseTable {
	extended := looseTable{}
	maps.Copy(extended, table)
	extended[key] = value
	return extended
}

// FindNotify returns a profile's name and its notify file from a file that need not be valid TOML, by
// reading each line on its own. What it cannot find is "".
func FindNotify(path, name string) (profile, notify string) {
	data, _, _ := readFile(path, true)
	found, heading := looseConfig{Profiles: map[string]looseTable{}}, ""
	for line := range strings.Lines(string(decodeText(data))) {
		if strings.HasPrefix(strings.TrimSpace(line), "[") {
			heading, line = line, ""
		}
		const longestHeading = 1 << 10 // it is parsed again for each line
		var part looseConfig
		if len(heading) > longestHeading || toml.Unmarshal([]byte(heading+line), &part) != nil {
			continue
		}
		found.Default = cmp.Or(found.Default, part.Default)
		for own, table := range part.Profiles {
			if found.Profiles[own]["notify"] == nil {
				found.Profiles[own] = table
			}
		}
	}
	if profile = found.selected(name); !nameShape.MatchString(profile) {
		return "", ""
	}
	if notify, _ = found.Profiles[profile]["notify"].(string); !isConfigPath(notify) {
		return profile, ""
	}
	return profile, notify
}
