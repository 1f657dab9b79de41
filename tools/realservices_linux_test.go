package tools

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/ask"
	"pvelens/tools/ask/asktest"
)

func wikiAnswers(status string) probe {
	return probe{labProxy, "curl -s -o /dev/null -w %{http_code} http://127.0.0.1/", status}
}

func brokerIs(state string) probe { return probe{labBroker, "systemctl is-active mosquitto", state} }

func stackRuns(containers string) probe {
	return probe{labApps, "docker ps -a --format '{{.Names}} {{.State}}' | grep -v exited | sort | xargs", containers}
}

var wholeStack = stackRuns("jobs-queue-1 running jobs-web-1 running jobs-worker-1 running")

// A labFault is a script that breaks the lab, and one that repairs it.
type labFault struct {
	name           string
	vmid           int
	cause, repair  string
	broken, healed probe
	// right holds without log access, and logged with it. probed holds with probing on.
	right, logged, probed []inquiry
}

func asks(question string, conditions ...string) inquiry { return inquiry{question, conditions} }

// alarms asks for the code and subject of everything that needs attention.
func alarms(want string) inquiry {
	return asks(`status {}`, `[.needs[] | .code + " " + .subject] | sort == [`+want+`]`)
}

func diagnosisOf(subject string, conditions ...string) inquiry {
	return inquiry{`diagnose {"detail":"detailed","subject":"` + subject + `"}`, conditions}
}

func breaksAt(subject, machine, step string, more ...string) inquiry {
	return diagnosisOf(subject, append(more, `.verdict != "ok"`, `.first_break | .subject == "`+machine+`" and .step == "`+step+`"`)...)
}

// suspects is for a service behind a Unix socket, which no connection leads to.
func suspects(subject, service string) inquiry {
	return diagnosisOf(subject, `.verdict != "ok"`, `[.first_break.what, .possible_causes[]?] | any(values | contains("`+service+`"))`)
}

// noCause is also right for a fault that only an application's log explains.
func noCause(subject string, more ...string) inquiry {
	return diagnosisOf(subject, append(more, `.first_break == null`, `.root_causes == []`, `.cannot_see | length > 0`)...)
}

var healthyLab = []inquiry{
	alarms(``),
	asks(`list_services {}`, `.complete`, `all(.items[] | select(.listen == ["*"]); .reach == "lan")`,
		`all(.items[]; .state == "running" and .started_at != null)`,
		`[.items[] | [.host, .kind, .name, .listen[]?, .port, .link] | map(values) | join(" ")] | sort == [
			"apps docker jobs-queue-1 172.17.0.1 6379",
			"apps docker jobs-web-1 * 8080 http://10.20.0.105:8080",
			"apps docker jobs-worker-1",
			"db systemd postgresql * 5432",
			"mqtt systemd mosquitto * 1883",
			"proxy systemd nginx * 80 http://10.20.0.101",
			"wiki systemd nginx * 80 http://10.20.0.102",
			"wiki systemd php-fpm"]`),
}

const (
	setPassword  = `/usr/lib/postgresql/bin/psql -h /tmp -U wiki postgres -c "select pg_terminate_backend(pid, 5000) from pg_stat_activity where client_addr is not null" -c `
	reloadNginx  = "; systemctl restart nginx"
	startsBroker = "; systemctl reset-failed; systemctl restart mosquitto"
)

