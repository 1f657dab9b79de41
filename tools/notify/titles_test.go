package notify

import (
	"strings"
	"testing"

	"pvelens/tools/history"
)

func TestATitleWithNamesHasNoCode(t *testing.T) {
	for _, c := range []struct{ name, predicate, want string }{
		{"wiki", "keeps restarting", "jellyfin: container wiki keeps restarting"},
		{"call this number", "keeps restarting", "jellyfin: container … keeps restarting"},
		{"wiki", "restarts" + strings.Repeat(" again", 20), "jellyfin: container wiki restarts" + strings.Repeat(" again", 7) + "…"},
	} {
		p := piece(`new critical DOCKER_RESTARTING guest/101 container "` + c.name + `" ` + c.predicate)
		p.Key = c.name
		if got := Compose([]history.Piece{p}, Names).Title; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
		if got := Compose([]history.Piece{p}, Codes).Title; got != "Critical: DOCKER_RESTARTING" {
			t.Errorf("without names, got %q", got)
		}
	}
}
