package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

// notScreens are the commands that set pvelens up, keep running, or print a document.
var notScreens = strings.Fields(`accept allowlist audit completion compose demo explain gate help init pause record report
	serve skill token version watch`)

var (
	// typedText matches what the reader types or looks up, and what a machine has said.
	typedText = regexp.MustCompile("`[^`]*`|\"[^\"\n]*\"|(?m)(\\b(ssh|pvelens) |│|of that name: |^Error \\().*$")
	tableHead = regexp.MustCompile(`^ *[A-Z][A-Z ]*  [A-Z]`)
	// isFailing and isHealthy match the cell that holds a row's state.
	isFailing = regexp.MustCompile(`(^|  )(critical|warning|down|degraded|offline|unhealthy|restarting|stale|inactive)(  |$)`)
	isHealthy = regexp.MustCompile(`(^|  )(ok|info|up|online|healthy|running|fresh|active)(  |$)`)

	unwanted = map[string]*regexp.Regexp{
		"a finding code":        regexp.MustCompile(`\b[A-Z]{2,}(_[A-Z]{2,})+\b`),
		"a field name":          regexp.MustCompile(`\b((guest|node|not|no|never)_[a-z]+|[a-z_]+_(bytes|at|s|ratio)|notafter)\b`),
		"a selector":            regexp.MustCompile(`(^|\s)(guest|node|stack|storage|ct|vm)/\w+`),
		"another form of age":   regexp.MustCompile(`\s(\d+d\s|\d+(h\d\dm|[ms]) (ago|old))`),
		"another form of usage": regexp.MustCompile(`GiB of [\d.]+ GiB|TiB of [\d.]+ TiB`),
		"another form of guest": regexp.MustCompile(`\bVMID  |  VMID\b|  (lxc|qemu)  `),
		"a split guest":         regexp.MustCompile(`\b(CT|VM)(\n *\d+ | \d+\n *)\(`),
		"an older word":         regexp.MustCompile(`\bPROJECT\b|--why`),
	}
)

// breaches lists how a screen of 80 columns departs from the conventions in CONTRIBUTING.md.
func breaches(screen string) (found []string) {
	lines := strings.Split(screen, "\n")
	headline, _, _ := strings.Cut(lines[0], "  ")
	if isWrapped := len(headline) > 55; !isWrapped && !strings.HasSuffix(headline, ".") {
		found = append(found, "no headline: "+lines[0])
	}
	inTable, afterHealthy := false, false
	for _, line := range lines {
		if show.Columns(line) > 80 && !typedText.MatchString(line) && len(strings.Fields(line)) > 2 {
			found = append(found, "too wide: "+line)
		}
		switch {
		case line == "" || tableHead.MatchString(line):
			inTable, afterHealthy = line != "", false
		case strings.HasPrefix(line, "Not searched"): // a note, whose reasons are no rows
			inTable = false
		case isFailing.MatchString(line) && !strings.Contains(line, "stopped  offline"): // a way to migrate
			if inTable && afterHealthy {
				found = append(found, "a problem below a healthy row: "+line)
			}
		case isHealthy.MatchString(line):
			afterHealthy = true
		}
	}
	prose := typedText.ReplaceAllString(screen, "")
	for what, pattern := range unwanted {
		if match := pattern.FindString(prose); match != "" {
			found = append(found, what+": "+match)
		}
	}
	return found
}

// Each command runs alone and with those of its examples that have no flag.
func TestEveryScreenFollowsTheConventions(t *testing.T) {
	t.Parallel()
	for _, c := range new(app).root().Commands() {
		if slices.Contains(notScreens, c.Name()) {
			continue
		}
		t.Run(c.Name(), func(t *testing.T) {
			testbed.QuickOneIn(t, 4)
			t.Parallel()
			calls := []string{""}
			for _, args := range recordOf(c).examples {
				isAboutCodes := c.Name() == "checks" && args != "" // the screen of one check lists its finding codes
				if !strings.Contains(" "+args, " -") && !isAboutCodes {
					calls = show.AppendOnce(calls, args)
				}
			}
			screens := 0
			for _, args := range append(calls, "--profile "+outageName) {
				code, out, _ := onDemo(t, c.Name()+" "+args)
				if code == exitUsage || out == "" { // it needs a name
					continue
				}
				screens++
				if found := breaches(out); found != nil {
					t.Errorf("pvelens %s %s: %q in:\n%s", c.Name(), args, found, out)
				}
			}
			if screens == 0 && !c.Hidden {
				t.Error("no example prints a screen")
			}
		})
	}
}

func TestTheFirstScreenHoldsTheAnswer(t *testing.T) {
	t.Parallel()
	for command, wanted := range map[string][]string{
		"status":                {"certificate pveproxy-ssl.pem expires"},
		"containers":            {"PORTS paperless-webserver", "immich-server CT 104 (immich) healthy v2.2.3 2283"},
		"ports":                 {"immich-server CT 104 (immich) 2283 https://photos.example.com"},
		"sites":                 {"CERTIFICATE zigbee.example.com down CT 113 (mosquitto) valid until 2027-01-28 192.168.1.11:8006 up pve1 expires on"},
		"sites photos":          {"forwards to http://192.168.1.23:2283"},
		"capacity":              {"pve3 online 4 4% 4.2 of 16 GiB", "Add -o wide to see each node's"},
		"capacity pve1":         {"guests running 8 8", "fan1 640 rpm"},
		"overview":              {"CT 107 (vaultwarden) pve2 running, 1 problem 192.168.1.30"},
		"nodes":                 {"47 days 8 pve2", "Add -o wide to see rootfs."},
		"list-guests":           {"19 guests: 17 running, 2 stopped. 1 template."},
		"storage":               {"nas-backup 3 nodes nfs active 4.8 of 7.3 TiB"},
		"network":               {"pve3: 5 interfaces"},
		"settings certificates": {"EXPIRES certificate pveproxy-ssl.pem on pve1 2026-12-05"},
	} {
		_, out, _ := onDemo(t, command)
		lines := strings.Split(out, "\n")
		first := strings.Join(strings.Fields(strings.Join(lines[:min(len(lines), 24)], " ")), " ")
		for _, want := range wanted {
			if !strings.Contains(first, want) {
				t.Errorf("the first 24 lines of %s lack %q:\n%s", command, want, out)
			}
		}
	}
}

func TestWideAddsWhatTheFooterOffers(t *testing.T) {
	t.Parallel()
	for command, detail := range map[string]string{
		"sites": "/etc/nginx/nginx.conf", "capacity": "640 rpm", "overview": "may need immich-redis", "services": "142 ms",
		"containers": "2283->2283/tcp", "disks": "SMART_WEAR", "nodes": "7.5 of 585 GiB",
	} {
		_, plain, _ := onDemo(t, command)
		_, wide, _ := onDemo(t, command+" --why")
		if strings.Contains(plain, detail) || !strings.Contains(plain, "Add -o wide") || !strings.Contains(wide, detail) {
			t.Errorf("%s: want %q only with -o wide:\n%s\n%s", command, detail, plain, wide)
		}
	}
}

func TestGuestsWithANameExitsByWhatItShows(t *testing.T) {
	t.Parallel()
	lab := newShopLab(t, "", nil)
	lab.expect("guests apps", exitOK, "shop")
	lab.change(func(id string, answer fixtures.Answer) fixtures.Answer {
		if id == "lxc-docker-ps" {
			return fixtures.Answer{Exit: 124}
		}
		return answer
	})
	lab.expect("guests apps", exitIncomplete, "incomplete")
	lab.expect("guests apps --json", exitOK)
}
