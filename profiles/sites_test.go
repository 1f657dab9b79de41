package profiles

import "testing"

func TestAListedSiteIsTwoPlainURLs(t *testing.T) {
	for entry, want := range map[string]bool{
		"https://wiki.example.com -> http://103:8080":      true,
		"http://home.lan:81/wiki -> https://10.0.0.5":      true,
		"https://wiki.example.com":                         false,
		"https://*.example.com -> http://103":              false,
		"https://wiki.example.com -> 103:8080":             false,
		"https://wiki.example.com -> http://me:secret@103": false,
		"https://wiki.example.com -> http://103/admin":     false,
	} {
		if siteShape.MatchString(entry) != want {
			t.Errorf("%s: want %t", entry, want)
		}
	}
}
