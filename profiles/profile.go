// Package profiles answers where pvelens connects to, and as whom.
//
// It reads two kinds of files and writes one. profiles.toml is ours: strict, every mistake is an error that names file,
// line, key and the right form. ssh_config is OpenSSH's: the answer of a [Resolver] is what ssh itself would do, or a
// refusal that names file and line; it is never silently different. No local program other than ssh -G is ever started
// here, and that is given a shell that cannot be started, so that it refuses Match exec in place of running it.
package profiles

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Limits are the two limits of one finding, in the unit of the catalogue; nil keeps the catalogue's own.
type Limits struct {
	Warning  *float64 `toml:"warning"`
	Critical *float64 `toml:"critical"`
}

// Profile is one [profiles.NAME] table, checked, with the defaults filled in.
type Profile struct {
	Name               string            `toml:"-"`
	Nodes              []string          `toml:"nodes"`                // SSH destinations: host, user@host or ssh://user@host:port
	DockerHosts        []string          `toml:"docker_hosts"`         // the same
	BackupServers      []string          `toml:"backup_servers"`       // SSH destinations of Proxmox Backup Servers; one may also be in Nodes
	VMs                []VM              `toml:"vms"`                  // the VMs that are read over their own SSH
	SSHUser            string            `toml:"ssh_user"`             // wins over ssh_config, as ssh -l does; "" leaves it to OpenSSH
	SSHConfig          string            `toml:"ssh_config"`           // replaces OpenSSH's user and system files, as ssh -F does; "" uses them
	IdentityFile       string            `toml:"identity_file"`        // a key to try first, as with ssh -i
	KnownHosts         string            `toml:"known_hosts"`          // a known_hosts file in addition to those of ssh_config
	Resolver           string            `toml:"resolver"`             // auto, builtin or openssh
	AllowLocalCommands bool              `toml:"allow_local_commands"` // permits ProxyCommand, KnownHostsCommand and Match exec
	Transport          string            `toml:"transport"`            // ssh or controlmaster
	Become             string            `toml:"become"`               // none, sudo or gate
	Allow              string            `toml:"allow"`                // files, node, reports or guests: how far the permitted commands may reach
	Logs               LogAccess         `toml:"logs"`                 // whose log text may be read; nobody's by default
	PermittedNetworks  []netip.Prefix    `toml:"permitted_networks"`   // whose addresses may be checked, masked; none means no address may
	DHCPRanges         []DHCPRange       `toml:"dhcp_ranges"`          // what DHCP assigns in each network
	ReservedAddresses  []AddressRange    `toml:"reserved_addresses"`   // never called free
	NoOtherAddresses   []DeclaredGuest   `toml:"no_other_addresses"`   // stopped guests whose addresses are all known
	Probe              bool              `toml:"probe"`                // permits requests to the sites of its machines
	ProbeDomains       []string          `toml:"probe_domains"`        // whose names may be looked up
	ProbeResolve       string            `toml:"probe_resolve"`        // the outside domain that listed DNS servers must resolve, or ""
	ProbeExclude       []string          `toml:"probe_exclude"`        // sites, addresses and machines that are never probed
	CheckedFiles       []CheckedFiles    `toml:"checked_files"`        // Compose files whose unread parts take no port or address
	SearchWake         []string          `toml:"search_wake"`          // guests whose disks may be woken to read their stacks' files
	ProbeWake          []string          `toml:"probe_wake"`           // guests that get requests although that may wake their disks
	ProbeCautious      bool              `toml:"probe_cautious"`       // limits refused requests even from a private address
	ProbePaths         []string          `toml:"probe_paths"`          // "SITE -> PATH" or "SITE -> off", instead of a known health path
	Sites              []string          `toml:"sites"`                // "URL -> SERVICE" for sites whose routes cannot be read
	Devices            []Device          `toml:"devices"`              // other machines that may be probed
	Registries         bool              `toml:"registries"`           // permits asking public registries for newer images
	RegistriesExclude  []string          `toml:"registries_exclude"`   // images whose names are never sent; * matches any text
	ConnectTimeout     time.Duration     `toml:"connect_timeout"`      // for one connection
	Deadline           time.Duration     `toml:"deadline"`             // for one tool call
	Ignore             []string          `toml:"ignore"`               // CODE, CODE:SUBJECT or CODE:tag:TAG
	Tools              []string          `toml:"tools"`                // those that an MCP server offers, none for all
	Without            []string          `toml:"without"`              // less these
	Thresholds         map[string]Limits `toml:"thresholds"`           // by finding code; whether one exists is the catalogue's business
	Notify             string            `toml:"notify"`               // the file that names who is told news, "" for none
	Share              string            `toml:"share"`                // what they are told: codes or names
	AlertErrors        bool              `toml:"alert_errors"`         // an alert includes the program's redacted error line
	NoReminders        bool              `toml:"reminders"`            // set by reminders = false: an outage is not repeated daily
	Pauses             []Pause           `toml:"pauses"`               // times at which alerts are held back
}

