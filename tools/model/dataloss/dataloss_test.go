package dataloss

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
)

var created = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func container(name, state string, mounts ...parse.ContainerMount) model.Container {
	detail := &parse.ContainerDetail{}
	detail.Created = &created
	detail.Mounts = mounts
	return model.Container{ID: "0123456789ab" + name, Name: name, Image: "lab/app:1", State: state, Told: detail}
}

func found(c model.Container, paths ...string) Searches {
	search := model.DatabaseSearch{Finished: true}
	for _, path := range paths {
		search.InLayer = append(search.InLayer, appfiles.File{Path: path, Bytes: 4096, ModifiedAt: created.Add(time.Hour)})
	}
	return Searches{c.ID: search}
}

func TestAdviceSaysWhatIsKnownOfTheData(t *testing.T) {
	const step, howTo = "Recreate it.", "Run docker compose up."
	app, job := container("app", parse.StateRunning), container("job", parse.StateExited)
	server := container("db", parse.StateExited, parse.ContainerMount{Type: "volume", Name: "f00", Anonymous: true, Destination: "/var/lib/mysql"})
	server.Image = "mariadb:11"
	const rescue = "First rescue the data: pause the container, copy its files out, and mount the copy in its successor. After the rescue: Recreate it."
	for name, c := range map[string]struct {
		risk Risk
		want string
	}{
		"nothing was found": {Of([]model.Container{app}, found(app)), step + " " + howTo},
		"it has never run":  {Of([]model.Container{container("new", parse.StateCreated)}, nil), step + " " + howTo},
		"not searched": {
			Of([]model.Container{app}, nil),
			step + " " + howTo + " Check first for data that would be lost with the container, which was not searched for databases.",
		},
		"one of two was not searched": {
			Of([]model.Container{app, job}, found(app)),
			step + " " + howTo + " Check first for data that would be lost with job, which was not searched for databases.",
		},
		"unknown containers": {
			Risk{},
			step + " " + howTo + " Check first for data that would be lost with the containers, which were not searched for databases.",
		},
		"two databases": {
			Of([]model.Container{app}, found(app, "/a/x.db", "/b/y.db")),
			"Do not update, recreate or remove app yet: it keeps the databases /a/x.db, /b/y.db in the container itself. " + rescue,
		},
		"a stopped server": {
			Of([]model.Container{server}, nil),
			"Do not update, recreate or remove db yet: it keeps the database /var/lib/mysql in an anonymous volume. " + rescue,
		},
	} {
		if got := c.risk.Guard(step, howTo); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
	if got := StartOrRemove(server); !strings.Contains(got, "not before its data is rescued: db keeps the database /var/lib/mysql") {
		t.Errorf("for a stopped server: %s", got)
	}
	if got := StartOrRemove(job); !strings.Contains(got, "was not searched") {
		t.Errorf("for another stopped container: %s", got)
	}
}

func TestTheMountsOfARescueHoldEveryDatabase(t *testing.T) {
	app := container("app", parse.StateRunning)
	var many []string
	for i := range 3 * MostNamed {
		many = append(many, fmt.Sprintf("/data/users/%d/mail.db", i))
	}
	const layer = "/srv/app-rescue-012345/layer"
	for _, c := range []struct {
		paths []string
		want  string
	}{
		{[]string{"/data/x.db", "/data/sub/y.db"}, "with the mount " + layer + "/data:/data."},
		{[]string{"/data/x.db", "/data-old/y.db"}, "with the mounts " + layer + "/data:/data, " + layer + "/data-old:/data-old."},
		{[]string{"/my data/x.db"}, `with the mount "` + layer + `/my data:/my data".`},
		{many, "with the mount " + layer + "/data/users:/data/users."},
		{[]string{"/x.db"}, "so move /x.db from " + layer + " to a directory that you mount, with any -wal or -journal file"},
	} {
		if got := Of([]model.Container{app}, found(app, c.paths...)).Rescue().Instructions; !strings.Contains(got, c.want) {
			t.Errorf("%s: %s\nlacks %s", c.paths[0], got, c.want)
		}
	}
}

func TestARescueSaysCopiedOnlyIfEveryStepWorked(t *testing.T) {
	testbed.Needs(t, testbed.Programs("sh", "tar", "cp"))
	const docker = `#!/bin/sh
		[ "$1" = export ] && tar -cf - -C "$SOURCE" .
		[ "$1" != "$FAILING" ]`
	for _, failing := range []string{"", "pause", "export", "volume"} {
		dir := t.TempDir()
		source := filepath.Join(dir, "it's a volume")
		if err := os.CopyFS(source, fstest.MapFS{"x.db": {Data: []byte("rows")}}); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, "docker"), []byte(docker), 0o755); err != nil {
			t.Fatal(err)
		}
		volume := parse.ContainerMount{Type: "volume", Name: "f00", Anonymous: true, Source: source, Destination: "/v"}
		if failing == "volume" {
			volume.Source += " that is gone"
		}
		app := container("app", parse.StateRunning, volume)
		argv := Of([]model.Container{app}, found(app, "/data/x.db")).Rescue().Commands[0]
		run := func() bool {
			cmd := exec.Command(argv[0], argv[1], strings.ReplaceAll(argv[2], "/srv/", dir+"/"))
			cmd.Env = []string{"PATH=" + dir + ":" + os.Getenv("PATH"), "SOURCE=" + source, "FAILING=" + failing}
			out, _ := cmd.Output()
			return string(out) == "copied\n"
		}
		if run() != (failing == "") {
			t.Errorf("wrong answer when %q fails", failing)
		}
		if run() {
			t.Error("a second run has written to the first copy")
		}
	}
}
