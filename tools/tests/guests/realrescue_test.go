package guests

import (
	"cmp"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/updates"
)

// The application is SQLite itself, run by the user 1000. It keeps its database open, so that the planted
// row is only in the write-ahead log. buildNotes takes a version and the name of the image.
const buildNotes = `
	root=$(mktemp -d); cd "$root"; chmod 755 .
	mkdir -p bin data/users data/books var/lib/notes var/lib/mysql
	chown -R 1000:1000 data var/lib/*
	cp "$(command -v busybox)" "$(command -v sqlite3)" bin
	for library in $(ldd bin/sqlite3 | grep -o '/[^ ]*'); do cp -L --parents "$library" .; done
	for program in sh sleep; do ln -s busybox bin/$program; done
	echo "$1" >version
	tar -c . | docker import -c 'USER 1000:1000' -c 'CMD ["sh","-c","trap exit TERM; sleep 600 & wait"]' - "$2"`

const plantRow = `
	docker exec -d "$1" sh -c '(echo "pragma journal_mode=wal; create table notes(text); insert into notes values (1234567);"; sleep 600) | sqlite3 "$0"' "$2"
	for i in $(seq 300); do docker exec "$1" busybox test -s "$2-wal" && sleep 0.2 && break; sleep 0.1; done`

// An adviceCase is a stack in /srv/NAME with planted rows, and one kind of advice about it.
type adviceCase struct {
	name     string
	services string
	// rows holds the databases of the service app.
	rows []string
	// named is what the advice must name, if not each of those.
	named string
	// hidden is a further one that no search finds.
	hidden string
	// fault runs in the stack's directory after the rows were planted.
	fault string
	// advice returns what pvelens prints, and the lines to paste.
	advice func(t *testing.T, env *session.Env, stack string) (text string, lines []string)
	// recreate is what the owner does next. It is "" if the pasted lines do that.
	recreate string
}

const notesService = `image: "lab/notes:stable", network_mode: none`

var adviceCases = []adviceCase{
	{
		name: "update-over-a-layer", services: "app: {" + notesService + "}",
		rows: []string{"/data/users/users.sqlite", "/data/books/home.db"}, hidden: "/var/lib/notes/store",
		advice: adviceOfUpdates, recreate: "docker compose up -d",
	},
	{
		name: "update-over-an-anonymous-volume", services: `app: {image: "lab/mariadb:11.8", network_mode: none, volumes: [/var/lib/mysql]}`,
		rows: []string{"/var/lib/mysql/notes"}, named: "/var/lib/mysql",
		advice: adviceOfUpdates, recreate: "docker compose down --volumes; docker compose up -d",
	},
	{
		name: "update-of-a-shared-network", services: "vpn: {" + notesService + `}, app: {image: "lab/notes:fixed", network_mode: "service:vpn"}`,
		rows:   []string{"/data/books/home.db"},
		advice: adviceOfUpdates, recreate: "docker compose up -d --force-recreate",
	},
	{
		name:     "update-beside-an-edited-dependency",
		services: "web: {" + notesService + `, depends_on: [app]}, app: {image: "lab/notes:fixed", network_mode: none, environment: [A=old]}`,
		rows:     []string{"/data/books/home.db"}, fault: "sed -i s/A=old/A=new/ compose.yaml",
		advice: adviceOfUpdates,
	},
	{
		name: "update-with-a-named-volume", services: "app: {" + notesService + `, volumes: ["data:/data"]}`,
		rows:   []string{"/data/books/home.db"},
		advice: adviceOfUpdates,
	},
	{
		name: "database-finding", services: "app: {" + notesService + "}",
		rows:   []string{"/data/users/users.sqlite", "/data/books/home.db"},
		advice: adviceOfFinding("DATABASE_IN_CONTAINER", true), recreate: "docker compose down; docker compose up -d",
	},
	{
		name: "old-image", services: "app: {" + notesService + "}",
		rows:   []string{"/data/books/home.db"},
		advice: adviceOfFinding("DOCKER_IMAGE_OLD", true), recreate: "docker compose up -d",
	},
	{
		name: "edit-of-the-file", services: `app: {image: "lab/notes:fixed", network_mode: none}`,
		rows:     []string{"/data/books/home.db"},
		advice:   adviceOfFinding("DOCKER_NO_HEALTHCHECK", true),
		recreate: `sed -i 's/none/none, healthcheck: {test: [CMD, sleep, "0"]}/' compose.yaml; docker compose up -d`,
	},
	{
		name: "lost-network", services: `vpn: {image: "lab/notes:fixed", network_mode: none}, app: {image: "lab/notes:fixed", network_mode: "service:vpn"}`,
		rows: []string{"/data/books/home.db"}, fault: "docker compose up -d --force-recreate --no-deps vpn",
		advice: adviceOfFinding("DOCKER_NETWORK_LOST", false), recreate: "docker compose up -d --force-recreate app",
	},
}

