package appfiles

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

// plant gives each file four bytes.
func plant(names ...[]string) map[string]string {
	files := map[string]string{}
	for _, name := range slices.Concat(names...) {
		files[name] = "data"
	}
	return files
}

func wantFiles(t *testing.T, listing Listing, want []string) {
	t.Helper()
	var got []string
	for _, f := range listing.Files {
		got = append(got, f.Path[1:])
		if f.Bytes != 4 || f.ModifiedAt.IsZero() {
			t.Errorf("got %+v", f)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheSearchOfAContainerIsBounded(t *testing.T) {
	found := strings.Fields(`etc/linkding/data/db.sqlite3 usr/src/app/data/app.db var/lib/mysql/ibdata1 library/metadata.db mnt/a.db
		media/a.db3 var/www/html/data/database/notes.db usr/share/nginx/html/storage/app/db/a.sqlite usr/lib/unifi/data/db/WiredTiger
		usr/local/share/app/data/a.db usr/local/bin/a.db usr/local/lib/node_modules/app/data/a.db app/a.db-wal a/b/c/d/e/f/g/h/i/j/k/x.db`)
	skipped := strings.Fields(`app/node_modules/x/test.db usr/local/lib/node_modules/app/node_modules/x/test.db usr/lib/python3.13/x.db
		usr/lib/x86_64-linux-gnu/x.db usr/share/doc/x.db var/cache/x.db tmp/x.db root/.cache/x.db a/b/c/d/e/f/g/h/i/j/k/l/x.db
		var/lib/docker/volumes/named/_data/x.db app/notes.txt`)
	listings, _ := ParseListings(runOnTree(t, "host-database-files", []string{"7", "0", "none"}, plant(found, skipped)), nil)
	wantFiles(t, listings[7], found)
}

func TestATableIsFoundWithItsSource(t *testing.T) {
	files := plant(strings.Fields("etc/relay/virtual etc/relay/virtual.db etc/relay/other.db app/notes app/notes.db"))
	listings, _ := ParseListings(runOnTree(t, "host-database-files", []string{"7", "0", "none"}, files), nil)
	for _, f := range listings[7].Files {
		if f.HasSource != (f.Path == "/etc/relay/virtual.db") || len(listings[7].Files) != 3 {
			t.Errorf("got %+v among %v", f, listings[7].Files)
		}
	}
}

func TestOnlyVolumesAreSearchedOnAMachine(t *testing.T) {
	const volumes = "var/lib/docker/volumes/"
	anonymous := volumes + strings.Repeat("ab", 32) + "/_data/"
	inAnonymous := []string{anonymous + "db/18/docker/PG_VERSION", anonymous + "t/u/v/w/x/y/z/x.db"}
	inNamed := []string{volumes + "named/_data/x.db"}
	skipped := []string{"var/lib/docker/overlay2/x.db", "srv/x.db", anonymous + "thumbs/4f/a2/x.db", anonymous + "vendor/x.db"}
	files := plant(inAnonymous, inNamed, skipped, []string{"srv/.pxarexclude"})
	for named, want := range map[string][]string{"none": inAnonymous, "volumes": slices.Concat(inAnonymous, inNamed), "named": slices.Concat(inAnonymous, inNamed), "name": inAnonymous} {
		out := runOnTree(t, "host-database-files", []string{"7", "7", named}, files)
		listings, _ := ParseListings(out, nil)
		wantFiles(t, listings[7], want)
		if got := listings[7].Volumes; len(got) != len(want)-1 {
			t.Errorf("%s: searched %q", named, got)
		}
		if got := PxarExcludes(out, "7"); !slices.Equal(got, []string{"/srv/.pxarexclude"}) {
			t.Errorf("%s: got the exclusions %q", named, got)
		}
	}
}

func TestVolumesOnADiskOfTheirOwnAreSearched(t *testing.T) {
	testbed.Needs(t, testbed.GNU)
	if !testbed.Isolated(t) {
		return
	}
	testbed.EmptyMachine(t)
	testbed.SetUp(t, `mount --mkdir -t tmpfs disk /var/lib/docker; cd /var/lib/docker; mkdir -p volumes/notes/_data
		mount --mkdir -t tmpfs share volumes/share/_data; printf data | tee volumes/notes/_data/a.db >volumes/share/_data/a.db`)
	const ended = "4000000"
	onNode := allowlist.ByID("host-database-files").Words("1", "1", "volumes", ended)
	inVM := allowlist.ByID("qemu-database-files").Words("100", "1", "1", "volumes", ended)
	for _, words := range [][]string{onNode, inVM[slices.Index(inVM, "--")+1:]} {
		var stderr strings.Builder
		find := exec.Command(words[0], words[1:]...)
		find.Stderr = &stderr
		out, _ := find.Output() // it fails for the process that has ended
		listings, isExplained := ParseListings(out, []byte(stderr.String()))
		wantFiles(t, listings[1], []string{"var/lib/docker/volumes/notes/_data/a.db"})
		if !slices.Equal(listings[1].Volumes, []string{"/var/lib/docker/volumes/notes/_data"}) {
			t.Errorf("%s: searched %q", words[0], listings[1].Volumes)
		}
		if !isExplained || !slices.Equal(listings[4000000].Unread, []string{"/"}) {
			t.Errorf("%s: %q gives %+v", words[0], &stderr, listings[4000000])
		}
	}
}
