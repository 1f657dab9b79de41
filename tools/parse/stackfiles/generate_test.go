package stackfiles

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
)

// plantedSecret matches each secret of a generated file, whatever its shape.
var plantedSecret = regexp.MustCompile(`(?i)planted|5432\d|203\.0\.113`)

// secretShapes look like the values that may be printed.
var secretShapes = []string{
	"planted", "planted/app:1.2", "PLANTED_x9", "54321", "54321:54322", "203.0.113.7", "203.0.113.7:54321:54322/udp",
}

// lookAlikes are lines that the filter would print in the right place.
var lookAlikes = []string{
	"image: planted/app", "name: planted", "planted:", "- 54321:54322", "published: 54321", "ipv4_address: 203.0.113.7",
	"ports: [54321:54322]", "network_mode: host", "services:", "profiles: [planted]", "target: 54321",
}

// In these fragments, a tab is one level of indentation. § is a secret, ¶ a look-alike at the same column
// and ¤ one at any column. № is a port, and ~ a byte of an address.
var (
	attributes = [][]string{
		{
			"image: nginx", "image: 'ghcr.io/a/b_c:1.2-rc'", `image: "reg.lan:5000/app"`, "image: redis:7 # §",
			"image: redis@sha256:" + strings.Repeat("ab", 32), "image:   mariadb:11  ", "image: app:${TAG:-planted}", "image: $IMAGE",
			"image: &i№ caddy", "image: !!str caddy", "image:\n\tcaddy", `image: "cad\x64y"`, "image: u:planted@reg/app",
			"image: nginx#planted", "build: ./§", "build:\n\tcontext: .\n\targs:\n\t\timage: '§'",
		},
		{
			"ports:\n\t- №:80\n\t- '№:53/udp' # §", "ports:\n- \"127.0.0.1:№:80\"\n# ¶\n\n- 54321\n- №:22", "ports: []",
			`ports: ["№:80", '№:81/udp',№:82 ] # §`, "ports: [54321, \"№:80\"]", "ports: [\n\t\"№:80\", # §\n\t\"№:81\"\n]",
			"ports:\n\t- 7000-7002:8000-8002\n\t- 7100-7105:80\n\t- '[::1]:№:80'\n\t- 127.0.0.1::54321",
			"ports:\n\t- ${PORT:-№}:80\n\t- №:81", "ports:\n\t- \"${IP:-127.0.0.1}:№:80\"", "ports:\n\t- ${PLANTED_PORT:-54321}\n\t- №:81",
			"ports:\n\t- target: 80\n\t  published: \"№\"\n\t  protocol: udp\n\t  host_ip: 127.0.0.1\n\t- №:81",
			"ports:\n\t- name: planted\n\t  published: №\n\t  target: 80\n\t  app_protocol: planted\n\t- mode: host\n\t  target: 81",
			"ports:\n\t- target: 80\n\t  published: ${PORT:-№}", "ports:\n\t- {target: 80, published: №, name: planted}",
			"ports:\n\t-   target: 80\n\t    published: №", "ports:\n\t-\n\t\ttarget: 80\n\t\tpublished: №",
			"ports:\n\t- target: 80\n\t  name: a\n\t    - 54321:54322", "ports:\n\t- target: 80\n\t  name: |\n\t    published: 54321",
			"ports:\n\t- ${IP:-0.0.0.0}:${APP_PORT:-№}:80\n\t- \"${PLANTED:-№}:81\"", "ports:\n\t- ${PLANTED:-№:80}",
			"ports:\n\t- target: 80\n\t  published: *number", "ports:\n\t- target: &t№ №\n\t  published: *number", "ports: [*item]", "ports: *nested",
			"ports:\n\t- ${WEB_PORT}:80", "ports: &p№\n\t- №:80", "ports: *ports", "ports: !override\n\t- №:80", "ports: !reset []", "ports:\n\t- 0:80", "ports:\n\t- №:80/UDP",
		},
		{
			"networks: [lan]", "networks:\n\t- lan", "networks:\n\tlan:\n\t\tipv4_address: 10.0.0.~ # §\n\tdefault: {}",
			"networks:\n\tlan:\n\t\taliases:\n\t\t\t- planted\n\t\tipv4_address: '10.0.0.~'\n\twan:\n\t\tipv4_address: 10.1.0.~",
			"networks:\n\tlan:\n\t\taliases:\n\t\t\t- '§'", "networks:\n\tlan:\n\t\tipv4_address: ${IP:-10.0.0.~}",
			"networks:\n\tlan: {ipv4_address: 10.0.0.~}", "networks:\n\tlan:\n\t\tdriver_opts:\n\t\t\tipv4_address: 203.0.113.7",
			"networks:\n\tlan:\n\t\tipv4_address: *address", "networks:\n\tlan: *lan", "networks:\n\tlan:\n\t\t<<: *lan", "networks:\n\tlan:\n\t\t\"ipv4_address\": 10.0.0.~", "networks: !reset []",
			"network_mode: host", `network_mode: "host" # §`, "network_mode: bridge", "network_mode: container:planted",
			"network_mode: *mode", "network_mode: ${MODE:-bridge}", "network_mode: !reset null",
		},
		{"profiles: [planted]", "profiles:\n- '§'", "profiles: []", "profiles: *list", "profiles: !reset []", "profiles:\n\t- ${MODE:-planted}"},
		{
			"scale: 0", "scale: 2", "scale: ${COUNT:-1}", "deploy:\n\treplicas: 0", "deploy:\n\treplicas: 2", "deploy: {replicas: 0}", "deploy: *none",
			"deploy:\n\t'replicas': 0", "deploy:\n\tlabels:\n\t\timage: '§'", "provider:\n\ttype: planted",
		},
		{
			"<<: *plain", "<<: [*plain]", "<<: *rich", "<<: [*plain, *rich]", "<<: {image: planted, ports: ['6543:80']}", "<<:\n\tnetwork_mode: host",
			"extends:\n\tfile: base.yaml\n\tservice: planted",
		},
		{
			"environment:\n\timage: '§'\n\tports: \"§\"\n\tipv4_address: §", "environment:\n- A=§\n- '§'\n- \"§\"", "environment: {image: '§',\n\tports: '§'}",
			"environment:\n\tKEY: |\n\t\t¶\n\n\t\t\"§\n\t\t¶\n\tB: \"a\n¤\n¤\n\t\"", "environment:\n\tA: it's §\n\tB: 'a''s\n¤\n\t'",
			"environment:\n\tA: a\n\t\t\"§\n\tB: \"\n¤\n\t\"", "environment:\n\t\"A\\\"\": \"\n¤\n\t\"", "environment:\n\t? A\n\t: \"\n¤\n\t\"",
		},
		{
			"command: run § --x", "command: >\n\tsh -c \"\n\t¶\n\t\"", "x-run: \"a \\\"\n¤\n\tb\"", "command: [a, # ]\n\t'\n¤\n\t', b\"c, \"\n¤\n\t\"]",
			"command:\n\t- |-\n\t\t[ ¶\n\t- '§'", "command:\n\trun\n\t--key §", "x-run: run\n\t- 54321:54322\n\t'§", "command: &c№ \"\n¤\n\t\"",
			"command: |2\n\t  ¶", "command:\n\t\"\n¤\n\t\"", "command: a # \"\n# §",
		},
		{
			"healthcheck:\n\ttest:\n\t\t[\n\t\t\t\"CMD\",\n\t\t\t\"§\",\n\t\t]", "x-note:\n\t- a: |\n\t  b: \"\n¤\n\t  \"", "x-note:\n\t- - a\n\t  - \"\n¤\n\t  \"",
			"x-text:\n\t- ¶", "labels:\n\t- \"a=§\"", "labels: {ipv4_address: 203.0.113.7, published: '54321'}", "user: 54321:54322", "container_name: planted", "x-key: *pin", "env_file: .env", "env_file:\n\t- .env # §", "expose:\n\t- 54321", "x-a: \"\u2028\" # \u2028", "x-a: a # é →",
		},
	}

	// preamble defines the anchors. Only "rich" has keys that matter in a merge.
	plainPreamble = "x-plain: &plain\n\trestart: always\n\thostname: planted"
	richPreamble  = plainPreamble + "\nx-rich: &rich\n\timage: planted\n\tports: &ports ['6543:80']\n\tprofiles: &list [planted]\n" +
		"\tdeploy: &none\n\t\treplicas: 0\nx-lan: &lan\n\tipv4_address: 10.2.0.7\nx-mode: &mode host\n" +
		"x-pin: &pin 54321\nx-number: &number 6544\nx-item: &item 6545:80\nx-nested: &nested\n\t- *item\nx-address: &address 10.2.0.8"
	richAlias = regexp.MustCompile(`\*(rich|ports|list|none|lan|mode|pin|number|item|nested|address)`)

	sections = []string{
		"name: shop", "name: 3dprint", "name: 'my-shop' # §", "name: ${NAME:-planted}", "name: Shop", "version: '3.8'", "include:\n\t- base.yaml",
		"x-a:\n\tplanted:\n\t\timage: planted", "x-b: \"\n¤\n¤\n\t\"", "x-c:\n- 54321:54322", "# ¶",
		"configs:\n\tplanted:\n\t\tcontent: |\n\t\t\tservices:\n\t\t\t\tplanted:\n\t\t\t\t\timage: planted",
	}

	// oddities are valid, but mostly beyond the filter.
	oddities = [][2]string{
		{"\nservices:", "\n\"services\":"}, {"image: nginx", "'image': nginx"}, {"image: nginx", "image : nginx"},
		{"image: nginx", "image: >-\n\t\t\t\tnginx"}, {"\nservices:", "\n<<: {name: planted}\nservices:"},
		{"\nservices:", "\nservices:\n\t<<: {planted: {image: planted}}"}, {"\nservices:", "\nservices:\n\tplanted: {image: planted}"},
		{"\nnetworks:", "\n---\nservices:\n\tplanted:\n\t\timage: planted\nnetworks:"},
		{"\nservices:", "\nservices:\n\tfirst: &plain\n\t\tnetwork_mode: host\n\t\timage: a"},
		{"\nservices:", "\nservices:\n\tfirst:\n\t\timage: a\n\t\tx-a: &plain\n\t\t\tports: ['6543:80']"},
		{"\thostname: planted", "\t\"po\\x72ts\": ['6543:80']"}, {"\thostname: planted", "\textends: {file: base.yaml, service: planted}"},
		{"\nservices:", "\nservices: # \r\tplanted: {image: planted}"},
	}
)

