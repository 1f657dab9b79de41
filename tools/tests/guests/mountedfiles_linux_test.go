package guests

import (
	"bytes"
	"context"
	"errors"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/apps"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// asRealProcess makes process 1 of this machine the init process of CT 101.
func asRealProcess(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	switch c.ID() {
	case "lxc-services":
		containers, _, _ := parse.LXCServices(a.Stdout)
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("/proc/"+containers[101].First+"/"), []byte("/proc/1/"))
	case "lxc-mount-tables", "lxc-file-types":
		program := exec.Command(c.Argv()[0], c.Argv()[1:]...)
		program.Env = []string{c.Form().Locale()}
		out, _ := program.Output() // grep misses the control groups
		return fixtures.Answer{Stdout: out, Exit: program.ProcessState.ExitCode()}
	}
	return a
}

func TestNoMountedFileIsOpenedOnANode(t *testing.T) {
	testbed.Needs(t, testbed.GNU)
	if !testbed.Isolated(t) {
		return
	}
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{Spoil: asRealProcess})
	testbed.EmptyMachine(t)
	for _, c := range testbed.MountCases {
		values := []string{"1"}
		if testbed.SampleCommand(allowlist.ByID(c.Command)).Values()["vmid"] != nil {
			values = append(values, "101")
		}
		c.While(t, func() {
			harness.InSession(t, env, func(s *session.Session) error {
				node := s.Nodes[0]
				_, servicesErr := s.Ask(s.Ctx, node, "lxc-services")
				_, tableErr := s.Ask(s.Ctx, node, "lxc-mount-tables", "1")
				_, err := s.Exec(s.Ctx, node, c.Command, values...)
				isSkipped := errors.As(err, new(session.MountedFileError))
				if isSkipped != c.IsSkipped || !isSkipped && err != nil && !session.IsUnrecorded(err) {
					t.Errorf("%+v: got the error %v", c, err)
				}
				return errors.Join(servicesErr, tableErr)
			})
		})
	}
}

func TestOnlyAGuestWithAMountedFileLosesItsVersion(t *testing.T) {
	t.Parallel()
	const jellyfin = 103
	var mu sync.Mutex
	var pid string
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{Spoil: func(_ context.Context, node string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		mu.Lock()
		defer mu.Unlock()
		switch {
		case node != "pve1":
		case c.ID() == "lxc-services":
			containers, _, _ := parse.LXCServices(a.Stdout)
			pid = containers[jellyfin].First
		case c.ID() == "lxc-mount-tables":
			a.Stdout = slices.Concat(a.Stdout, []byte("/proc/"+pid+"/mounts:900: /root/.plain tmpfs\n"))
		case c.ID() == "lxc-file-types":
			return harness.Stdout("/proc/" + pid + "/root/root:entered\x00/proc/" + pid + "/root/root/.plain:p\x00")
		case c.ID() == "lxc-script-versions" && slices.Contains(c.Values()["init"], pid):
			t.Errorf("process %s was searched", pid)
		}
		return a
	}})
	result := listApps(t, env, "")
	var withVersion []int
	for _, app := range result.Items {
		if app.VersionSource == apps.FromScript {
			withVersion = append(withVersion, app.Guest)
		}
	}
	if slices.Contains(withVersion, jellyfin) || !slices.Contains(withVersion, 105) {
		t.Errorf("the guests %v have a version", withVersion)
	}
	namesTheMount := func(p show.Problem) bool {
		return strings.Contains(p.Message, "CT 103") && strings.Contains(p.Message, "/root/.plain")
	}
	if !slices.ContainsFunc(result.Problems, namesTheMount) {
		t.Errorf("no problem names the mount: %+v", result.Problems)
	}
}
