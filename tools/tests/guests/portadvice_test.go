package guests

import (
	"encoding/json"
	"maps"
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

const (
	bindAdvice    = "If only a reverse proxy installed on this machine needs the port, publish it on 127.0.0.1"
	generalAdvice = "check who uses it"

	wikiID       = "12a435ec8454c6d1c90a1d92812b09af11bee711fbe524d56a8f26ea7c5ccee8"
	wikiBaseline = "guest/103 2h docker.wiki *:3000\nguest/103 2h address 10.20.0.103\n"
	wikiProcess  = "address 10.20.0.103 172.17.0.1 172.20.0.1\nsystem.slice/docker-" + wikiID + ".scope node 2h @172.20.0.2 *:3000"
	evidenceOf   = "birch/root/evidence/guest-"
)

// publishedWiki has a stack in CT 103 that publishes port 3000, which nothing uses until changes say so.
func publishedWiki(t *testing.T, changes map[string]string) *session.Env {
	const binding = `{"3000/tcp":[{"HostIp":"0.0.0.0","HostPort":"3000"}]}`
	const labels = `"project":"docs","service":"wiki","number":"1","oneoff":"False"`
	entries := map[string]string{
		"baseline": "", "probes": "",
		evidenceOf + "101-services.txt": "address 10.20.0.101\n",
		evidenceOf + "103-services.txt": wikiProcess + "\n",
		"birch/lxc-docker-ps+103.out": `{"id":"` + wikiID + `","names":"wiki","image":"wiki:2","state":"running","status":"Up 2 hours",` +
			`"created":"2026-11-29 12:30:00 +0000 UTC","ports":"0.0.0.0:3000->3000/tcp","networks":"edge",` + labels + "}\n",
		"birch/lxc-docker-inspect+103.out": `{"id":"` + wikiID + `","name":"/wiki","created":"2026-11-29T12:30:00Z","image":"wiki:2","status":"running",` +
			`"exit_code":0,"started":"2026-11-29T12:30:00Z","finished":"0001-01-01T00:00:00Z","restarts":0,"restart_policy":"always","network_mode":"edge",` +
			`"bindings":` + binding + `,"ports":` + binding + `,"networks":{"edge":{"ip":"172.20.0.2","prefix":24,"gw":"172.20.0.1"}},"mounts":[],` +
			`"compose":{` + labels + "}}\n",
	}
	maps.Copy(entries, changes)
	return harness.ScenarioEnv(t, scenarios.Variant(t, "published-port-moved", entries))
}

var portFix = regexp.MustCompile(`"code":"PORT_ALL_INTERFACES".*?"fix":"([^"]*)"`)

func expectPortAdvice(t *testing.T, env *session.Env, tool, args, want string) {
	t.Helper()
	result, err := harness.Call(t, env, tool, args)
	if err != nil {
		t.Fatal(err)
	}
	text, _ := json.Marshal(result)
	fix := portFix.FindSubmatch(text)
	if fix == nil || !strings.Contains(string(fix[1]), want) || want != bindAdvice && strings.Contains(string(fix[0]), "127.0.0.1") {
		t.Errorf("%s: want %q in %.700s", tool, want, fix)
	}
}

func nginxIn(vmid, services, upstream string) map[string]string {
	return map[string]string{
		evidenceOf + vmid + "-services.txt":               services + "\nnginx.service nginx boot *:443\n",
		evidenceOf + vmid + "-files/etc/nginx/nginx.conf": "http { server { listen 443 ssl; server_name wiki.example.org; location / { proxy_pass " + upstream + "; } } }\n",
	}
}

func TestAScanDoesNotAdviseToLockOutAPortsUsers(t *testing.T) {
	t.Parallel()
	const proxy = "address 10.20.0.101"
	for name, c := range map[string]struct {
		changes map[string]string
		want    string
	}{
		"nobody":                     {nil, bindAdvice},
		"a proxy on loopback":        {nginxIn("103", wikiProcess, "http://127.0.0.1:3000"), bindAdvice},
		"a route to another port":    {nginxIn("101", proxy, "http://10.20.0.103:3001"), bindAdvice},
		"a route to another machine": {nginxIn("101", proxy, "http://10.20.0.9:3000"), bindAdvice},
		"a route to an unknown name": {nginxIn("101", proxy, "http://apps.example.net:3000"), generalAdvice},
		"a proxy in another guest":   {nginxIn("101", proxy, "http://10.20.0.103:3000"), "Keep port 3000 reachable: it is used by the proxy in CT 101"},
		"the host's own address":     {nginxIn("103", wikiProcess, "http://172.17.0.1:3000"), "used by the proxy in CT 103"},
		"a tunnel": {map[string]string{
			evidenceOf + "101-services.txt":                     proxy + "\ncloudflared.service cloudflared boot 127.0.0.1:20241 *:41001/udp\n",
			evidenceOf + "101-files/etc/cloudflared/config.yml": "ingress:\n  - hostname: wiki.example.org\n    service: http://10.20.0.103:3000\n",
		}, "used by the tunnel in CT 101"},
		"a guest's connection":  {map[string]string{evidenceOf + "101-services.txt": proxy + "\nbot.service bot boot ->10.20.0.103:3000\n"}, "used by bot.service in CT 101"},
		"a device's connection": {map[string]string{evidenceOf + "103-services.txt": wikiProcess + " <-10.20.0.77:3000\n"}, "used by a client at 10.20.0.77"},
		"a container's connection through its host": {
			map[string]string{evidenceOf + "103-services.txt": wikiProcess + " ->172.20.0.1:3000\n"}, "used by wiki in CT 103",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectPortAdvice(t, publishedWiki(t, c.changes), "config_audit", `{"detail":"detailed"}`, c.want)
		})
	}
}

func TestEveryToolAdvisesOnAPortByWhatIsRemembered(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ baseline, site, want string }{
		"no scan":             {"", "", generalAdvice},
		"no user":             {wikiBaseline, "", bindAdvice},
		"a route":             {wikiBaseline + "guest/101 2h route nginx.service https://wiki.example.org http://10.20.0.103:3000 guest/103 wiki\n", "", "the proxy in CT 101"},
		"a connection":        {wikiBaseline + "guest/101 2h closed 10.20.0.103:3000\n", "", "used by CT 101"},
		"a single connection": {wikiBaseline + "guest/101 2h once 10.20.0.103:3000\n", "", "used by CT 101"},
		"a declared site":     {"", "https://wiki.example.org -> http://103:3000", "the profile's site wiki.example.org"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for tool, args := range map[string]string{
				"list_guest_containers": `{"detail":"detailed"}`,
				"inspect_compose_stack": `{"project":"docs","detail":"detailed"}`,
				"guest_health_summary":  `{"guest":"103","detail":"detailed"}`,
			} {
				env := publishedWiki(t, map[string]string{"baseline": c.baseline})
				if _, profile := collecttest.Behind(t, env); c.site != "" {
					profile.Sites = []string{c.site}
				}
				expectPortAdvice(t, env, tool, args, c.want)
			}
		})
	}
}
