package profiles

import (
	"net/netip"
	"strings"
	"testing"
)

func parseProbeKeys(keys string) (*Config, error) {
	return parse("p.toml", []byte("[profiles.lab]\nnodes = [\"pve1\"]\n"+keys))
}

func TestMistakesInProbeKeys(t *testing.T) {
	for keys, want := range map[string]string{
		`probe = true`:                                 "p.toml:3:1: profiles.lab.probe: needs permitted_networks",
		`probe = "yes"`:                                "expected true or false",
		`probe_domains = ["*.example.com"]`:            "is not a domain",
		`probe_domains = ["."]`:                        "is not a domain",
		`probe_domains = ["lan", "LAN."]`:              "listed twice",
		`probe_exclude = ["https://wiki.example.com"]`: "is not a host name",
		`probe_exclude = ["10.0.0.0/24"]`:              "is not a host name",
		`probe_exclude = ["10.0.0.256"]`:               "is not a host name",
		`probe_exclude = [103]`:                        `"103"`,
	} {
		if _, err := parseProbeKeys(keys); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", keys, err, want)
		}
	}
}

func TestProbeExclusions(t *testing.T) {
	for want, entries := range map[bool]string{
		true:  "Wiki.Example.com. wiki.example.com:443 *.example.com FD00:0::5 [fd00::5]:443 guest/103 103 docs",
		false: "example.com wiki.example.com:80 *.ample.com fd00::50 [fd00::5]:80 guest/1030 443",
	} {
		for entry := range strings.FieldsSeq(entries) {
			cfg, err := parseProbeKeys(`probe_exclude = ["` + entry + `"]`)
			if err != nil {
				t.Fatal(err)
			}
			got := cfg.Profiles["lab"].ExcludesProbe(netip.MustParseAddrPort("[fd00::5]:443"), "wiki.example.com", []string{"guest/103", "103", "Docs"})
			if got != want {
				t.Errorf("%s: excluded = %v", entry, got)
			}
		}
	}
}
