package judge

import (
	"cmp"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var serverJobFaults = map[parse.PBSJobFault]struct{ reason, advice string }{
	parse.PBSRemoteCertificate: {
		"The remote's certificate does not match its fingerprint.",
		"If the certificate was renewed, update the fingerprint under Configuration → Remotes. A publicly trusted certificate needs none.",
	},
	parse.PBSRemoteUnreachable: {
		"The remote could not be reached.",
		"Check that it is running at the job's time, and that its port is open to this server.",
	},
	parse.PBSNoConnection: {
		"The remote could not be reached, or its certificate does not match its fingerprint.",
		"Check that it is running at the job's time, and that its port is open to this server. If its certificate was renewed, update the fingerprint under Configuration → Remotes.",
	},
	parse.PBSNotMounted: {
		"That datastore is on a removable device.",
		"Plug in the device and mount the datastore. Then run the job, unless it runs on mount.",
	},
	parse.PBSAborted: {
		"It was stopped by hand or by a shutdown.",
		"Run the job again. If the server powers off by itself, give its jobs time to finish.",
	},
	parse.PBSRemoteLogin: {
		"A login or permission was refused.",
		"Check that the remote's user or API token is enabled, has not expired, has the right secret, and may access the datastore.",
	},
	parse.PBSDatastoreOwner: {
		"The user backup cannot read a directory in the datastore.",
		"Move foreign files out of the datastore, and give the rest to the user backup.",
	},
	parse.PBSInMaintenance: {
		advice: "Run the job again when the maintenance is over.",
	},
	parse.PBSNoChunkStore: {
		"A datastore was not mounted or not readable.",
		"Check the disk or share of each datastore that the job uses, then run it again.",
	},
	parse.PBSGroupOwner: {
		"A backup group on the target belongs to another user or token than the job.",
		"Change the owner of the group on the target's Content tab, or sync into a namespace of its own.",
	},
	parse.PBSGroupsFailed: {
		"Some backup groups were not copied.",
		"The task's log names them. If it says that the owner check failed, change the group's owner on the target to that of the job.",
	},
	parse.PBSBadIndex: {
		"A snapshot has a damaged index file. It cannot be restored, and no space is freed while it exists.",
		"Check the server's disks, and verify the snapshot that the task's log names. Delete it only if that fails. Then run the job again.",
	},
	parse.PBSPermission: {
		advice: "Make the user backup the owner of the datastore's directory and everything in it, including .lock and .chunks. On a share, check the user mapping.",
	},
	parse.PBSNoSpace: {
		advice: "Free up or add space on the datastore's filesystem, then run the job again.",
	},
	parse.PBSDiskFault: {
		advice: "Check the datastore's disk or share and the kernel log, and mount it again if necessary.",
	},
	parse.PBSCannotWrite: {
		"It could not write to the datastore.",
		"Check that the datastore has free space, and that the user backup is the owner of everything in it, including .chunks. Then run the job again.",
	},
}

// ofLastRun returns the entry for a job's last run, or the zero value.
func ofLastRun[T any](last parse.PBSJobState, byTask map[parse.PBSTask]T) (none T) {
	for task, value := range byTask {
		if last.Ran(task) {
			return value
		}
	}
	return none
}

// explainRun adds the cause that a run logged or, without one, the meaning of fault. It suggests
// the command that prints the log.
func (c *serverCheck) explainRun(f *Finding, last parse.PBSJobState, fault parse.PBSJobFault) {
	logged := ofLastRun(last, c.server.TaskFaults)
	if logged.Cause != "" {
		f.detail("Its log says " + show.Quote(logged.Cause) + ".")
	}
	fault = cmp.Or(parse.PBSJobFaultOf(logged.Cause), fault)
	known := serverJobFaults[fault]
	f.detail(known.reason)
	if fault == parse.PBSBadIndex && len(logged.Snapshots) > 0 {
		var names []string
		for name, snapshot := range logged.Snapshots {
			names = append(names, show.ID(snapshot.Namespace+name))
		}
		slices.Sort(names)
		f.detail("Affected: " + show.Few(names) + ".")
	}
	switch {
	case logged.UPID != "":
		f.remedy(Remedy{
			Advice:   cmp.Or(known.advice, "Read the task's log, then run the job again."),
			Commands: []Command{onNode("proxmox-backup-manager", "task", "log", logged.UPID)},
		})
	case known.advice != "":
		f.remedy(Remedy{Advice: known.advice})
	}
}
