package profiles

import (
	"errors"
	"maps"
	"math"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/desktop"
	"pvelens/tools/userinput"
)

var (
	nameShape = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)
	codeShape = regexp.MustCompile(`^[A-Z][A-Z0-9_]{0,63}$`)
)

const nameRule = "a profile name must be 1 to 64 letters, digits, _ or -"

// profile checks one [profiles.NAME] table and fills in the defaults.
func (d *document) profile(name string, raw rawProfile) (*Profile, error) {
	c := &checker{doc: d, name: name}
	p := &raw.Profile
	p.Name = name
	if name == "demo" {
		c.fail("", "this name is reserved for the built-in demo")
	}
	if !nameShape.MatchString(name) {
		c.fail("", nameRule)
	}
	c.destinations("nodes", p.Nodes)
	c.destinations("docker_hosts", p.DockerHosts)
	c.destinations("backup_servers", p.BackupServers)
	c.vms(raw.VMs, p)
	c.text("ssh_user", p.SSHUser, userShape.MatchString, "is not a valid user name")
	c.text("ssh_config", p.SSHConfig, isConfigPath, "must be an absolute path or start with ~/")
	c.text("identity_file", p.IdentityFile, isConfigPath, "must be an absolute path or start with ~/")
	c.text("known_hosts", p.KnownHosts, isConfigPath, "must be an absolute path or start with ~/")
	c.word("resolver", &p.Resolver, "auto", "builtin", "openssh")
	c.word("transport", &p.Transport, "ssh", "controlmaster")
	c.word("become", &p.Become, "none", "sudo", "gate")
	c.word("allow", &p.Allow, "guests", "files", "node", "reports")
	p.Logs = c.logs(raw.Logs)
	c.list("permitted_networks", raw.PermittedNetworks, func(s string) error {
		network, err := parseNetwork(s)
		p.PermittedNetworks = append(p.PermittedNetworks, network)
		return err
	})
	p.ReservedAddresses = c.reservedAddresses(c.rangeTexts("reserved_addresses", raw.ReservedAddresses), p.PermittedNetworks)
	p.DHCPRanges = c.dhcpRanges(c.rangeTexts("dhcp_ranges", raw.DHCPRanges), p.PermittedNetworks)
	p.NoOtherAddresses = c.declaredGuests(raw.NoOtherAddresses)
	p.CheckedFiles = c.checkedFiles(raw.CheckedFiles)
	c.list("search_wake", p.SearchWake, checkGuestName)
	c.probe(p)
	c.list("registries_exclude", p.RegistriesExclude, checkImagePattern)
	c.sites(p.Sites)
	p.Devices = c.devices(raw.Devices, p.PermittedNetworks)
	p.ConnectTimeout = c.duration("connect_timeout", raw.ConnectTimeout, 5*time.Second, 100*time.Millisecond, 5*time.Minute)
	p.Deadline = c.duration("deadline", raw.Deadline, defaultDeadline, time.Second, time.Hour)
	c.ignore(p.Ignore)
	c.thresholds(p.Thresholds)
	c.text("notify", p.Notify, isConfigPath, "must be an absolute path or start with ~/")
	c.word("share", &p.Share, "codes", "names")
	c.alertErrors(p)
	p.NoReminders = raw.Reminders != nil && !*raw.Reminders
	p.Pauses = c.pauses(raw.Pauses)
	if len(p.Nodes)+len(p.DockerHosts)+len(p.BackupServers) == 0 {
		c.fail("", "no hosts; set nodes, docker_hosts or backup_servers")
	}
	if p.Deadline < p.ConnectTimeout {
		key := "deadline"
		if !c.given(key) {
			key = "connect_timeout"
		}
		c.fail(key, "deadline (%s) is below connect_timeout (%s)", p.Deadline, p.ConnectTimeout)
	}
	return p, c.err
}

// checker keeps the first mistake of one profile.
type checker struct {
	doc  *document
	name string
	err  error
}

func (c *checker) at(key string) []string {
	if key == "" {
		return []string{"profiles", c.name}
	}
	return []string{"profiles", c.name, key}
}

func (c *checker) fail(key string, format string, args ...any) {
	if c.err == nil {
		c.err = c.doc.fail(c.at(key), format, args...)
	}
}

