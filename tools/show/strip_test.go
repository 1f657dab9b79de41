package show

import (
	"strings"
	"testing"
)

func TestDisguisedSecretsAreMasked(t *testing.T) {
	scrubbed := func(s string) string {
		report := struct {
			Text string
			Keys map[string]int
		}{s, map[string]int{s: 1}}
		Scrub(&report)
		for key := range report.Keys {
			report.Text += key
		}
		return report.Text
	}
	filters := map[string]func(string) string{
		"Clean": Clean, "CleanNote": CleanNote, "CleanError": CleanError, "Quote": Quote, "Mask": Mask, "Scrub": scrubbed,
	}
	for _, secret := range []string{"password=Fakepass7", "https://bob:Fakepass7@nas/", "Bearer Fakepass7"} {
		for _, disguise := range []string{"\x1b[1;31m", "\x1b]0;title\x07", "\u200b", "\u00ad", "\ufe0f", "\r", "\xff"} {
			for i := range len(secret) {
				text := secret[:i] + disguise + secret[i:]
				for name, filter := range filters {
					if got := filter(text); strings.Contains(got, "Fak") || strings.Contains(got, "ss7") {
						t.Fatalf("%s(%q) = %q", name, text, got)
					}
				}
			}
		}
	}
}

func TestSecretsAreMaskedBeforeTheCut(t *testing.T) {
	for padding := MaxText - 40; padding < MaxText; padding++ {
		if got := Clean(strings.Repeat("x", padding) + " https:/\u200b/bob:Fakepass7@nas/"); strings.Contains(got, "Fa") {
			t.Fatalf("got %q", got[padding:])
		}
	}
}

func TestMaskKeepsTheSeparatorsOfOutput(t *testing.T) {
	for text, want := range map[string]string{
		"a\tb\x00pass\u200bword=Fakepass7\nc\n": "a\tb\x00password=[hidden]\nc\n",
		"a\tb\x00\x1b[1mkey\r\n":                "a\tb\x00\x1b[1mkey\r\n",
	} {
		if got := Mask(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestURLPasswordsWithASlash(t *testing.T) {
	for text, want := range map[string]string{
		"https://bob:Fake/pass7@nas/x":                "https://[hidden]@nas/x",
		"redis://:/Fake/pass7@nas":                    "redis://[hidden]@nas",
		"smb://bob@example.org:Fa@ke/pass7@nas":       "smb://[hidden]@nas",
		"https://bob:Fakepass7@nas:8006/x":            "https://[hidden]@nas:8006/x",
		"https://pve1:8006/access/users/root@pam":     "",
		"https://[fd00::1]:8006/access/users/bob@pam": "",
		"docker://registry:5000/web@sha256:ab":        "",
		"https://example.org/a:b/@bob":                "",
		"ssh://root@pve1:22/":                         "",
	} {
		if want == "" {
			want = text
		}
		if got := Mask(text); got != want {
			t.Errorf("%s: got %s", text, got)
		}
	}
}