func adviceOfUpdates(t *testing.T, env *session.Env, stack string) (text string, lines []string) {
	for _, s := range harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"detail":"detailed"}`).OutdatedStacks {
		if s.Project == stack {
			return s.RescueAdvice + " " + s.Advice, slices.Concat(s.Rescue, s.Commands)
		}
	}
	t.Fatal("the stack is not out of date")
	return "", nil
}

func adviceOfFinding(code string, isDeep bool) func(*testing.T, *session.Env, string) (string, []string) {
	return func(t *testing.T, env *session.Env, stack string) (text string, lines []string) {
		for _, f := range auditFindings(t, env, isDeep) {
			if f.Code == code && strings.HasSuffix(f.Subject, "/"+stack) {
				for _, c := range f.Remedy.Commands {
					lines = append(lines, c.Line)
				}
				return f.Remedy.Advice + " " + f.Remedy.Precondition, lines
			}
		}
		t.Fatalf("%s is not reported", code)
		return "", nil
	}
}

func auditFindings(t *testing.T, env *session.Env, isDeep bool) []judge.Finding {
	result := harness.MustCall[show.Tabler](t, env, "config_audit", fmt.Sprintf(`{"deep":%t,"detail":"detailed"}`, isDeep))
	return harness.ValuesIn[judge.Finding](reflect.ValueOf(result))
}

func TestFollowingAdviceKeepsTheRowsInTheClassicStore(t *testing.T) { testFollowingAdvice(t, false) }

func TestFollowingAdviceKeepsTheRowsInTheContainerdStore(t *testing.T) {
	testbed.Needs(t, testbed.Unpacked("PVELENS_TEST_DOCKER26"))
	t.Setenv("PATH", os.ExpandEnv("$PVELENS_TEST_DOCKER26/usr/sbin:$PVELENS_TEST_DOCKER26/usr/bin:$PATH"))
	t.Setenv("DOCKER_DRIVER", "native")
	testFollowingAdvice(t, true)
}

func testFollowingAdvice(t *testing.T, usesContainerd bool) {
	ctx, dir, ok := realEnv(t, "docker", "dockerd", "docker-compose-2", "sqlite3")
	if !ok {
		return
	}
	testbed.SetUp(t, `mkdir -p /etc/docker; echo "$1" >/etc/docker/daemon.json`, fmt.Sprintf(`{"features":{"containerd-snapshotter":%v}}`, usesContainerd))
	l, _ := dockerd(t, ctx, dir)
	l.script(t, `mkdir -p ~/.docker/cli-plugins; ln -s "$(command -v docker-compose-2)" ~/.docker/cli-plugins/docker-compose`)
	l.script(t, buildNotes, "0", "lab/notes:fixed")
	l.script(t, buildNotes, "1", "lab/notes:stable")
	l.script(t, buildNotes, "3", "lab/mariadb:11.8")
	cases := adviceCases
	if usesContainerd {
		cases = cases[:2] // the store matters only to the rescue itself
	}
	for _, c := range cases {
		c.start(t, l)
	}
	l.script(t, buildNotes, "2", "lab/notes:stable")
	l.script(t, buildNotes, "4", "lab/mariadb:11.8")
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) { c.follow(t, l) })
	}
}

func (c adviceCase) container() string { return c.name + "-app-1" }

func (c adviceCase) inStack(t *testing.T, l local, script string) {
	t.Helper()
	l.script(t, "mkdir -p /srv/"+c.name+"; cd /srv/"+c.name+"\n"+script)
}

func (c adviceCase) start(t *testing.T, l local) {
	c.inStack(t, l, "echo '{services: {"+c.services+"}, volumes: {data: {}}}' >compose.yaml; docker compose up -d")
	for _, database := range c.rows {
		l.script(t, plantRow, c.container(), database)
	}
	if c.hidden != "" {
		l.script(t, plantRow, c.container(), c.hidden)
	}
	c.inStack(t, l, c.fault)
}

var rescueMount = regexp.MustCompile(`(/srv/\S+-rescue-\w+)/\S+:/[\w/]+`)

// follow does as the advice says. Like a terminal, its shell goes on after a line has failed.
func (c adviceCase) follow(t *testing.T, l local) {
	lab := realHost(l)
	lab.Machines = append(lab.Machines, fixtures.Heimlabor().Machines[0]) // a scan needs a node
	text, lines := c.advice(t, collecttest.Replay(t, lab, fixtures.Options{}), c.name)
	t.Logf("%s\n%s", text, strings.Join(lines, "\n"))
	paste := func() string {
		out, _ := l.here(nil, "sh", "-c", `cd; ssh() { shift; sh -c "$*"; }`+"\n"+strings.Join(lines, "\n"))
		return out
	}
	out := paste()
	if c.recreate == "" {
		l.script(t, `docker exec "$(docker ps -lq)" busybox grep -x 2 /version`) // the newest container has the new image
		c.wantRows(t, l)
		return
	}
	if !strings.HasSuffix(out, "copied") {
		t.Fatalf("the rescue printed: %s", out)
	}
	for _, database := range c.rows {
		if !strings.Contains(text, cmp.Or(c.named, database)) {
			t.Errorf("%s is not named", database)
		}
	}
	directory := rescueMount.FindStringSubmatch(text)[1]
	if mode := l.must(t, "", "stat", "-c", "%a %u", directory); mode != "700 0" {
		t.Errorf("the copy has the mode and owner %s", mode)
	}
	if c.hidden != "" {
		if row := l.must(t, "", "sqlite3", directory+"/layer"+c.hidden, "select * from notes"); row != "1234567" {
			t.Errorf("the copy of %s has %q", c.hidden, row)
		}
	}
	mounts := strings.Join(rescueMount.FindAllString(text, -1), `", "`)
	c.inStack(t, l, `echo 'services: {app: {volumes: ["`+mounts+`"]}}' >compose.override.yaml`)
	before := l.must(t, "", "docker", "inspect", "-f", "{{.Id}}", c.container())
	c.inStack(t, l, c.recreate)
	if l.must(t, "", "docker", "inspect", "-f", "{{.Id}}", c.container()) == before {
		t.Fatal("the container was not recreated")
	}
	if out := paste(); strings.Contains(out, "copied") {
		t.Errorf("a second rescue wrote to the mounted copy: %s", out)
	}
	c.wantRows(t, l)
}

// wantRows also writes, which needs the files' owners.
func (c adviceCase) wantRows(t *testing.T, l local) {
	t.Helper()
	for _, database := range c.rows {
		out, err := l.here(nil, "docker", "exec", c.container(), "sqlite3", database, "insert into notes values (1); select sum(text) from notes")
		if out != "1234568" {
			t.Errorf("%s has %q: %v", database, out, err)
		}
	}
}
