package stackstate

import (
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A Check is the owner's word that the files at or below a path take no port or address beyond those that are known.
type Check struct {
	Path string
	At   time.Time
}

// withChecks marks the inputs of one project that the owner has checked. A later edit of any of them ends that.
func (f Facts) withChecks(inputs []input) []input {
	edited := lastEdit(inputs)
	return show.Each(inputs, func(in input) input {
		in.isChecked = slices.ContainsFunc(f.Checks, func(c Check) bool {
			isCovered := model.Below(in.Path, c.Path) || model.Below(f.Files.RealPath(in.Path), c.Path)
			return isCovered && !edited.After(c.At)
		})
		return in
	})
}
