package tools

import (
	"bytes"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/parse"
)

func TestRealDockerLogYieldsOnlyKnownPhrases(t *testing.T) {
	ctx, dir := realEnv(t, "docker", "dockerd")
	l, _ := dockerd(t, ctx, dir)
	l.image(t, "docker")
	const script = `echo "token SECRET"; /bin/busybox touch /SECRET/file`
	id, err := l.here(nil, "docker", "run", "-d", "--network=none", "-e", "A=SECRET Permission denied", "lab/busybox:1", "/bin/sh", "-c", script)
	if err != nil {
		t.Skipf("docker cannot run a container here: %v", err)
	}
	l.until(t, "exited", "docker", "inspect", "--format", "{{.State.Status}}", id)
	stamp, _ := l.here(nil, "docker", "inspect", "--format", "{{.State.FinishedAt}}", id)
	finished, err := time.Parse(time.RFC3339, stamp)
	if err != nil {
		t.Fatal(err)
	}

	argv := fixtures.Command("host-docker-log-errors", id).Argv()
	argv[len(argv)-1] = dir + "/root/containers/" + id
	out := bytes.ReplaceAll(l.run(argv).Stdout, []byte(dir+"/root"), []byte("/var/lib/docker"))
	logged, notes, err := parse.DockerLogErrors(out)
	if err != nil || notes != nil || len(logged) != 1 || bytes.Contains(out, []byte("SECRET")) {
		t.Fatalf("%v %v: %s", err, notes, out)
	}
	// A time in another zone would be off by at least half an hour.
	lead := finished.Sub(time.Unix(logged[0].Time, 0)).Abs()
	if logged[0].Class != allowlist.LogFile || logged[0].Source != id || lead > 10*time.Minute {
		t.Errorf("got %+v for a container that exited at %s", logged[0], stamp)
	}
}
