package apps

import (
	"path"
	"strings"
	"testing"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
)

func TestTheMainContainerOfAStack(t *testing.T) {
	for _, c := range []struct{ stack, images, want string }{
		{"traefik", "tecnativa/docker-socket-proxy traefik", "traefik"},
		{"traefik", "example/error-pages traefik", "traefik"},
		{"proxy", "crowdsecurity/crowdsec traefik/whoami caddy", "caddy"},
		{"crowdsec", "crowdsecurity/crowdsec metabase/metabase", "crowdsec"},
		{"wiki", "nginx containrrr/watchtower requarks/wikijs postgres", "wikijs"},
	} {
		var members []services.Service
		for image := range strings.FieldsSeq(c.images) {
			members = append(members, services.Service{Name: path.Base(image), Container: &model.Container{Image: image}})
		}
		if got := (Machine{}).MainFirst(c.stack, members)[0].Name; got != c.want {
			t.Errorf("%s with %s: got %s, want %s", c.stack, c.images, got, c.want)
		}
	}
}
