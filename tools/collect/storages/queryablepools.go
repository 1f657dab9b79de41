package storages

import (
	"maps"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// FindQueryablePools returns the ZFS pools of a node that can be listed without hanging or waking a
// disk. If it leaves a pool out, it also returns the reason.
func FindQueryablePools(s *session.Session, c *inventory.Cluster, e *session.Entry) ([]string, error) {
	heard, err := session.HearWithin(s.Ctx, s, e, "zpool-state", parse.ReadPoolStates, nil)
	if err != nil {
		return nil, err
	}
	states := heard.Value.ZFS
	if heard.Lost || slices.Contains(slices.Collect(maps.Values(states)), "SUSPENDED") {
		return nil, session.Errorf(show.Unsupported, "ZFS was not queried: a pool is suspended or its state is unreadable, so zfs could hang")
	}
	pools := FindAwakePools(s, c, e.Node(), e, states, func() ([]model.DiskFacts, string) { return readDisks(s, c, e, session.IgnoreProblem) })
	skipped := show.Only(slices.Sorted(maps.Keys(states)), func(pool string) bool { return !slices.Contains(pools, pool) })
	if len(skipped) > 0 {
		return pools, session.Errorf(show.Unsupported, "these pools were not queried, to avoid waking a disk: %s", show.Few(show.IDs(skipped)))
	}
	return pools, nil
}
