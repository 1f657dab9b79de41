package pathsearch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/tools/parse/datapaths"
)

func isAwake(mount string) bool { return mount != "/mnt/asleep" }

func describe(requests []datapaths.Request) (all []string) {
	for _, r := range requests {
		all = append(all, r.MountPoint+" to "+r.Paths[len(r.Paths)-1])
	}
	return all
}

func TestWhereASearchStarts(t *testing.T) {
	found := datapaths.Search{Mounts: map[string]string{
		"/": "ext4", "/srv": "xfs", "/srv/pool": "zfs", "/mnt/asleep": "ext4", "/mnt/nas": "nfs4", "/mnt/nas/image": "ext4",
	}}
	for name, want := range map[string]string{
		"/usr/local/app":                  "/ to /usr/local/app",
		"/srv/pool/app":                   "/srv/pool to /srv/pool/app",
		"/srv/pool":                       "/srv to /srv/pool",
		"/mnt/asleep/app":                 "/ to /mnt/asleep/app",
		"/mnt/nas/image/app":              "/ to /mnt/nas/image/app",
		"/opt/my notes/data":              "/ to /opt",
		"/var/lib/docker/volumes/v/_data": "/ to /",
	} {
		var p planner
		got := describe(p.next(found, []string{name}, isAwake))
		if !slices.Equal(got, []string{want}) || p.next(found, []string{name}, isAwake) != nil {
			t.Errorf("%s: got %q, want only %q", name, got, want)
		}
	}
}

func TestOnlyANewTargetOrDiskRepeatsASearch(t *testing.T) {
	var p planner
	paths := []string{"/opt/here", "/opt/gone", "/opt/link"}
	first := p.next(datapaths.Search{}, paths, isAwake)
	found := first[0].Parse([]byte(` /srv ext4 
path 755 0 0 7 1 1 1 root directory /
path 755 0 0 7 1 1 1 root directory /opt
path 755 0 0 7 1 1 1 root directory /opt/here
path 777 0 0 7 1 1 1 root symbolic link /opt/link
lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/link" -> "/srv/app"
`), nil)
	got := describe(p.next(found, append(paths, "/opt", "/opt/gone/a"), isAwake))
	if len(first) != 1 || !slices.Equal(got, []string{"/srv to /srv/app"}) {
		t.Errorf("got %q, then %q", describe(first), got)
	}
}

func TestManyPathsAreSplitAndLimited(t *testing.T) {
	var paths []string
	for i := range 5000 {
		paths = append(paths, fmt.Sprintf("/opt/%s%d", strings.Repeat("a", 30), i))
	}
	var few, many planner
	requests := few.next(datapaths.Search{}, paths[:300], isAwake)
	if len(requests) != 2 || len(requests[0].Paths)+len(requests[1].Paths) != 304 {
		t.Errorf("300 paths: got %q", describe(requests))
	}
	if got := len(many.next(datapaths.Search{}, paths, isAwake)); got != mostRequests {
		t.Errorf("got %d requests", got)
	}
}
