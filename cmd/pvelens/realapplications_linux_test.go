package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

const (
	giteaURL    = "http://10.20.0.104:3000"
	minifluxURL = "http://10.20.0.104:8080"

	// inApplications begins each script. The namespace has no route out, and only the test's processes.
	inApplications = `mkdir -p -m 777 /run/apps; cd /run/apps
		export HOME=/run/apps USER=nobody PGDATA=/run/apps/db PGHOST=127.0.0.1 PGUSER=nobody
		unprivileged() { setpriv --reuid nobody --regid nogroup --clear-groups "$@"; }
		start_database() { unprivileged pg_ctl start -l db.log -o '-F -k /run/apps'; }
		signal_database() { pid=$(head -1 db/postmaster.pid); kill -$1 $pid; for child in $(pgrep -P $pid); do kill -$1 $child || true; done; }
		`
	startApplications = `ip address add 10.20.0.2/32 dev lo; ip route add local 10.20.0.0/24 dev lo src 10.20.0.2
		unprivileged initdb --no-sync -A trust -E UTF8 --no-locale
		start_database; createdb gitea; createdb miniflux
		echo "$1" | unprivileged tee app.ini
		exec >applications.log 2>&1
		unprivileged gitea web -w /run/apps -c /run/apps/app.ini &
		unprivileged env DATABASE_URL='dbname=miniflux sslmode=disable' RUN_MIGRATIONS=1 LISTEN_ADDR=0.0.0.0:8080 miniflux &`
	giteaSettings = "[security]\nINSTALL_LOCK=true\n[server]\nDISABLE_SSH=true\n[database]\nDB_TYPE=postgres\nHOST=127.0.0.1:5432\nNAME=gitea\nUSER=nobody\n"
)

// An applicationLab has real Gitea, Miniflux and PostgreSQL at the address of a guest of a simulated node.
type applicationLab struct{ *lab }

func newApplicationLab(t *testing.T) applicationLab {
	l := applicationLab{newLab(t)}
	l.script(startApplications, giteaSettings)
	t.Cleanup(func() { l.script("signal_database CONT && unprivileged pg_ctl stop -m immediate") }) // which frees its shared memory
	node := scenarios.Variant(t, healthySites, map[string]string{
		"birch/root/evidence/guest-104-services.txt": "address 10.20.0.104\ngitea.service gitea boot *:3000\nminiflux.service miniflux boot *:8080\n",
	}).Machines[0]
	l.relay(node, func(_ string, stdout []byte) []byte { return stdout })
	l.put("known", l.known(node.Name, "host"))
	l.put("ssh_config", fmt.Sprintf("Host *\n HostName 127.0.0.1\n Port %d\n IdentityFile %s\n UserKnownHostsFile %s\n", l.ports[node.Name], l.path("id"), l.path("known")))
	l.configure("")
	l.awaitHealth()
	return l
}

func (l applicationLab) script(text string, words ...string) string {
	return strings.TrimSpace(shell(l.T, inApplications+text, words...))
}

func (l applicationLab) configure(paths string) {
	l.put("profiles.toml", fmt.Sprintf("[profiles.lab]\nnodes = [\"birch\"]\nssh_config = %q\npermitted_networks = [\"10.20.0.104/32\"]\n"+
		"deadline = \"30s\"\nprobe = true\nprobe_paths = [%s]\n", l.path("ssh_config"), paths))
}

func (applicationLab) loads(url string) bool {
	response, err := (&http.Client{Transport: &http.Transport{}, Timeout: testbed.Patience}).Get(url)
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

func (l applicationLab) awaitHealth() {
	testbed.Await(l.T, "the applications", func() bool { return l.loads(giteaURL+"/api/healthz") && l.loads(minifluxURL+"/healthcheck") })
}

// expect compares the state, the method and the note of both sites, and returns the whole result.
func (l applicationLab) expect(gitea, miniflux string) string {
	l.Helper()
	vars := map[string]string{"PVELENS_HOME": l.dir, "XDG_STATE_HOME": l.path("state"), "HOME": l.dir}
	var out bytes.Buffer
	run(l.Context(), []string{"services", "--detail", "detailed", "--json"}, stdio{out: &out, err: os.Stderr}, func(name string) string { return vars[name] })
	var result struct {
		Sites []struct {
			URL, State, Note string
			WatchedBy        string `json:"watched_by"`
		}
	}
	labMust(l.T, json.Unmarshal(out.Bytes(), &result))
	got := map[string]string{}
	for _, site := range result.Sites {
		got[site.URL] = strings.TrimSpace(site.State + " " + site.WatchedBy + " " + site.Note)
	}
	if got[giteaURL] != gitea || got[minifluxURL] != miniflux {
		l.Fatalf("got %q, want %q and %q in\n%s", got, gitea, miniflux, &out)
	}
	return out.String()
}

func (l applicationLab) expectSessions(want string) {
	l.Helper()
	if got := l.script(`psql -Atc 'select count(*) from web_sessions' miniflux`); got != want {
		l.Errorf("Miniflux has stored %s sessions, want %s", got, want)
	}
}

func TestRealApplicationsFailWithTheirDatabase(t *testing.T) {
	testbed.Exhaustive(t)
	t.Parallel()
	testbed.Program(t, "gitea")
	testbed.Program(t, "miniflux")
	daemons := os.Getenv("PVELENS_TEST_DAEMONS")
	unpacked, _ := filepath.Glob(daemons + "/usr/lib/postgresql/*/bin")
	installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	libraries, _ := filepath.Glob(daemons + "/usr/lib/*-linux-gnu")
	path := strings.Join(append(append(unpacked, installed...), os.Getenv("PATH")), ":")
	if !testbed.Isolated(t, "PATH="+path, "LD_LIBRARY_PATH="+strings.Join(libraries, ":")) {
		return
	}
	const healthy = "up health_path"
	l := newApplicationLab(t)
	l.expect(healthy, healthy)

	l.script("signal_database STOP")
	l.expect("down health_path times out at /api/healthz", "down health_path times out at /healthcheck")
	l.script("signal_database CONT")
	l.awaitHealth()
	l.expect(healthy, healthy)

	l.script("unprivileged pg_ctl stop")
	l.expect("down health_path returns 424 at /api/healthz", "down health_path returns 503 at /healthcheck")
	if !l.loads(giteaURL) {
		t.Error("Gitea's front page shows the fault too")
	}
	l.script("start_database")
	l.awaitHealth()
	l.expect(healthy, healthy)
	l.expectSessions("0")

	l.configure(`"10.20.0.104:3000 -> /api/helthz", "10.20.0.104:8080 -> off"`)
	assertContainsAll(t, l.expect("up front_page", "up front_page"), "/api/helthz returns 404")
	l.expectSessions("1")
}
