package parse

import "testing"

func FuzzPBSParsers(f *testing.F) {
	const (
		state  = "/var/lib/proxmox-backup/jobstates/syncjob-s-1.json:"
		config = "/etc/proxmox-backup/datastore.cfg:"
		task   = "UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:"
	)
	f.Add(state + task + "\n" + state + "\"OK\"\n" + state + "\"endtime\":1795910500\n")
	f.Add(state + "\"OK\"\n")
	f.Add(config + "datastore: main\n" + config + "\tpath /x\n" + config + "\tbackend\n" + config + ",type=s3\n")
	f.Add("4096:1000:500:400:100:50\n")
	f.Add("\"still-bad\":3\n")
	f.Add("/var/log/proxmox-backup/tasks/2F/" + task + "garbage_collection:a\\x2db:root@pam::On-Disk chunks: 3\n")
	f.Add("ns/lab/vm/101/2026-11-29T02:30:01Z/index.json.blob\n")
	f.Add("proxmox-backup-server\t4.2.3-1\tii \n")
	f.Add("/var/log/proxmox-backup/tasks/2F/" + task + "verificationjob:main\\x3av\\x2d1:root@pam::vm/101/2026-11-29T02:30:01Z\n")
	f.Add("/var/log/proxmox-backup/tasks/archive:" + task + "verify:main:\n")
	f.Add("datastore: usb\n\tgc-on-unmount true\n")
	f.Add("1798318020.001204 pbs proxmox-backup-proxy[129]: read fs info on \"/x\" failed - EIO: I/O error\n")
	f.Add("/backup/.lock\n")
	f.Add(`{"PRIORITY":"3","__REALTIME_TIMESTAMP":"1798318020001204"}`)
	f.Fuzz(func(t *testing.T, input string) {
		reportsGarbage(t, ParsePBSConfig, input)
		reportsGarbage(t, PBSVersion, input)
		reportsGarbage(t, PBSJobStates, input)
		reportsGarbage(t, PBSUsage, input)
		reportsGarbage(t, PBSCorruptChunks, input)
		reportsGarbage(t, PBSGCLogs, input)
		reportsGarbage(t, PBSSnapshots, input)
		reportsGarbage(t, PBSTaskLogs, input)
		reportsGarbage(t, PBSGCOnUnmount, input)
		reportsGarbage(t, ParsePBSTaskFaults, input)
		reportsGarbage(t, PBSAccessErrors, input)
		reportsGarbage(t, PBSOpenDatastores, input)
		reportsGarbage(t, PBSNotifications, input)
		states, _, _ := PBSJobStates([]byte(input))
		for id, state := range states {
			if state.Result == PBSOK && state.Ended == nil {
				t.Errorf("%v is ok without an end time", id)
			}
		}
	})
}
