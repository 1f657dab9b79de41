package dockerobjects

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/parse/workload"
	"pvelens/tools/show"
)

var containerCreated = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

func mounting(mounts ...parse.ContainerMount) Machine {
	c := model.Container{Name: "app", State: parse.StateRunning, CreatedAt: show.At(containerCreated.Unix())}
	c.Mounts = mounts
	m := Machine{IsWhole: true}
	m.Containers = []model.Container{c}
	return m
}

func bind(source string) parse.ContainerMount {
	return parse.ContainerMount{Type: "bind", Source: source}
}

func TestWhichMountsUseAVolume(t *testing.T) {
	const usual, moved = "/var/lib/docker/volumes/notes/_data", "/mnt/docker/volumes/notes/_data"
	socket := bind("/var/run/docker.sock")
	for name, tt := range map[string]struct {
		path    string
		machine Machine
		want    State
	}{
		"its data":                      {usual, mounting(bind(usual)), Used},
		"a file in it":                  {usual, mounting(bind(usual + "/a/b.db")), Used},
		"its directory":                 {usual, mounting(bind("/var/lib/docker/volumes/notes/")), Used},
		"its directory, without a path": {"", mounting(bind("/var/lib/docker/volumes/notes")), Used},
		"its directory in another root": {moved, mounting(bind("/mnt/docker/volumes/notes")), Used},
		"a symlink to that root":        {moved, mounting(bind("/var/lib/docker/volumes/notes")), Used},
		"its directory, by a manager":   {usual, mounting(bind(usual), socket), Used},
		"another runtime's bind":        {usual, Machine{IsWhole: true, Others: mounting(bind(usual)).Containers}, Used},
		"all volumes":                   {usual, mounting(bind("/var/lib/docker/volumes")), Unknown},
		"the disk that has them":        {moved, mounting(bind("/mnt")), Unknown},
		"all volumes, read-only":        {usual, mounting(parse.ContainerMount{Type: "bind", Source: "/var/lib/docker/volumes", ReadOnly: true}), Unused},
		"all volumes, by a manager":     {usual, mounting(bind("/var/lib/docker/volumes"), socket), Unused},
		"the whole machine":             {usual, mounting(bind("/")), Unused},
		"a volume with a longer name":   {usual, mounting(bind("/var/lib/docker/volumes/notes2")), Unused},
		"a directory of the same name":  {usual, mounting(bind("/srv/volumes/notes")), Unused},
		"an image of the same name":     {usual, mounting(parse.ContainerMount{Type: "image", Name: "notes"}), Unused},
		"another runtime's volume":      {usual, Machine{IsWhole: true, Others: mounting(parse.ContainerMount{Type: "volume", Name: "notes"}).Containers}, Unused},
	} {
		got := tt.machine.Volumes([]stackfiles.Volume{{Name: "notes", Path: tt.path}})[0]
		if got.State != tt.want || slices.Contains(got.PossibleUsers, "app") != (tt.want == Unknown) {
			t.Errorf("%s: %+v, want %s", name, got, tt.want)
		}
	}
}

func TestASymlinkLeadsABindIntoAVolume(t *testing.T) {
	m := mounting(bind("/usr/local/link"), parse.ContainerMount{Type: "volume", Name: "bound"})
	m.Files.Devices = map[string]string{"bound": "/tank/device"}
	m.Others = mounting(bind("/home/al/rootless")).Containers
	if got := m.BoundPaths(); !slices.Equal(got, []string{"/usr/local/link", "/tank/device"}) {
		t.Errorf("got the paths %q", got)
	}
	m.BoundLinks = parse.Symlinks{"/usr/local/link": "/var/lib/docker/volumes/notes/_data"}
	if got := m.Volumes([]stackfiles.Volume{{Name: "notes"}})[0]; got.State != Used {
		t.Errorf("got %+v", got)
	}
}

func TestWhichImageAContainerMounts(t *testing.T) {
	before, after, digest := containerCreated.Add(-time.Hour), containerCreated.Add(time.Hour), "@sha256:"+strings.Repeat("d", 64)
	listed := []stackfiles.Image{
		{ID: "sha256:aa01", Tags: []string{"lab/theme:latest"}, CreatedAt: before},
		{ID: "sha256:bb02", Digests: []string{"lab/theme" + digest}, CreatedAt: before},
		{ID: "sha256:cc03", Tags: []string{"lab/theme:next"}, CreatedAt: after},
		{ID: "sha256:dd04", Tags: []string{"lab/other:1"}, CreatedAt: before},
		{ID: "sha256:ee05", CreatedAt: before, IsIntermediate: true},
	}
	for reference, want := range map[string]string{
		"lab/theme":                  "aa01 used",
		"docker.io/lab/theme:latest": "aa01 used",
		"lab/theme:1" + digest:       "bb02 used",
		"sha256:dd04":                "dd04 used",
		"ee":                         "ee05 used",
		"lab/theme:next":             "aa01 unknown, bb02 unknown, cc03 used",
		"lab/other:removed":          "dd04 unknown",
	} {
		var got []string
		for _, image := range mounting(parse.ContainerMount{Type: "image", Name: reference}).Images(listed, after) {
			if image.State != Unused || image.ID == "ee05" {
				got = append(got, image.ID+" "+string(image.State))
			}
		}
		if slices.Sort(got); strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %s", reference, got, want)
		}
	}
}

func TestDiskUsageCountsTheUsersThatDockerOverlooks(t *testing.T) {
	got := mounting(bind("/var/lib/docker/volumes/notes"), parse.ContainerMount{Type: "image", Name: "lab/theme:3"}).WithOverlookedUsers(workload.DiskObjects{
		Images:  []workload.DiskObject{{ID: "sha256:01", Name: "lab/theme", Tag: "3", Users: "0"}, {ID: "sha256:02", Name: "lab/theme", Tag: "2", Users: "0"}},
		Volumes: []workload.DiskObject{{Name: "notes", Users: "0"}, {Name: "old", Users: "0"}},
	})
	users := show.Each(slices.Concat(got.Images, got.Volumes), func(o workload.DiskObject) string { return o.Users })
	if want := []string{"1", "0", "1", "0"}; !slices.Equal(users, want) {
		t.Errorf("users: %q, want %q", users, want)
	}
}