const baseFile = "services:\n  planted:\n    image: planted\n    profiles: [planted]\n    ports: ['6543:80']\n    scale: 0\n"

// envFile sets every variable that decides a port or an address.
const envFile = "IMAGE=b\nTAG=2\nPORT=99\nWEB_PORT='98'\nIP=10.9.9.9 # planted\nMODE=host\nCOUNT=0\nNAME=other\nSUPPORT_PIN=54321\nKEY=\"planted\nPORT=54322\"\n"

type generator struct{ *rand.Rand }

func (g generator) pick(choices []string) string { return choices[g.IntN(len(choices))] }

// service leaves out what would make the filter refuse most files, unless isWild.
func (g generator) service(name string, isRich, isWild bool) string {
	text := "\t" + name + ":" + g.pick([]string{"", "", " # §"}) + "\n\t\tinit: true\n"
	for _, i := range g.Perm(len(attributes)) {
		fragment := g.pick(attributes[i])
		isRefused := strings.Contains(fragment, "\u2028") || strings.Contains(fragment, "- - ") || strings.Contains(fragment, "|2") ||
			strings.Contains(fragment, "? A") || strings.Contains(fragment, `A\"`)
		inherits := strings.HasPrefix(fragment, "<<") || strings.HasPrefix(fragment, "extends")
		if g.IntN(5) < 3 && (!inherits || g.IntN(3) == 0) && (isRich || !richAlias.MatchString(fragment)) && (isWild || !isRefused) {
			text += "\t\t" + strings.ReplaceAll(fragment, "\n", "\n\t\t") + "\n"
		}
	}
	return text
}

