package model

import (
	"strings"

	"pvelens/tools/show"
)

// An ImageVersion is the version of a container's image. The zero value was not read.
type ImageVersion struct {
	Tag string
	// OfImage is the version that the image's labels and tag show together, or "" if they show none.
	OfImage string
	// IsRead is set if the labels were read.
	IsRead bool
}

// MayBeBehindTag reports whether the labels, which were not read, could say more than a tag such as latest or 17.
func (v ImageVersion) MayBeBehindTag() bool { return !v.IsRead && v.hasVagueTag() }

func (v ImageVersion) hasVagueTag() bool { return strings.Count(v.Tag, ".") < 2 }

// IsFromLabel reports whether [ImageVersion.Text] says more than the tag.
func (v ImageVersion) IsFromLabel() bool {
	return v.hasVagueTag() && v.OfImage != "" && v.OfImage != v.Tag
}

// Text is the cell below the header "version".
func (v ImageVersion) Text() string { return show.Either(v.IsFromLabel(), v.OfImage, v.Tag) }

// BesideImage is [ImageVersion.Text] for a screen that shows the image with its tag. It is "" if it would repeat that.
func (v ImageVersion) BesideImage() string { return show.If(v.IsFromLabel(), v.OfImage) }
