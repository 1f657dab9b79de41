package tools

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/profiles"
	"pvelens/tools/ask/asktest"
)

// quotes asks that a diagnosis quotes a text from the log of a service.
func quotes(subject, who, text string, more ...string) inquiry {
	quoted := fmt.Sprintf(`any(.logs[]? | select(.who | contains(%q)) | .lines[]; .untrusted_text | contains(%q))`, who, text)
	return inquiry{`diagnose {"subject":"` + subject + `"}`, append(more, quoted, `.verdict != "ok"`)}
}

var quietLogs = []inquiry{
	diagnosisOf("wiki", `.verdict == "ok"`, `.logs == null`, `any(.path[]; .step == "log" and .state == "ok")`),
	diagnosisOf("mqtt", `.verdict == "ok"`, `.logs == null`),
	diagnosisOf("jobs-web-1", `.verdict == "ok"`, `.logs == null`),
}

// unknownPrograms are faults of programs that nothing in pvelens knows.
var unknownPrograms = []labFault{
	{
		name: "a program runs but logs errors to its own file", vmid: labBroker,
		cause: `mkdir -p /var/log/zorp; systemd-run --unit zorp sh -c 'while sleep 0.1; do
			echo "$(date "+%%F %%T") E sync to https://me:PLANTED7@hub.lan/v1 failed: quota spent"; done >>/var/log/zorp/out.txt'`,
		repair: "systemctl stop zorp",
		broken: probe{labBroker, "test $(wc -l </var/log/zorp/out.txt) -gt 3 && echo yes", "yes"}, healed: brokerIs("active"),
		logged: []inquiry{
			quotes("zorp", "zorp", "hub.lan/v1 failed: quota spent", `.in_short | contains("has been logging errors since")`, `.logs[0].lines | length == 1`),
			asks(`get_logs {"subject":"104"}`, `.items[0] | .untrusted_source == "/var/log/zorp/out.txt" and .count > 3`),
		},
	},
	{
		name: "a container cannot be started", vmid: labApps,
		cause:  "docker run -d --name late --restart always -p 8080:80 lab/busybox:1 /bin/busybox httpd -f || true",
		repair: "docker rm -f late",
		broken: probe{labApps, "docker inspect -f {{.State.Status}} late", "created"}, healed: wholeStack,
		logged: []inquiry{quotes("105/late", "docker in CT 105", "8080")},
	},
	{
		name: "Docker cannot read its configuration", vmid: labApps,
		cause:  `mkdir -p /etc/docker; echo '{"debug": false,}' >/etc/docker/daemon.json; docker kill jobs-web-1 jobs-queue-1; systemctl restart docker || true`,
		repair: "rm /etc/docker/daemon.json; systemctl restart docker; sh /opt/jobs/up.sh web queue worker",
		broken: probe{labApps, "systemctl is-active docker", "failed"}, healed: wholeStack,
		logged: []inquiry{quotes("105/jobs-web-1", "docker in CT 105", "invalid character '}'")},
	},
	{
		name: "the first failure of a crash loop differs from the others", vmid: labBroker,
		cause: `echo 'if mkdir /run/blip 2>/dev/null; then echo segment 7 is torn; else echo another instance holds the lock; fi; sleep 0.05; exit 3' >/etc/blip
			printf '%s\n' [Unit] StartLimitBurst=20 StartLimitIntervalSec=1h [Service] 'ExecStart=/bin/sh /etc/blip' Restart=always RestartSec=10ms \
				[Install] WantedBy=multi-user.target >/etc/systemd/system/blip.service
			systemctl enable --now blip`,
		repair: "systemctl disable blip; systemctl reset-failed",
		broken: probe{labBroker, "systemctl is-active blip", "failed"}, healed: brokerIs("active"),
		logged: []inquiry{quotes("mqtt", "blip", "another instance", `.logs[0].lines[0].untrusted_text == "segment 7 is torn"`)},
	},
}

// forgetLogs keeps the errors of one fault out of the diagnosis of the next, seconds later.
func (l *realLab) forgetLogs(t *testing.T) {
	for i := range labGuests {
		l.do(t, labProxy+i, `journalctl -q --rotate; journalctl -q --vacuum-time=1us
			find /var/log -type f -not -path '/var/log/journal/*' -exec truncate -s 0 {} +`)
	}
}

// readsLogs checks the answers with log access, and with the real clock, by which logs are written.
func (o *labOwner) readsLogs(t *testing.T, right ...inquiry) {
	t.Helper()
	for _, q := range right {
		env := (&labOwner{lab: o.lab, history: o.history}).env(t)
		cluster, profile := asktest.Behind(t, env)
		profile.Logs = profiles.LogAccess{All: true}
		got := replied(t, env, q.question)
		if condition := q.broken(t, got); condition != "" || strings.Contains(got, "PLANTED") {
			t.Errorf("asked %s, want %s and no secret, got %.6000s", q.question, condition, got)
		}
		reads := map[string]int{}
		for _, c := range cluster.Seen() {
			if strings.HasPrefix(c.ID(), "lxc-errors-") {
				t.Errorf("asked %s: %s was sent although the journal may be read", q.question, c.ID())
			}
			if vmid := c.Values()["vmid"]; c.Form().ReadsLogs() && vmid != nil {
				if reads[vmid[0]]++; reads[vmid[0]] > 3 {
					t.Errorf("asked %s: more than three log commands for CT %s", q.question, vmid[0])
				}
			}
		}
	}
}
