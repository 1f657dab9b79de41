package model

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"pvelens/tools/show"
)

// Tag is the tag of a container's image, or else the start of its digest.
func (c Container) Tag() string {
	name, digest, isPinned := strings.Cut(c.ShortImage(), "@sha256:")
	if _, tag, isTagged := strings.Cut(path.Base(name), ":"); isTagged {
		return tag
	}
	if isID := len(name) >= 12 && strings.Trim(name, "0123456789abcdef") == ""; isPinned || isID {
		return fmt.Sprintf("%.12s", cmp.Or(digest, name))
	}
	return show.If(name != "", "latest")
}
