//go:build linux

package main

import (
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

func TestNoMountedFileIsOpenedThroughTheGate(t *testing.T) {
	if !testbed.Isolated(t) {
		return
	}
	testbed.EmptyMachine(t)
	testbed.SetUp(t, `touch /usr/bin/pvesh; mkdir -p /sys/fs/cgroup`)
	for _, c := range testbed.MountCases {
		command := testbed.SampleCommand(allowlist.ByID(c.Command)) // for process 1, which has the same root
		c.While(t, func() {
			if opensMountedFile(command) != c.IsSkipped {
				t.Errorf("%+v: skipped = %v", c, !c.IsSkipped)
			}
			if c.IsSkipped && gate(command.Argv(), "") != exitRefused {
				t.Errorf("%+v: the gate did not refuse", c)
			}
		})
	}
}
