package stackfiles

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

const (
	webService   = "services:\n  web:\n    image: nginx\n"
	webWithPorts = webService + "    ports:\n      - 80:80\n    profiles: [hush]\n    networks:\n      lan:\n        ipv4_address: 10.0.0.5\n"
)

// awkwardProjects has each project's files. Text with "hush" or 4242 must stay on the host.
var awkwardProjects = map[string][]string{
	"a byte-order mark before the name": {"\ufeffname: shop\n" + webWithPorts},
	"CRLF":                              {strings.ReplaceAll("name: shop\n"+webWithPorts+"    command: |\n      image: hush\n\n      - 4242:4242\n", "\n", "\r\n")},
	"mixed line ends and no last one":   {"services:\r\n  web:\n    image: nginx \r\n    ports:\r\n      - 80:80"},
	"tabs in comments":                  {webService + "    ports:\t# hush\n      - 80:80\t#\thush\n#\t- 4242:4242\n      # it's hush\n      - 81:81\n"},
	"a quoted attribute":                {webService + "    \"ports\":\n      - 80:80\n"},
	"a quoted section":                  {"'name': shop\n" + webService},
	"quoted services and inner keys":    {"services:\n  \"web\":\n    image: 'nginx'\n    ports:\n      - target: 80\n        \"published\": 81\n    networks:\n      lan:\n        'ipv4_address': 10.0.0.5\n"},
	"block scalars":                     {webService + "    command:\n      - |\n        image: hush\n        ports:\n          - 4242:4242\n    entrypoint: >-\n      image: hush\nconfigs:\n  a:\n    content: |\n      services:\n        hush:\n          image: hush\n"},
	"an indentation indicator":          {webService + "    command: |2\n        image: hush\n      ports: hush\n"},
	"a string that wraps to the margin": {webService + "    command: \"echo\n    image: hush\n  hush:\n    ports:\n      - 4242:4242\"\n"},
	"a folded image":                    {"services:\n  web:\n    image: >-\n      nginx\n  db:\n    image:\n      redis\n"},
	"flow services":                     {"services: {web: {image: nginx, ports: ['80:80'], environment: {image: hush}}}\n"},
	"flow attributes":                   {webService + "    ports: [80:80, \"81:81/udp\" ]\n    networks: {lan: {ipv4_address: 10.0.0.5}}\n    labels: {\n      image: hush }\n  db:\n    image: redis\n    ports: [{target: 1, published: 2}]\n  c:\n    image: c\n    ports: [\n      '82:82',\n    ]\n"},
	"an anchored service":               {"services:\n  web: &web\n    image: nginx\n    ports: &ports\n      - 80:80\n    network_mode: &mode host\n  b:\n    <<: *web\n  c:\n    image: c\n    ports: *ports\n    network_mode: *mode\n"},
	"a merge inside networks":           {"x-lan: &lan\n  ipv4_address: 10.0.0.5\n" + webService + "    networks:\n      lan:\n        <<: *lan\n  b:\n    image: b\n    networks:\n      lan: *lan\n"},
	"nested merges":                     {"x-a: &a\n  profiles: [hush]\n  deploy: {replicas: 0}\nx-b: &b\n  <<: *a\n  environment:\n    image: hush\n" + webService + "    <<: [*b]\n"},
	"reset":                             {webWithPorts, "services:\n  web:\n    image: !reset null\n    build: .\n    ports: !reset []\n    profiles: !reset []\n    networks: !reset {}\n"},
	"override":                          {webWithPorts, "services:\n  web:\n    ports: !override\n      - 81:80\n    networks: !override\n      - lan\n"},
	"an overridden service":             {webWithPorts, "services:\n  web: !override\n    image: b\n"},
	"a reset address":                   {webWithPorts, "services:\n  web:\n    networks:\n      lan:\n        ipv4_address: !reset null\n"},
	"a reset network":                   {webWithPorts, "services:\n  web:\n    networks:\n      lan: !reset\n      other:\n"},
	"a reset in a merge":                {webWithPorts, "x-a: &a\n  networks: !reset []\nservices:\n  web:\n    <<: *a\n    restart: always\n"},
	"an override in a merge":            {webWithPorts, "x-a: &a\n  networks: !override [other]\n" + webService + "    <<: *a\n"},
	"an overriding anchor":              {webWithPorts, "x-a: &a !override\n  restart: always\n" + webService + "    <<: *a\n"},
	"an overriding anchor beside ports": {webWithPorts, "x-a: &a\n  networks: !override [other]\n  ports: !override ['82:82']\n" + webService + "    <<: *a\n    networks: [third]\n    ports:\n      - 81:81\n"},
	"a reset beside its key":            {"x-a: &a\n  ports: !reset []\n  image: !reset null\n" + webWithPorts + "    <<: *a\n"},
	"an override anchored in a service": {webWithPorts, "services:\n  b:\n    image: b\n    x-a: &a\n      ports: !override []\n  web:\n    <<: *a\n    ports:\n      - 81:81\n"},
	"a reset name":                      {"name: shop\n" + webService, "name: !reset null\n" + webService},
	"a reset in a list":                 {webWithPorts, webService + "    networks:\n      - !reset lan\n"},
	"an override of the same port":      {webWithPorts, webService + "    ports:\n      - 0.0.0.0:80:80\n      - 80:80/udp\n    networks: [lan]\n"},
	"a port written twice":              {webService + "    ports:\n      - 80:80\n      - 0.0.0.0:80:80\n"},
	"a port written twice, in reverse":  {webService + "    ports:\n      - 0.0.0.0:80:80\n      - 80:80\n"},
	"an override with empty lists":      {webWithPorts, webService + "    ports: []\n    profiles: []\n"},
	"port ranges":                       {webService + "    ports:\n      - 6881-6883:6881-6883/udp\n      - 8000-8010:80\n      - 3000-3002\n      - 127.0.0.1::5000\n      - 22:22\n      - 90-90:91\n      - target: 70\n        published: 7000-7002\n"},
	"IPv6 host addresses":               {webService + "    ports:\n      - \"[::1]:80:80\"\n      - '[::]:81:81'\n  b:\n    image: b\n    ports:\n      - \"::1:82:82\"\n      - target: 83\n        published: 83\n        host_ip: \"::1\"\n"},
	"an IPv6 address written in full":   {webService + "    ports:\n      - \"[fd00:0:0:0:0:0:0:01]:80:80\"\n"},
	"odd ports":                         {webService + "    ports:\n      - 0:80\n      - 53:53/UDP\n      - :81\n      - 080:82\n"},
	"host mode":                         {webService + "    ports:\n      - mode: host\n        name: hush\n        target: 80\n        published: \"8080\"\n        protocol: udp\n      - target: 81\n        mode: host\n      -\n        target: 82\n        published: 82\n  b:\n    image: b\n    ports:\n      - mode: host\n        published: 83\n        target: 84\n"},
	"no replicas":                       {webService + "    deploy:\n      replicas: 0\n  b:\n    image: b\n    deploy: {replicas: 0}\n  c:\n    image: c\n    deploy:\n      \"replicas\": 0\n"},
	"no scale":                          {webService + "    scale: 0\n  b:\n    image: b\n    scale: ${N:-0}\n  c:\n    image: c\n    scale: 2\n"},
	"several documents":                 {"---\n" + webService + "---\nservices:\n  web:\n    image: b\n    ports:\n      - 80:80\n"},
	"the end of a document":             {"# hush\n---\n" + webService + "...\n"},
	"services named like keys":          {"services:\n  image:\n    image: a\n  ports:\n    image: b\n    environment:\n      ports: 4242:4242\n      ipv4_address: hush\n  name:\n    image: c\n  services:\n    image: d\nname: shop\n"},
	"networks named like keys":          {webService + "    networks:\n      target:\n      name:\n        aliases:\n          - hush\n        ipv4_address: 10.0.0.5\n      ports:\n"},
	"an empty profile":                  {webService + "    profiles: [\"\"]\n  b:\n    image: b\n    profiles:\n      - ${P:-}\n"},
	"an extended service":               {webWithPorts + "  b:\n    extends: web\n    ports:\n      - 81:81\n  c:\n    extends:\n      service: web\n    profiles: !reset []\n"},
}

func TestAwkwardFilesAgreeWithCompose(t *testing.T) {
	testbed.Needs(t, testbed.Programs(realCompose))
	for name, files := range awkwardProjects {
		t.Run(name, func(t *testing.T) {
			var paths []string
			for _, text := range files {
				paths = append(paths, filepath.Join(writeFiles(t, map[string]string{"a.yaml": text}), "a.yaml"))
			}
			search, printed := filter(t, paths...)
			for _, matches := range matchesIn(printed) {
				if text := strings.Join(matches, " "); strings.Contains(text, "hush") || strings.Contains(text, "4242") {
					t.Errorf("printed %q", matches)
				}
			}
			want, err := composeConfig(t, nil, paths...)
			if err != nil {
				t.Fatal(err)
			}
			verdicts := newTally()
			verdicts.compare(fmt.Sprint(len(files), " files"), search.Project(paths...), want)
			verdicts.compareMentions(name, search, paths, want, HasDefaults)
			t.Logf("right: %v; unknown: %v", verdicts.right, verdicts.unknown)
			for _, wrong := range verdicts.wrong {
				t.Error(wrong)
			}
		})
	}
}
