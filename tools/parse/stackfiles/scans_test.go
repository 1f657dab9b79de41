package stackfiles

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/tools/recording"
)

// scan fails if a planted secret is printed.
func scan(t *testing.T, name, text string) File {
	t.Helper()
	path := filepath.Join(writeFiles(t, map[string]string{name: text}), name)
	search, printed := filter(t, path, filepath.Join(writeFiles(t, map[string]string{"b.yaml": "a: b\n"}), "b.yaml"))
	if matches := matchesIn(printed)[path]; plantedSecret.MatchString(strings.Join(matches, " ")) {
		t.Errorf("printed %q of:\n%s", matches, text)
	}
	file, _ := search.File(path)
	return file
}

var coverageNames = map[Coverage]string{Unfiltered: "unfiltered", PartlyRead: "partly", NeedsEnv: "env", HasDefaults: "defaults", Literal: "literal"}

func (r PortRange) String() string {
	return fmt.Sprint(r.First, onlyIf(r.Last > r.First, fmt.Sprint("-", r.Last)))
}

func (m Mentions[T]) String() string { return fmt.Sprint(m.Values, " ", coverageNames[m.Coverage]) }

// oddService is indented by three spaces, so that only the scans read it.
const oddService = "services:\n   a:\n      image: planted\n      "

func TestPortsThatAFileNames(t *testing.T) {
	for ports, want := range map[string]string{
		`[8001:80, "127.0.0.1:8002-8003:80-81/udp", '[::1]:8004:80']`: "[8001 8002-8003 8004] literal",
		`[54321, "127.0.0.1::54321", 54321/udp, "0:54321"]`:           "[] literal",
		`[{target: 54321, published: 8001, name: "54321:80"}]`:        "[8001] literal",
		"\n      # - 54321:80\n      - 8001:80 # 54321:80":            "[8001] literal",
		"[8001:80]\n      command:\n      - 54321:54322":              "[8001] literal",
		`["${BIND:-0.0.0.0}:8001:${TARGET}"]`:                         "[8001] literal",
		`["${APP_PORT:-8001}:80", "${PORT:-${OLD_PORT-8002}}:81"]`:    "[8001 8002] defaults",
		`["${APP_PORT:-127.0.0.1:8001}:80"]`:                          "[8001] defaults",
		`["$PORT:80", "${A_PORT:?planted words}:81", 8001:82]`:        "[8001] env",
		`[{published: "${port_web}", target: 80}]`:                    "[] env",
		`["${SUPPORT:-8001}:80"]`:                                     "[8001] partly",
		`["${MAPPING:-8001:80}"]`:                                     "[8001] partly",
		`["${PASSPORT}:80", 8001:81]`:                                 "[8001] partly",
		`["80${APP_PORT}:80"]`:                                        "[] partly",
		`[{published: *number, target: 80}]`:                          "[] partly",
		`[{x-pin: "54321:80", published: 8001}, 8002:80]`:             "[8001 8002] literal",
		`[planted, 8001:80]`:                                          "[8001] partly",
		`54321:54322`:                                                 "[] literal",
	} {
		if got := scan(t, "a.yaml", oddService+"ports: "+ports+"\n").Ports.String(); got != want {
			t.Errorf("%s: got %s, want %s", ports, got, want)
		}
	}
}

func TestOnlyComposeFilesNamePorts(t *testing.T) {
	const anchors = "x-a: &list\n  - 8001:80\nx-b: &one '8002:80'\nx-c: &pin 54321:54322\n"
	for text, want := range map[string]string{
		anchors + oddService + "ports: *list\n      user: *pin\n   b:\n      ports: [80, *one]\n":         "[8001 8002] literal",
		`{"services": {"a": {"image": "planted", "ports": ["8001:80"], "user": "54321:54322"}}}`:          "[8001] literal",
		"  services:\n    environment:\n      image: planted\n      ports:\n      - 8001:80\n":            "[8001] literal",
		"---\nname: a\n---\n" + oddService + "ports: [8001:80]\n":                                         "[8001] literal",
		oddService + "ports: [8001:80]\n" + strings.Repeat("      # a long file\n", 52_000):               "[8001] literal",
		oddService + "labels:\n" + strings.Repeat("        a: b\n", 80_000) + "      ports: [8001:80]\n":  "[8001] literal",
		oddService + "x-a:\n" + strings.Repeat("        - [a, b]\n", 60_000) + "      ports: [8001:80]\n": "[8001] literal",

		"token: planted\n" + oddService + "ports: [54321:80]\n":                "[] unfiltered",
		"services:\n- name: a\n  ports: [54321:80]\n":                          "[] unfiltered",
		"ports: [54321:80]\n":                                                  "[] unfiltered",
		oddService + "command: |\n        ports:\n        - 54321:80\n":        "[] unfiltered",
		oddService + "command: 'a\n        ports:\n        - 54321:80\n   '\n": "[] unfiltered",
	} {
		if got := scan(t, "a.yaml", text).Ports.String(); got != want {
			t.Errorf("%.200s: got %s, want %s", text, got, want)
		}
	}
}