// given reports whether the profile has the key: one without a word is a mistake, not the default.
func (c *checker) given(key string) bool {
	_, ok := c.doc.said.Profiles[c.name][key]
	return ok
}

func (c *checker) list(key string, in []string, check func(string) error) {
	for i, s := range in {
		if err := check(s); err != nil {
			c.fail(key, "entry %d: %v", i+1, err)
		}
		if slices.Contains(in[:i], s) {
			c.fail(key, "entry %d: %s is listed twice", i+1, quoteName(s))
		}
	}
}

// ignore checks the entries and rewrites them in their canonical spelling. Whether a code
// exists is checked later, against the catalogue.
func (c *checker) ignore(entries []string) {
	c.list("ignore", entries, func(entry string) error {
		_, err := userinput.Selector(entry)
		return err
	})
	for i, entry := range entries {
		if selector, err := userinput.Selector(entry); err == nil {
			entries[i] = selector.String()
		}
	}
}

// destinations checks the entries and rewrites spellings that ssh does not accept. An ssh://
// URL stays as written, because stored history may be keyed by it.
func (c *checker) destinations(key string, entries []string) {
	for i, entry := range entries {
		d, err := parseDestination(entry)
		if err == nil && !strings.HasPrefix(strings.ToLower(entry), "ssh://") {
			entries[i] = d.String()
		}
	}
	c.list(key, entries, func(entry string) error {
		_, err := parseDestination(entry)
		return err
	})
}

func (c *checker) text(key, in string, fits func(string) bool, fault string) {
	if c.given(key) && !fits(in) {
		c.fail(key, "%s %s", quoteName(in), fault)
	}
}

func isConfigPath(s string) bool {
	_, inHome := desktop.Current.CutHome(s)
	return (filepath.IsAbs(s) || inHome) && !hasControl(s)
}

// word checks that a key is its default or one of the other values, in any letter case.
func (c *checker) word(key string, in *string, preset string, others ...string) {
	*in = strings.ToLower(*in)
	if !c.given(key) {
		*in = preset
	} else if *in != preset && !slices.Contains(others, *in) {
		c.fail(key, "unknown value %s", quoteName(*in))
	}
}

func (c *checker) duration(key, in string, preset, least, most time.Duration) time.Duration {
	if !c.given(key) {
		return preset
	}
	d, err := userinput.Duration(in)
	if err != nil {
		c.fail(key, "%s is not a duration", quoteName(in))
	} else if d < least || d > most {
		c.fail(key, "%s is out of range", quoteName(in))
	}
	return d
}

func parseNetwork(s string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(s)
	if err != nil { // CIDR is tried first so that host bits are reported, not cleared
		p, err = userinput.Network(s)
	}
	fault := ""
	switch {
	case err != nil:
		fault = " is not a network in CIDR notation"
	case p.Addr().Is4In6():
		fault = ": write the IPv4 network"
	case p.Masked() != p:
		fault = " has host bits set; the network is " + p.Masked().String()
	case p.Addr().Is4() && p.Bits() < 16, p.Addr().Is6() && p.Bits() < 64:
		fault = " is wider than /16 (IPv4) or /64 (IPv6)"
	case p.Addr().IsMulticast(), p.Addr().IsLoopback():
		fault = " is a loopback or multicast network"
	default:
		return p, nil
	}
	return p, errors.New(quoteName(s) + fault)
}

func (c *checker) thresholds(in map[string]Limits) {
	for _, code := range slices.Sorted(maps.Keys(in)) {
		limits := in[code]
		if !codeShape.MatchString(code) {
			c.fail("thresholds", "%s: finding codes are upper case, such as STORAGE_FULL", quoteName(code))
		}
		if limits.Warning == nil && limits.Critical == nil {
			c.fail("thresholds", "%s: needs a warning or critical value", code)
		}
		for _, limit := range []*float64{limits.Warning, limits.Critical} {
			if limit != nil && !(*limit >= 0 && *limit <= math.MaxFloat64) { // which is true of no number
				c.fail("thresholds", "%s: %v is not a valid threshold", code, *limit)
			}
		}
	}
}

func hasControl(s string) bool {
	return strings.IndexFunc(s, func(r rune) bool { return r < 0x20 || r == 0x7f || r == '\uFFFD' }) >= 0
}
