package collect

import (
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// ReadBackupServerUpdates is [ReadUpdates] for a backup server.
func ReadBackupServerUpdates(s *Session, e *Entry) model.UpdateFacts {
	v := model.UpdateFacts{Node: model.HostName(e.Dest), BackupServer: true, Now: s.Judged}
	var list Heard[parse.PBSUpdateList]
	Together(
		func() { list = Tell(s, e, "pbs-updates", parse.PBSUpdates) },
		func() { v.PBSVersion = Tell(s, e, "pbs-version", parse.PBSVersion).Value },
		func() { v.Proc = Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
	)
	if list.Ok { // an older recording lacks both
		v.Packages.NewestKernel = Tell(s, e, "node-packages", parse.ParsePackages).Value.NewestKernel
	}
	v.Updates, v.Stamps, v.Listed, v.Reason = list.Value.Updates, list.Value.Stamps, list.Ok, list.Why
	v.Repos = []parse.AptRepository{{File: "/var/lib/apt/lists", Components: slices.Clone(list.Value.Fetched), Enabled: true}}
	if v.ListOutdated() && len(v.Updates) > 0 {
		v.WithoutInstalled(Tell(s, e, "package-log", parse.PackageChanges).Value)
	}
	return v
}
