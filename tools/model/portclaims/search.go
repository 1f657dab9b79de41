package portclaims

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A Range includes both of its ends.
type Range struct{ First, Last int }

// DefaultRange is where web applications usually are.
var DefaultRange = Range{8000, 8999}

var rangeShape = regexp.MustCompile(`^(\S+?) ?(?:-|\.\.| to ) ?(\S+)$`)

// ParseRange reads 8000-8999 or a single port. An empty text is [DefaultRange].
func ParseRange(text string) (Range, error) {
	if text == "" {
		return DefaultRange, nil
	}
	ends := []string{text, text}
	if parts := rangeShape.FindStringSubmatch(text); parts != nil {
		ends = parts[1:]
	}
	first, firstErr := userinput.Port(ends[0])
	last, lastErr := userinput.Port(ends[1])
	if firstErr != nil || lastErr != nil || first.Number > last.Number {
		return Range{}, fmt.Errorf("%s is no port or range of ports from 1 to 65535", show.Quote(text))
	}
	return Range{first.Number, last.Number}, nil
}

func (r Range) String() string {
	return strconv.Itoa(r.First) + show.If(r.Last > r.First, "-"+strconv.Itoa(r.Last))
}

// ephemeral is the kernel's default ip_local_port_range. Like an address in a DHCP range, such a port may be taken at any time.
var ephemeral = Claim{Port: 32768, PortEnd: 60999, Kind: Ephemeral, Reason: "by default, Linux gives these ports to outgoing connections"}

// A Result is that of [Search].
type Result struct {
	// Unclaimed are the lowest ports without a claim.
	Unclaimed []int
	// Skipped are the claims on the ports below those, or on the whole range if there are too few.
	Skipped []Claim
	// Unsure are those on the ports that only unsure claims have kept out.
	Unsure []Claim
}

// Search finds up to count ports.
func Search(claims []Claim, within Range, count int) (r Result) {
	claims = append(slices.Clone(claims), ephemeral)
	isSkipped := map[Claim]bool{}
	for port := within.First; port <= within.Last && len(r.Unclaimed) < count; port++ {
		own := Covering(claims, port)
		if own == nil {
			r.Unclaimed = append(r.Unclaimed, port)
		}
		isSure := slices.ContainsFunc(own, func(c Claim) bool { return !c.Unsure })
		for _, c := range own {
			if !isSkipped[c] {
				isSkipped[c], r.Skipped = true, append(r.Skipped, c)
			}
			if !isSure && !slices.Contains(r.Unsure, c) {
				r.Unsure = append(r.Unsure, c)
			}
		}
	}
	return r
}

// Covering returns the claims on a port. It names the last user, or a file alone, only if nothing on its machine has the port now.
func Covering(claims []Claim, port int) []Claim {
	own := show.Only(claims, func(c Claim) bool { return c.Covers(port) })
	return show.Only(own, func(c Claim) bool {
		isPresent := func(other Claim) bool {
			return other.Subject == c.Subject && other.Kind != LastUser && other.Kind != Proxy && !other.Unsure && !other.IsMention()
		}
		return c.Kind != LastUser && !c.IsMention() || !slices.ContainsFunc(own, isPresent)
	})
}
