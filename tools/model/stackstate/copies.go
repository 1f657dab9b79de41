package stackstate

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
)

var (
	defaultHostname = regexp.MustCompile(`^[0-9a-f]{12}$`)
	copierImage     = regexp.MustCompile(`(?i)watchtower|portainer|dockhand|arcane|ouroboros|(^|/)(wud|whats-up-docker)([:@]|$)`)
)

// isCopy reports whether a program such as Watchtower or Portainer has made a container from an earlier one, without
// reading any file. A copy keeps the labels and the host name, which by default is the start of the first one's ID.
// Where the owner or a shared network sets the host name, only a copy with a newer image can be told.
func (f Facts) isCopy(c model.Container) bool {
	if c.Told == nil {
		return false
	}
	if hostname := c.Told.Hostname; defaultHostname.MatchString(hostname) && !c.HostNetwork && !strings.HasPrefix(c.NetworkMode, "container:") {
		return !strings.HasPrefix(c.Told.ID, hostname)
	}
	if c.ImageDigest == "" || c.ImageDigest == c.Told.ImageID {
		return false
	}
	// With the containerd store, Compose after version 2 may label a container with the digest of a manifest.
	hasImageID := strings.HasPrefix(c.Version, "2.") || c.Told.Driver != "overlayfs"
	isLabel := func(image stackfiles.Image) bool { return image.ID == "sha256:"+c.ImageDigest }
	return hasImageID || slices.ContainsFunc(f.Files.Images.Value, isLabel) ||
		slices.ContainsFunc(f.Containers, func(other model.Container) bool { return copierImage.MatchString(other.Image) })
}
