package appfiles

import "testing"

func TestOnlyThePackageOfTheRunningProgramCounts(t *testing.T) {
	for out, want := range map[string]string{
		"caddy: /usr/bin/caddy\ncaddy: /etc/caddy\nruns /usr/bin/caddy\nruns /usr/bin/caddy\n": "caddy",
		"caddy:amd64: /bin/caddy\nruns /usr/bin/caddy (deleted)\n":                             "caddy",
		"caddy: /usr/bin/caddy\nruns /usr/local/bin/caddy\n":                                   "",
		"caddy: /usr/bin/caddy\nruns /usr/bin/caddy\nruns /opt/caddy\n":                        "",
		"caddy: /usr/bin/caddy\n":                                    "",
		"diversion by x from: /usr/bin/caddy\nruns /usr/bin/caddy\n": "",
	} {
		if got := Owner([]byte(out), "caddy"); got != want {
			t.Errorf("%q: got %q, want %q", out, got, want)
		}
	}
}