var (
	placeholder = regexp.MustCompile(`\t*¤|[§¶№~]`)
	margin      = regexp.MustCompile(`(?m)(^|\r)\t+`)
)

func (g generator) file() string {
	isRich, isWild := g.IntN(2) == 0, g.IntN(8) == 0
	before, after := plainPreamble+"\n", "networks:\n\tlan:\n\twan:\n"
	if isRich {
		before = richPreamble + "\n"
	}
	if section := g.pick(sections) + "\n"; g.IntN(2) == 0 {
		before = section + before
	} else {
		after += section
	}
	text := g.pick([]string{"", "", "---\n", "\ufeff", "# §\n\n"}) + before + "services:\n"
	names := []string{"web", "image", "ports", "name", "services", "my_app.v2", `"db"`, "Cache-1", "profiles", "include"}
	for _, i := range g.Perm(len(names))[:1+g.IntN(len(names))] {
		text += g.service(names[i], isRich, isWild)
	}
	text += after
	if odd := oddities[g.IntN(len(oddities))]; g.IntN(6) == 0 {
		text = strings.Replace(text, odd[0], odd[1], 1)
	}
	text = placeholder.ReplaceAllStringFunc(text, g.fill)
	unit := g.pick([]string{"  ", "    "})
	if isWild && g.IntN(3) == 0 {
		unit = "   "
	}
	text = margin.ReplaceAllStringFunc(text, func(tabs string) string { return strings.ReplaceAll(tabs, "\t", unit) })
	text += g.pick([]string{"", "", "", "...\n"})
	if g.IntN(5) == 0 {
		text = strings.TrimSuffix(text, "\n")
	}
	if g.IntN(5) == 0 {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	return text
}

func (g generator) fill(mark string) string {
	switch mark {
	case "§":
		return g.pick(secretShapes)
	case "¶":
		return g.pick(lookAlikes)
	case "№":
		return fmt.Sprint(1024 + g.IntN(8000))
	case "~":
		return fmt.Sprint(2 + g.IntN(250))
	}
	return strings.Repeat("\t", g.IntN(4)) + g.pick(lookAlikes)
}