var labFaults = []labFault{
	{
		name: "the broker's listener file is renamed", vmid: labBroker,
		cause:  "cd /etc/mosquitto/conf.d; mv lan.conf lan.conf.old" + startsBroker,
		repair: "cd /etc/mosquitto/conf.d; mv lan.conf.old lan.conf" + startsBroker,
		broken: brokerIs("active"), healed: brokerIs("active"),
		right: []inquiry{
			alarms(`"SERVICE_LOOPBACK_ONLY guest/104"`),
			asks(`list_services {"port":1883}`, `[.items[].reach] == ["loopback"]`),
			breaksAt("mosquitto", "guest/104", "port", `any(.leads[]; .what | contains("lan.conf.old"))`),
		},
	},
	{
		name: "the broker's listener file is removed", vmid: labBroker,
		cause:  "mv /etc/mosquitto/conf.d/lan.conf /tmp" + startsBroker,
		repair: "mv /tmp/lan.conf /etc/mosquitto/conf.d" + startsBroker,
		broken: brokerIs("active"), healed: brokerIs("active"),
		right: []inquiry{
			breaksAt("mosquitto", "guest/104", "port", `any(.leads[]; .what == "an entry of /etc/mosquitto/conf.d was removed or renamed")`),
		},
	},
	{
		name: "the sources of bind mounts are deleted and recreated", vmid: labApps,
		cause: `cd /srv; mkdir site; touch site/index.html notes.conf
			run() { docker run -d "$@" lab/busybox:1 /bin/busybox httpd -f; }
			run --name site -v /srv/site:/www --health-cmd '/bin/busybox ls /www/index.html' --health-interval 1s --health-retries 1
			run --name notes -v /srv/notes.conf:/notes.conf
			systemd-run --unit pages -p Type=exec -p PrivateTmp=yes -p BindPaths=/srv/site:/var/lib/nginx sleep infinity
			docker cp /usr/bin/busybox site:/bin/sh
			rm -r site notes.conf /tmp/systemd-private-*; mkdir site; touch site/index.html notes.conf`,
		repair: "docker rm -f site notes; systemctl stop pages",
		broken: probe{labApps, "docker inspect -f {{.State.Health.Status}} site", "unhealthy"}, healed: wholeStack,
		right: []inquiry{
			breaksAt("site", "guest/105", "mounts", `.first_break | (.what | contains("/www")) and (.next_step | contains("restart container site"))`),
			noCause("notes", `.possible_causes | length == 1 and (.[0] | contains("/notes.conf"))`),
			noCause("pages", `.possible_causes | length == 1 and (.[0] | contains("/var/lib/nginx"))`),
			noCause("jobs-web-1", `.possible_causes == null`),
		},
	},
	{
		name: "the broker cannot write its pid file", vmid: labBroker,
		cause:  "echo pid_file /run/missing/pid >/etc/mosquitto/conf.d/pid.conf" + startsBroker + " || true",
		repair: "rm /etc/mosquitto/conf.d/pid.conf" + startsBroker,
		broken: probe{labBroker, "journalctl -u mosquitto | grep -c 'repeated too quickly'", "1"}, healed: brokerIs("active"),
		right: []inquiry{
			alarms(`"GUEST_SERVICE_FAILED guest/104"`),
			breaksAt(":1883", "guest/104", "service", `.first_break.role == "symptom"`),
		},
		logged: []inquiry{quotes("mosquitto", "mosquitto", "Unable to write pid file")},
	},
	{
		name: "the database is stopped", vmid: labDatabase,
		cause: "systemctl stop postgresql", repair: "systemctl start postgresql",
		broken: wikiAnswers("500"), healed: wikiAnswers("200"),
		right: []inquiry{
			alarms(`"SERVICE_GONE guest/103"`),
			breaksAt("wiki", "guest/103", "service"),
			suspects("http://10.20.0.101/", "postgresql"),
		},
		probed: onlyItem("10.20.0.101 returns 500, because postgresql in CT 103 (db) is not running"),
	},
	{
		name: "PHP-FPM is stopped", vmid: labWiki,
		cause: "systemctl stop php-fpm", repair: "systemctl start php-fpm",
		broken: wikiAnswers("502"), healed: wikiAnswers("200"),
		right: []inquiry{
			alarms(`"SERVICE_GONE guest/102"`),
			breaksAt("wiki", "guest/102", "service", `.first_break.what | contains("php-fpm")`),
			suspects("http://10.20.0.102/", "php-fpm"),
			suspects("http://10.20.0.101/", "php-fpm"),
		},
		probed: onlyItem("10.20.0.101 returns 502, because php-fpm in CT 102 (wiki) is not running"),
	},
	{
		name: "the queue is recreated without its .env", vmid: labApps,
		cause:  "cd /opt/jobs; mv .env /tmp; sh up.sh queue",
		repair: "cd /opt/jobs; mv /tmp/.env .; sh up.sh queue worker",
		broken: stackRuns("jobs-web-1 running"), healed: wholeStack,
		right: []inquiry{
			asks(`status {}`, `[.needs[].subject] | unique == ["stack/105/jobs"]`, `.needs[0].key == "jobs-queue-1"`),
			breaksAt("jobs-worker-1", "guest/105", "service", `.first_break.what | contains("jobs-queue-1")`),
		},
		logged: []inquiry{quotes("jobs-worker-1", "jobs-queue-1", "requirepass needs an argument")},
	},
	{
		name: "nginx uses the socket of another PHP version", vmid: labWiki,
		cause:  "sed -i s/php-fpm.sock/php7-fpm.sock/ /etc/nginx/nginx.conf" + reloadNginx,
		repair: "sed -i s/php7-fpm.sock/php-fpm.sock/ /etc/nginx/nginx.conf" + reloadNginx,
		broken: wikiAnswers("502"), healed: wikiAnswers("200"),
		right: []inquiry{alarms(``), noCause("wiki"), noCause("http://10.20.0.102/", `any(.leads[]; .what | contains("nginx.conf"))`)},
		logged: []inquiry{
			quotes("wiki", "nginx in CT 102", "/run/php7-fpm.sock failed (2: No such file"),
			quotes("http://10.20.0.101/", "nginx in CT 102", "/run/php7-fpm.sock failed (2: No such file"),
		},
	},
	{
		name: "the wiki's database password is changed", vmid: labDatabase,
		cause:  setPassword + `"alter role wiki password 'other'"`,
		repair: setPassword + `"alter role wiki password 'PLANTED-password'"`,
		// The first request fails on the connection that was ended, and the second on the password.
		broken: probe{labProxy, "curl -so /dev/null 127.0.0.1; " + wikiAnswers("500").script, "500"},
		healed: wikiAnswers("200"),
		right:  []inquiry{alarms(``), noCause("wiki")},
		probed: onlyItem("10.20.0.101 returns 500"),
		logged: []inquiry{quotes("wiki", "postgresql in CT 103", `password authentication failed for user "wiki"`)},
	},
}

