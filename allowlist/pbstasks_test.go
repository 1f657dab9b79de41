package allowlist

import "testing"

func TestBackupServerTaskLogAdmitsNoConsole(t *testing.T) {
	for kind, want := range map[string]bool{
		"backup": true, "syncjob": true, "verificationjob": true, "garbage_collection": true, "tape-backup-job": true,
		"termproxy": false, "": false, "*": false, "backup*": false,
	} {
		_, err := Check(PBS, ByID("pbs-task-log").Words("UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:"+kind)...)
		if (err == nil) != want {
			t.Errorf("%q: %v, want permitted = %v", kind, err, want)
		}
	}
}
