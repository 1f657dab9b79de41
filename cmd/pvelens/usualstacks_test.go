package main

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
)

// newUsualShopLab gives the stack shop variables, an env file and a base file. changes has the ages of those that were edited.
func newUsualShopLab(t *testing.T, changes string) *shopLab {
	const files = "birch/root/evidence/guest-103-files"
	return newShopLab(t, "", map[string]string{
		files + "/opt/shop/compose.yaml":            "include:\n  - parts/all.yaml\n",
		files + "/opt/shop/parts/all.yaml":          "services:\n   web:\n      extends: {file: ../../base.yml, service: base}\n      ports: ['${WEB_PORT}:80']\n",
		files + "/opt/base.yml":                     "services:\n  base:\n    image: ${IMAGE}\n",
		files + "/opt/shop/.env":                    "WEB_PORT=8081\nDOOR_PIN=8082\nDNS_IP=10.20.0.53\n",
		files + "/opt/rails/.env":                   "PORT=8083\n",
		"birch/root/evidence/guest-103-changes.txt": changes,
		"dhcp_ranges":                               "10.20.0.200-10.20.0.250\n",
	})
}

func TestAnEditOfAnyInputIsNamed(t *testing.T) {
	t.Parallel()
	newUsualShopLab(t, "").expect("stacks --json", exitOK, `"differs":false`, "!differs_unknown", "!preview_command")
	const withFiles, byEnv = "docker compose -p shop -f /opt/shop/compose.yaml up -d --dry-run", "cd /opt/shop && docker compose -p shop up -d --dry-run"
	for file, preview := range map[string]string{"/opt/shop/.env": byEnv, "/opt/shop/parts/all.yaml": withFiles, "/opt/base.yml": withFiles} {
		lab := newUsualShopLab(t, "5m "+file+"\n")
		lab.expect("stacks", exitOK, "shop: "+file+", changed 5 min", preview)
		lab.expect("stacks shop", exitOK, file+" is newer", preview)
	}
}

func TestAnEditLeavesOtherPortsAndAddressesFree(t *testing.T) {
	t.Parallel()
	lab := newUsualShopLab(t, "5m /opt/shop/.env\n")
	lab.expect("ports free 103 8081-8089 --count 2", exitOK, "Ports 8082, 8083 are free", "8081 /opt/shop/.env names it")
	lab.expect("ip 10.20.0.53", exitOK, "reserved", "/opt/shop/.env")
	lab.expect("ip 10.20.0.54 -q", exitOK)
}

func TestVariablesOfAFileThatNeverRanFreeNothing(t *testing.T) {
	t.Parallel()
	const folder = "birch/root/evidence/guest-103-files/opt/new/"
	const file = "services:\n  web:\n    image: web:1\n    ports:\n      - ${WEBUI}:80\n    networks:\n      lan:\n        ipv4_address: ${SUBNET}.53\n" +
		"networks:\n  lan:\n    driver: macvlan\n"
	withEnv := func(name string) *shopLab {
		return newShopLab(t, "", map[string]string{
			folder + "compose.yaml": file, folder + name: "WEBUI=8053\nSUBNET=10.20.0\n", "dhcp_ranges": "10.20.0.200-10.20.0.250\n",
		})
	}
	prepared, example := withEnv(".env"), withEnv(".env.example")
	for _, line := range []string{"ports free 103 8053", "ip 10.20.0.53"} {
		prepared.expect(line+" -q", exitIncomplete, "/opt/new/compose.yaml", "write it out")
		prepared.expect(line, exitIncomplete, "--checked-files 103:/opt/new/compose.yaml")
		example.expect(line+" -q", exitOK)
	}
}

func TestAnUnknownDifferenceSaysWhy(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", map[string]string{
		"birch/root/evidence/guest-103-files/opt/shop/compose.yaml": "include:\n  - /var/www/a+b/shop.yaml\n",
	})
	for _, line := range []string{"stacks", "stacks shop", "stacks --differs"} {
		lab.expect(line, exitOK, "Not compared", "did not reach", "a+b/shop.yaml")
	}
	lab.expect("stacks --json", exitOK, `"differs_unknown":{"cause":"outside_search","file":"/var/www/a+b/shop.yaml"`, `!"differs":`)
	newShopLab(t, "gone /opt/shop/compose.yaml\n", nil).expect("stacks", exitOK, "File missing shop: /opt/shop/compose.yaml")
}

func TestAStackIsFoundByItsFolder(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "volume rss_data rss\n", map[string]string{
		"birch/root/evidence/guest-103-files/opt/miniflux/compose.yaml": "name: rss\nservices:\n  app:\n    image: ${IMAGE}\n",
	})
	lab.expect("stacks miniflux", exitFailed, "rss", "was removed")
	lab.expect("find rss", exitOK, "was removed")
}

func TestDoctorNamesADamagedHistory(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.typed("stacks")
	files, _ := filepath.Glob(filepath.Join(lab.backends["lab"].History, "containers-*.json"))
	if len(files) != 1 || os.Truncate(files[0], 20) != nil {
		t.Fatal(files)
	}
	lab.takeDown()
	lab.expect("doctor", exitOK, "history", "is damaged")
	lab.expect("ports free 103 8080 -q", exitFailed, "/opt/shop/compose.yaml names it")
}

func TestAFileThatNeverRanTakesThePortsThatItIncludes(t *testing.T) {
	t.Parallel()
	const files = "birch/root/evidence/guest-103-files"
	lab := newShopLab(t, "", map[string]string{
		files + "/opt/new/compose.yaml":      "include:\n  - /var/www/site/compose.yaml\n",
		files + "/var/www/site/compose.yaml": "services:\n  web:\n    image: web:1\n    ports:\n      - 8053:80\n",
	})
	log := lab.watchSearches(func(c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if !slices.Contains(allowlist.DirectoriesIn(c.Values()["directories"][0]), "/var/www/site") {
			answer.Stdout = bytes.ReplaceAll(answer.Stdout, []byte(" /var/www/site/compose.yaml\n"), []byte(" /opt/other.yaml\n"))
		}
		return answer
	})
	lab.expect("ports free 103 8053 -q", exitFailed, "/var/www/site/compose.yaml names it")
	if sent := log.take(); len(sent) != 2 {
		t.Errorf("sent %q, want a second search", sent)
	}
}
