package nodestatus

import (
	"slices"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadBackupServerUpdates is [ReadUpdates] for a backup server.
func ReadBackupServerUpdates(s *session.Session, e *session.Entry) model.UpdateFacts {
	v := model.UpdateFacts{Node: model.HostName(e.Dest), BackupServer: true, Now: s.Judged}
	var list session.Heard[parse.PBSUpdateList]
	concurrent.Together(
		func() { list = session.Tell(s, e, "pbs-updates", parse.PBSUpdates) },
		func() { v.PBSVersion = session.Tell(s, e, "pbs-version", parse.PBSVersion).Value },
		func() { v.Proc = session.Tell(s, e, "node-proc", parse.ParseNodeProc).Value },
	)
	if list.Ok { // an older recording lacks both
		v.Packages.NewestKernel = session.Tell(s, e, "node-packages", parse.ParsePackages).Value.NewestKernel
	}
	v.Updates, v.Stamps, v.Listed, v.Reason = list.Value.Updates, list.Value.Stamps, list.Ok, list.Why
	v.Repos = []parse.AptRepository{{File: "/var/lib/apt/lists", Components: slices.Clone(list.Value.Fetched), Enabled: true}}
	if v.ListOutdated() && len(v.Updates) > 0 {
		v.WithoutInstalled(session.Tell(s, e, "package-log", parse.PackageChanges).Value)
	}
	return v
}
