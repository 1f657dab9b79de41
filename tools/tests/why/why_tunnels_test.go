package why

import (
	"strings"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/tests/harness"
)

func TestATunnelWithUnknownSitesCountsOnlyWhereItMayBeOnThePath(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		subject, response string
		mayBeOnPath       bool
	}{
		"a public name":          {"https://notes.example.org", "200", true},
		"a local name":           {"https://notes.home.arpa", "200", false},
		"a failure on the LAN":   {"https://notes.example.org", "500", false},
		"a service next to it":   {"101/homepage", "200", false},
		"the tunnel itself":      {"101/cloudflared", "200", true},
		"the machine as a whole": {"101", "200", true},
	} {
		t.Run(name, func(t *testing.T) {
			r := diagnose(t, scenarios.Variant(t, "tunnel-token-without-logs", map[string]string{
				"probes": "* notes.example.org " + c.response + "\n* * 200\n",
				harness.EvidenceDir + "guest-101-services.txt": "address 10.20.0.101\ncloudflared.service cloudflared 3h 127.0.0.1:20241\n" +
					"homepage.service node boot *:3000\nnginx.service nginx boot *:443\n",
				harness.EvidenceDir + "guest-101-files/etc/nginx/nginx.conf": "http {\n server {\n  listen 443 ssl;\n  server_name notes.example.org notes.home.arpa;\n" +
					"  location / { proxy_pass http://10.20.0.101:3000; }\n }\n}\n",
			}), c.subject)
			if shown := firstScreen(r); strings.Contains(shown, "Cloudflare tunnel") != c.mayBeOnPath {
				t.Error(shown)
			}
			if unchecked := r.Conclusion.Unchecked; strings.Contains(unchecked, "the sites of cloudflared") != c.mayBeOnPath {
				t.Errorf("unchecked: %s", unchecked)
			}
		})
	}
}
