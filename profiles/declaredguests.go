package profiles

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A DeclaredGuest is an entry of no_other_addresses: while it is stopped, the guest has no address beyond
// those that are known. The fields tell it from a later guest with the same VMID or name.
type DeclaredGuest struct {
	VMID int
	Name string
	// Devices are MAC addresses in lower case, and the keys of devices without one, such as hostpci0.
	Devices []string
	At      time.Time // by the clock of the guest's node
}

// String returns the entry in its canonical spelling.
func (g DeclaredGuest) String() string {
	return strings.Join(slices.Concat([]string{strconv.Itoa(g.VMID), g.Name}, g.Devices, []string{g.At.UTC().Format(time.RFC3339)}), " ")
}

var (
	declaredName   = regexp.MustCompile(`^[\w.-]{1,255}$`)
	declaredDevice = regexp.MustCompile(`^([0-9a-f]{2}(:[0-9a-f]{2}){5}|[a-z.]+\d{1,3})$`)
)

const mostDeclaredGuests = 1024

// ParseDeclaredGuests reads the entries of no_other_addresses.
func ParseDeclaredGuests(entries []string) (guests []DeclaredGuest, err error) {
	if len(entries) > mostDeclaredGuests {
		return nil, fmt.Errorf("more than %d entries", mostDeclaredGuests)
	}
	for i, entry := range entries {
		g, err := parseDeclaredGuest(entry)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %s %w", i+1, quoteName(entry), err)
		}
		guests = append(guests, g)
	}
	return guests, nil
}

// parseDeclaredGuest returns an error that continues a sentence about the entry.
func parseDeclaredGuest(entry string) (g DeclaredGuest, err error) {
	words := strings.Fields(entry)
	if len(words) < 3 {
		return g, errors.New("does not identify a guest; copy the line that `pvelens ip` prints")
	}
	if g.VMID, err = strconv.Atoi(words[0]); err != nil || g.VMID <= 0 {
		return g, errors.New("does not begin with a VMID")
	}
	if g.Name = words[1]; !declaredName.MatchString(g.Name) {
		return g, errors.New("has no name after its VMID")
	}
	if g.At, err = time.Parse(time.RFC3339, words[len(words)-1]); err != nil {
		return g, errors.New("does not end with a time such as 2027-01-31T12:00:00Z")
	}
	for _, word := range words[2 : len(words)-1] {
		device := strings.ToLower(word)
		if !declaredDevice.MatchString(device) {
			return g, errors.New("has an invalid MAC address")
		}
		g.Devices = append(g.Devices, device)
	}
	return g, nil
}

func (c *checker) declaredGuests(entries []string) []DeclaredGuest {
	guests, err := ParseDeclaredGuests(entries)
	if err != nil {
		c.fail("no_other_addresses", "%v", err)
	}
	return guests
}
