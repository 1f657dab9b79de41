package judge

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// nestingLogErrors are the errors that Docker's daemon can log for lack of nesting.
var nestingLogErrors = []allowlist.LogError{allowlist.LogAppArmor, allowlist.LogUserNamespace, allowlist.LogNotPermitted, allowlist.LogPermission}

// nestingStartErrors are the errors of a runtime that may not mount /proc, /sys or cgroups.
var nestingStartErrors = []string{"operation not permitted", "permission denied", "read-only file system", "other"}

// mayLackNesting reports whether a lack of nesting could explain why a container did not start.
func mayLackNesting(c model.Container) bool {
	if _, known := obstacleOf(c); known {
		return c.Told.Obstacle == parse.ObstacleAppArmor
	}
	return slices.Contains(nestingStartErrors, c.StartError)
}

// blameNesting explains a failed Docker daemon in an LXC container that lacks nesting.
// CT_DOCKER_NO_NESTING is not raised while the daemon is stopped.
func blameNesting(t *Target, f *Finding) {
	if t.Guest.Row.Type == "lxc" && !model.MayNest(t.Guest.Config.Current) {
		f.detail("The guest lacks the nesting feature, which Docker usually needs.").
			remedyOf("CT_DOCKER_NO_NESTING").
			causedBy(nestingCause(t.Subject))
	}
}
