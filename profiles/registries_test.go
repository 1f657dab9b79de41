package profiles

import "testing"

func TestExcludedImagesMustBeAbleToMatch(t *testing.T) {
	for entry, valid := range map[string]bool{
		"myapp": true, "ghcr.io/anna/*": true, "nas:5000/app": true, "*": true,
		"": false, "postgres:16": false, "ghcr.io/anna/": false, "https://ghcr.io/a": false, "a, b": false,
	} {
		_, err := parse("profiles.toml", []byte("[profiles.a]\nnodes = ['pve1']\nregistries_exclude = ['"+entry+"']\n"))
		if err == nil != valid {
			t.Errorf("%q: %v", entry, err)
		}
	}
}