func TestValuesThatAnAliasStandsFor(t *testing.T) {
	const port, address = "ports: [{published: *a, target: 80}]\n", "networks: {lan: {ipv4_address: *a}}\n"
	const others = "x-pin: &pin 54321\nx-wan: &wan 203.0.113.7\n# x-old: &a 54321\n"
	const otherUses = "      user: *pin\n      dns: *wan\n      # published: *pin\n      # ipv4_address: *wan\n"
	for text, want := range map[string]string{
		"x-a: &a 8001\n" + oddService + port:                                                  "[8001] []",
		"x-a: &a !!str '8001-8002'\n" + oddService + port:                                     "[8001-8002] []",
		"x-a: &a ${APP_PORT:-8001}\n" + oddService + port:                                     "[8001] []",
		"x-a: &a planted\n" + oddService + port:                                               "[] []",
		"x-a: &a 8001\nx-b: &b\n  published: *a\n" + oddService + "ports: [*b]\n":             "[8001] []",
		"x-a: &a 8001:80\nx-b: &b [*a]\n" + oddService + "ports: *b\n":                        "[8001] []",
		"x-a: &a 54321:80\nx-b: &b [*a]\n" + oddService + "dns: *b\n      ports: []\n":        "[] []",
		oddService + "environment:\n        PORT: &a 8001\n        PIN: 54321\n      " + port: "[8001] []",
		oddService + "environment: {PORT: &a 8001, PIN: 54321}\n      " + port:                "[8001] []",
		oddService + "ports:\n      - target: &a 8001\n        published: *a\n":               "[8001] []",
		oddService + "ports: [{target: *pin, published: 8001}]\n":                             "[8001] []",
		"x-a: &a 10.0.0.5\n" + oddService + address:                                           "[] [10.0.0.5]",
		"x-a: &a \"${DNS_IP:-10.0.0.5}\"\n" + oddService + address:                            "[] [10.0.0.5]",
		"x-a: &a {ipv4_address: 10.0.0.5}\n" + oddService + "networks: {lan: *a}\n":           "[] [10.0.0.5]",
	} {
		if file := scan(t, "a.yaml", others+text+otherUses); fmt.Sprint(file.Ports.Values, file.Addresses.Values) != want {
			t.Errorf("%s: got %s and %s, want %s", text, file.Ports, file.Addresses, want)
		}
	}
	if file := scan(t, "a.yaml", "x-a: &a $DNS_IP\n"+oddService+address); file.Ports.Coverage != Literal {
		t.Errorf("an unread address leaves the ports %s", file.Ports)
	}
}

func TestKeysInTheTextOfAnUnderstoodFileDoNotCount(t *testing.T) {
	file := scan(t, "a.yaml", "services:\n  a:\n    image: a\n    ports: [8001:80]\n    command: |\n"+
		"      ports:\n      - 54321:80\n      ipv4_address: 203.0.113.7\n      env_file: .env\n      extends: planted\n")
	if got := fmt.Sprint(file.Ports, file.Addresses, file.References); got != "[8001] literal [] literal []" {
		t.Error(got)
	}
}

func TestVariablesThatNeedAnEnvFile(t *testing.T) {
	for value, want := range map[string]bool{
		"$PLANTED": true, "a#${PLANTED}": true, "${PLANTED:?}": true, "${A:-1} $$ ${HOME_PLANTED}": true,
		"${PLANTED:-1} ${PLANTED-}": false, "$$PLANTED $${PLANTED} 1$": false, "a # $PLANTED": false, "${PWD}/a:$HOME": false,
	} {
		if got := scan(t, "a.yaml", oddService+"command: "+value+"\n").NeedsVariables; got != want {
			t.Errorf("%s: got %t", value, got)
		}
	}
}

func TestAddressesThatAFileNames(t *testing.T) {
	for address, want := range map[string]string{
		"10.0.0.5 # 203.0.113.7": "[10.0.0.5] literal",
		"'${DNS_IP:-10.0.0.5}'":  "[10.0.0.5] defaults",
		"$DNS_ADDRESS":           "[] env",
		"${ZIP:-10.0.0.5}":       "[10.0.0.5] partly",
		"${NET_IP}.5":            "[] partly",
		"*address":               "[] partly",
		"planted":                "[] partly",
	} {
		text := oddService + "networks:\n         lan:\n            ipv4_address: " + address + "\n      ports: ['$PORT:80']\n"
		if file := scan(t, "a.yaml", text); file.Addresses.String() != want || file.Ports.Coverage != NeedsEnv {
			t.Errorf("%s: got %s and the ports %s, want %s", address, file.Addresses, file.Ports, want)
		}
	}
}

