package profiles

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// siteShape captures the two ports.
var siteShape = regexp.MustCompile(`^https?://[\w-]+(?:\.[\w-]+)*(?::(\d+))?(?:/[\w./-]*)? -> https?://[\w-]+(?:\.[\w-]+)*(?::(\d+))?/?$`)

// sites checks the listed sites, and normalises their spacing.
func (c *checker) sites(entries []string) {
	for i, entry := range entries {
		entries[i] = strings.Join(strings.Fields(strings.Replace(entry, "->", " -> ", 1)), " ")
	}
	c.list("sites", entries, func(entry string) error {
		parts := siteShape.FindStringSubmatch(entry)
		if parts == nil {
			return fmt.Errorf("%s is not two URLs with -> between them", quoteName(entry))
		}
		for _, port := range parts[1:] {
			if n, err := strconv.ParseUint(port, 10, 16); port != "" && (err != nil || n == 0) {
				return fmt.Errorf("%s is not a port", quoteName(port))
			}
		}
		return nil
	})
}
