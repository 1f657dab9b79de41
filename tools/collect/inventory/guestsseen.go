package inventory

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pvelens/tools/history/statefile"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A SeenGuest is one that its cluster has listed in some call.
type SeenGuest struct {
	VMID     int       `json:"vmid"`
	Type     string    `json:"type"`
	Name     string    `json:"name"`
	LastSeen time.Time `json:"last_seen"`
}

// guestsFile is "" if no history is kept, and for a recording.
func guestsFile(s *session.Session, c *Cluster) string {
	if s.History == "" || s.Source != "" {
		return ""
	}
	hash := sha256.Sum256([]byte(c.Name))
	return filepath.Join(s.History, fmt.Sprintf("guests-%x.json", hash[:6]))
}

func loadSeenGuests(s *session.Session, c *Cluster) (seen []SeenGuest) {
	if statefile.ReadJSON(guestsFile(s, c), statefile.LargestCache, &seen) != nil {
		return nil
	}
	return seen
}

// LoadGoneGuests returns the guests that earlier calls have seen in a cluster, and whose VMIDs it lacks now.
func LoadGoneGuests(s *session.Session, c *Cluster) []SeenGuest {
	return show.Each(goneAmong(s, loadSeenGuests(s, c), c), show.Cleaned)
}

func goneAmong(s *session.Session, seen []SeenGuest, c *Cluster) []SeenGuest {
	exists := map[int]bool{}
	for _, g := range c.State.Guests {
		exists[g.VMID] = true
	}
	gone := show.Only(seen, func(g SeenGuest) bool { return !exists[g.VMID] && s.Begun.Sub(g.LastSeen) < KeepGoneFor })
	return gone[:min(len(gone), MostGone)]
}

// rememberGuests stores a cluster's guests, followed by those that are gone. It ignores errors, because the file
// is only a cache.
func rememberGuests(s *session.Session, c *Cluster) {
	file := guestsFile(s, c)
	if file == "" {
		return
	}
	var seen []SeenGuest
	for _, g := range c.State.Guests {
		seen = append(seen, SeenGuest{g.VMID, g.Type, c.State.RRD.Guests[g.VMID].Name, s.Begun.UTC().Truncate(time.Second)})
	}
	earlier := loadSeenGuests(s, c)
	seen = append(seen, goneAmong(s, earlier, c)...)
	isSame := func(a, b SeenGuest) bool {
		return a.VMID == b.VMID && a.Name == b.Name && a.LastSeen.Sub(b.LastSeen).Abs() < SeenPrecision
	}
	if !slices.EqualFunc(earlier, seen, isSame) && os.MkdirAll(s.History, 0o700) == nil {
		_ = statefile.Replace(file, "", statefile.JSON(seen))
	}
}

const (
	KeepGoneFor = 30 * 24 * time.Hour
	MostGone    = 256
	// SeenPrecision spares calls in quick succession from rewriting the file.
	SeenPrecision = time.Minute
)