func TestOnlyPortsAndPrivateAddressesLeaveAnEnvFile(t *testing.T) {
	const secrets = "SUPPORT_PIN=54321\nPASSPORT=54321\nPORTAL_CODE='54321'\nZIP=10.203.0.113\nPLANTED=a APP_PORT=54321\n# APP_PORT=54321\n" +
		"KEY=\"planted \\\"\nAPP_PORT=54321\nDNS_IP=10.203.0.113\n\"\nCERT='\nPORT=54321\n'\nA_PORT=54321planted\nB_PORT=\"54321\nPORT=54322\n\"\n" +
		"WAN_IP=203.0.113.7\nMAIL_ADDRESS=planted@example.org\nSERIAL_PORT=/dev/planted\nURL=http://a:54321\nEMPTY_PORT=\nOFF_PORT=-1\nANY_PORT=0\n"
	for setting, want := range map[string]string{
		"PLANTED_PORT=8001":               "[8001] literal, [] literal",
		"export port = \"8001\" # 54321":  "[8001] literal, [] literal",
		"PORT_WEB: 8001\r":                "[8001] literal, [] literal",
		"PLANTED_IPV4='192.168.1.5'":      "[] literal, [192.168.1.5] literal",
		"ADDR=172.16.0.5\nIP=172.32.0.5":  "[] literal, [172.16.0.5] literal",
		"APP_PORT=654321":                 "[] partly, [] literal",
		"APP_PORT=127.0.0.1:54321":        "[] partly, [] literal",
		"APP_PORT=${PLANTED}\nPORT=65535": "[65535] partly, [] literal",
		"DNS_IP=${PLANTED}.5":             "[] literal, [] partly",
	} {
		for _, text := range []string{secrets + setting, "\ufeff" + setting + "\n" + secrets} {
			if file := scan(t, ".env", text); fmt.Sprint(file.Ports, ", ", file.Addresses) != want {
				t.Errorf("%s: got %s, %s, want %s", setting, file.Ports, file.Addresses, want)
			}
		}
	}
}

func TestFilesThatAFileRefersTo(t *testing.T) {
	const unparsed = "x-a:\n- - a\n" // nested dashes
	for text, want := range map[string]string{
		oddService + "extends:\n         file: ../base.yml\n         service: planted\n":       "[{extends ../base.yml false}]",
		oddService + "extends: {service: planted, file: 'b.yaml'}\n":                           "[{extends b.yaml false}]",
		oddService + "extends: planted\n      env_file: .env # planted.env\n":                  "[{env_file .env false}]",
		oddService + "env_file: [a.env, \"${DIR:-.}/.env.b\"]\n      command: [planted.env]\n": "[{env_file a.env false} {env_file ${DIR:-.}/.env.b false}]",
		oddService + "env_file:\n      - path: a.env\n        required: false\n      - b.env":  "[{env_file a.env true} {env_file b.env false}]",
		oddService + "env_file: planted.txt\n":                                                 "[{env_file  false}]",
		"x-a: &a\n  env_file:\n    - a.env\n" + oddService + "<<: *a\n":                        "[{env_file a.env false}]",
		"include:\n- path: [a.yml]\n  env_file: a.env\n- $HOST/b.yml\n":                        "[{include a.yml false} {env_file a.env false} {include $HOST/b.yml false}]",
		"include:\n- https://u:planted@example.org/a.yml\n":                                    "[{include  false}]",
		"include:\n- path: a.yml\n  project_directory: planted\n":                              "[{include a.yml false} {include  false} {include  false}]",
		"include:\n- planted.yml\nstages: [a]\n":                                               "[{include  false}]",
		unparsed + oddService + "extends:\n         file: planted.yml\n":                       "[{extends  false}]",
		unparsed + oddService + "env_file: ./.env\n":                                           "[{env_file .env false}]",
		oddService + "command: |\n        include:\n        - planted.yml\n":                   "[]",
	} {
		if got := fmt.Sprint(scan(t, "a.yaml", text).References); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestAnonymisedScansKeepTheirFacts(t *testing.T) {
	const file, base, env = "/opt/shop/compose.yaml", "/opt/shop/smith.yaml", "/opt/shop/.env"
	const out = " / ext4 \nfile 1790000000 2049 1234567 " + env + "\nfile 1790000000 2049 7654321 " + file + "\n" +
		"unsearched 1790000000 /opt/a/.env\ntarget 1790000000 2049 1234567 /opt/a/.env\n" +
		file + ":services:\n" + file + ":    ipv4_address:\n" + file + ":1:services\x00" + env + "\x008001\x00" +
		file + "\x00ipv4_address\x00" + file + "\x00-192.168.77.5\x00" + file + "\x00ports\x00" + file + "\x008002}\x00" +
		file + "\x001:extends\x00" + file + "\x001:./smith.yaml\x00" + file + "\x001:env_file\x00" + file + "\x001:.env\x00" + file + "\x001:required: false\x00"
	a := new(recording.Recording).Anonymiser("a key")
	s := Request{}.Parse(0, []byte(a.Output("lxc-compose-files", out)), nil)
	got, _ := s.File(a.Text(file))
	link, _ := s.File(a.Text("/opt/a/.env"))
	want := fmt.Sprintf("[8002] defaults [%s] partly [{extends ./%s false} {env_file .env true}] [8001] literal", a.Text("192.168.77.5"), filepath.Base(a.Text(base)))
	if text := fmt.Sprint(got.Ports, got.Addresses, got.References, link.Ports); text != want || strings.Contains(text, "smith") {
		t.Errorf("got %s\nwant %s", text, want)
	}
}