const defaultDeadline = 20 * time.Second

// Slowness is the ratio of the deadline to its default. Time limits grow in proportion.
func (p *Profile) Slowness() float64 { return float64(p.Deadline) / float64(defaultDeadline) }

// Config is one profiles.toml.
type Config struct {
	Path, Default string
	Profiles      map[string]*Profile
}

// Error is a failure that the user can repair. Code is CONFIG, UNSUPPORTED, INVALID_ARGUMENT or NOT_FOUND; Message says
// what is wrong and where, Hint what to do next.
type Error struct {
	Code, Message, Hint string
	// Key is the profile key at fault, if Message does not give its position; see [Config.Locate].
	Key string
	// Line and Setting say where a mistake is in the file, as far as that is known. Unlike Message, they
	// hold no value, host or path.
	Line    int
	Setting string

	program string // the setting of ssh_config that needs allow_local_commands, after its position
}

func (e *Error) Error() string { return e.Message }

// The codes of Error.
const (
	codeConfig      = "CONFIG"
	codeUnsupported = "UNSUPPORTED"
	codeArgument    = "INVALID_ARGUMENT"
	codeNotFound    = "NOT_FOUND"
)

func configError(hint, format string, args ...any) *Error {
	return &Error{Code: codeConfig, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// Select gives the named profile; "" is the default one, or the only one.
func (c *Config) Select(name string) (*Profile, error) {
	names := c.names()
	switch {
	case name == "" && c.Default != "":
		name = c.Default
	case name == "" && len(names) == 1:
		name = names[0]
	case name == "" && len(names) == 0:
		return nil, configError(initHint, "%s: no profile in this file", c.Path)
	case name == "":
		return nil, configError(`Choose one with --profile, or add default = "`+names[0]+`" at the top of the file.`,
			"%s: %d profiles and no default: %s", c.Path, len(names), strings.Join(names, ", "))
	}
	if p := c.Profiles[name]; p != nil {
		return p, nil
	}
	return nil, &Error{Code: codeNotFound, Message: fmt.Sprintf("%s: no profile %s", c.Path, quoteName(name)),
		Hint: "Available profiles: " + strings.Join(names, ", ") + ". The built-in ones are demo and demo-outage."}
}

func (c *Config) names() []string { return slices.Sorted(maps.Keys(c.Profiles)) }

// quoteName keeps a name from a caller short and printable.
func quoteName(s string) string {
	if len(s) > 64 {
		s = s[:64] + "..."
	}
	return fmt.Sprintf("%q", s)
}

const initHint = "Create a profile with `pvelens init pve1`"

// AllowsOnlyReports reports whether the access level is reports.
func (p *Profile) AllowsOnlyReports() bool { return p.Allow == "reports" }