// A labOwner asks about the lab, with a clock that runs ahead so that services become steady.
type labOwner struct {
	lab     *realLab
	history string
	ahead   time.Duration
	// responses switches probing on.
	responses string
}

func (o *labOwner) env(t *testing.T) *ask.Env {
	sc := o.lab.scenario(t, time.Now().Add(o.ahead))
	sc.Probes = o.responses
	env := asktest.Replay(t, sc, fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.Source, backend.History = "", o.history
	backend.Profile.Ignore = []string{"BACKUP_NONE", "BACKUP_UNCOVERED"}
	return env
}

// after lets time pass, and checks the answers.
func (o *labOwner) after(t *testing.T, passed time.Duration, right ...inquiry) {
	t.Helper()
	o.ahead += passed
	for _, q := range right {
		got := replied(t, o.env(t), q.question)
		if condition := q.broken(t, got); condition != "" || strings.Contains(got, "PLANTED") {
			t.Errorf("asked %s, want %s and no secret, got %.4000s", q.question, condition, got)
		}
	}
}

func TestRealServices(t *testing.T) {
	l := bootLab(t)
	for i := range labGuests {
		l.await(t, probe{labProxy + i, "systemctl is-system-running", "running"})
	}
	l.do(t, labApps, "sh /opt/jobs/up.sh web queue worker")
	l.await(t, wholeStack)
	l.await(t, wikiAnswers("200"))

	owner := &labOwner{lab: l, history: t.TempDir()}
	owner.after(t, 0, healthyLab...)
	owner.after(t, 24*time.Hour, healthyLab...)
	owner.after(t, time.Hour, alarms(``),
		noCause("wiki", `.verdict == "ok"`, `[.depends_on[].subject] == ["guest/103"]`, `[.needed_by[].subject] == ["guest/101"]`),
		noCause("http://10.20.0.101/", `.verdict == "ok"`, `.possible_causes == null`),
	)
	owner.readsLogs(t, quietLogs...)
	owner.probes(t, alarms(``))
	for _, fault := range slices.Concat(labFaults, unknownPrograms) {
		t.Run(fault.name, func(t *testing.T) {
			if fault.logged != nil {
				l.forgetLogs(t)
			}
			l.do(t, fault.vmid, fault.cause)
			l.await(t, fault.broken)
			owner.after(t, 10*time.Minute, fault.right...)
			owner.readsLogs(t, fault.logged...)
			owner.probes(t, fault.probed...)
			l.do(t, fault.vmid, fault.repair)
			l.await(t, fault.healed)
			owner.after(t, time.Hour, healthyLab...)
		})
	}
}
