package registry

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/imagetags"
	"pvelens/transport"
)

var updateOfApp = imagetags.Verdict{SameMajor: "1.1.0"}

func TestEveryRequestIsAudited(t *testing.T) {
	s := serve(t, hub)
	s.expect(app, updateOfApp)
	var logged []string
	for _, l := range s.audit.Lines() {
		if l.Event == "done" && l.Tool == "pending_updates" {
			logged = append(logged, fmt.Sprintln(l.Node, l.Form, l.Values, *l.Exit))
		}
	}
	const want = `registry-1.docker.io registry-digest map[image:library/app tag:1.0.0] 401
auth.docker.io registry-token map[image:library/app] 200
registry-1.docker.io registry-digest map[image:library/app tag:1.0.0] 200
registry-1.docker.io registry-tags map[image:library/app] 200
registry-1.docker.io registry-digest map[image:library/app tag:latest] 200
registry-1.docker.io registry-digest map[image:library/app tag:1.2.0] 200
registry-1.docker.io registry-digest map[image:library/app tag:1.1.0] 200
`
	if got, received := strings.Join(logged, ""), s.received(); got != want || len(received) != len(logged) {
		t.Errorf("logged:\n%sreceived: %q", got, received)
	}
}

func TestNothingIsSentWithoutAnAuditLog(t *testing.T) {
	s := serve(t, hub)
	s.audit = transport.FileAudit(t.TempDir())
	if s.expect(app, imagetags.Verdict{Reason: imagetags.NoState}); s.dials.Load() > 0 {
		t.Error("a connection was made")
	}
}

func TestImagesAboutWhichNothingIsSent(t *testing.T) {
	s, digest := serve(t, hub), digestOf("1.0.0")
	for reason, images := range map[imagetags.Reason][]Image{
		imagetags.Local: {{Reference: "built"}, {Reference: "renamed:1", Digests: app.Digests}, pulled("localhost/app", digest)},
		imagetags.Unlisted: {
			pulled("elsewhere.test/app", digest), pulled("ghcr.io.elsewhere.test/app", digest), {Reference: "ghcr.io:8443/app:1@" + digest},
			pulled("auth.docker.io/app", digest), pulled("127.0.0.1/app", digest),
		},
		imagetags.NoTag: {
			{}, {Reference: digest}, {Reference: "0123456789ab"}, {Reference: "app@" + digest}, pulled("a/../b", digest),
			pulled("ghcr.io@elsewhere.test/app", digest), pulled("app?x=1", digest), pulled(strings.Repeat("a/", 1<<20)+"b", digest),
		},
	} {
		for i, got := range s.check(images...) {
			if got.Reason != reason || s.dials.Load() > 0 {
				t.Errorf("%.80s: got %+v after %d connections, want %s", images[i].Reference, got, s.dials.Load(), reason)
			}
		}
	}
}

func TestAGatewayIsAskedAtItsRegistry(t *testing.T) {
	s := serve(t, func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Authorization", "Bearer anonymous-token")
		hub(w, r)
	})
	s.expect(pulled("lscr.io/linuxserver/app", digestOf("1.0.0")), imagetags.Verdict{Moved: true, Floating: true})
	if got := s.received(); !slices.Equal(got, []string{"HEAD ghcr.io/v2/linuxserver/app/manifests/latest"}) {
		t.Errorf("received %q", got)
	}
}

func TestNoReplyLeadsElsewhere(t *testing.T) {
	for _, target := range []string{
		"https://elsewhere.test/token", "https://elsewhere.test/v2/library/app/tags/list", "https://auth.docker.io/elsewhere",
		"https://ghcr.io/token", "http://auth.docker.io/token", "https://auth.docker.io:8443/token", "https://me:secret@auth.docker.io/token",
		"https://registry-1.docker.io/v2/elsewhere/tags/list", "https://registry-1.docker.io/v2/library/app/manifests/latest",
		"https://registry-1.docker.io/v2/library/app/blobs/" + digestOf(""),
	} {
		for name, c := range map[string]struct {
			handler  http.HandlerFunc
			requests int
		}{
			"challenge":      {reply(http.StatusUnauthorized, "Www-Authenticate", `Bearer realm="`+target+`"`), 1},
			"redirect":       {reply(http.StatusTemporaryRedirect, "Location", target), 1},
			"token redirect": {hubExcept("token", reply(http.StatusFound, "Location", target)), 2},
			"link":           {hubExcept("list", page(target, `{"tags":["1.0.0"]}`)), 4},
		} {
			s := serve(t, c.handler)
			if got, received := s.check(app)[0], s.received(); got.Reason != imagetags.BadReply || len(received) != c.requests {
				t.Errorf("%s to %s: got %+v after %q", name, target, got, received)
			}
		}
	}
}

func TestAChallengeCannotChangeTheTokenRequest(t *testing.T) {
	s := serve(t, hubExcept("1.0.0", reply(http.StatusUnauthorized, "Www-Authenticate",
		`Bearer realm="https://auth.docker.io/token?account=me",service="other",scope="*",Basic realm="x"`)))
	s.expect(app, imagetags.Verdict{Reason: imagetags.NotPublic})
	if got := s.received(); !slices.Contains(got, "GET auth.docker.io/token?scope=repository%3Alibrary%2Fapp%3Apull&service=registry.docker.io") {
		t.Errorf("received %q", got)
	}
}

func TestAFailureIsNeitherCurrentNorAnUpdate(t *testing.T) {
	endless := func(w http.ResponseWriter, _ *http.Request) {
		for _, err := fmt.Fprint(w, `{"tags":[`); err == nil; {
			_, err = fmt.Fprint(w, strings.Repeat(`"1.0.0",`, 1000))
		}
	}
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		want    imagetags.Reason
	}{
		"server error":       {reply(http.StatusBadGateway), imagetags.BadReply},
		"no digest":          {reply(http.StatusOK, "Content-Type", indexType, "Content-Length", "1"), imagetags.BadReply},
		"password":           {reply(http.StatusUnauthorized, "Www-Authenticate", `Basic realm="x"`), imagetags.NotPublic},
		"token denied":       {hubExcept("token", reply(http.StatusForbidden)), imagetags.NotPublic},
		"endless token":      {hubExcept("token", endless), imagetags.BadReply},
		"endless page":       {hubExcept("list", endless), imagetags.BadReply},
		"endless list":       {hubExcept("list", page("?last=a", `{"tags":["1.0.0","1.2.0"]}`)), imagetags.ListCut},
		"list is no JSON":    {hubExcept("list", page("", "<html>")), imagetags.BadReply},
		"list lacks the tag": {hubExcept("list", page("", "{}")), imagetags.ListCut},
		"latest fails":       {hubExcept("latest", reply(http.StatusInternalServerError)), imagetags.BadReply},
	} {
		t.Run(name, func(t *testing.T) { serve(t, c.handler).expect(app, imagetags.Verdict{Reason: c.want}) })
	}
}

func TestACutListIsContinuedAfterTheRunningTag(t *testing.T) {
	s := serve(t, hubExcept("list", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("last") == "1.0.0" {
			page("", `{"tags":["1.1.0","1.2.0"]}`)(w, r)
		} else {
			page("?last=pr-1", `{"tags":["pr-1"]}`)(w, r)
		}
	}))
	s.expect(app, imagetags.Verdict{SameMajor: "1.1.0", Reason: imagetags.ListCut})
}

func TestCertificatesAreVerified(t *testing.T) {
	s := serve(t, hub)
	s.expect(pulled("quay.io/app:1.0.0", digestOf("1.0.0")), imagetags.Verdict{Reason: imagetags.Untrusted})
	if got := s.received(); len(got) > 0 {
		t.Errorf("received %q", got)
	}
}

func TestASilentRegistryGetsOneRequest(t *testing.T) {
	testbed.Slow(t)
	s := serve(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	got := slices.Compact(s.check(manyApps(60)...))
	if received := s.received(); len(got) != 1 || got[0].Reason != imagetags.Unreachable || len(received) != 1 {
		t.Errorf("got %+v after %q", got, received)
	}
}

func TestScriptsAndRecordingsNeedNoNetwork(t *testing.T) {
	replay := func(context.Context, *transport.Host, allowlist.Command) (transport.Result, error) {
		return transport.Result{}, nil
	}
	client := Client{Connect: transport.New(transport.Options{Answer: replay}).Registry, Now: func() time.Time { return time.Time{} }}
	for script, want := range map[string]imagetags.Verdict{
		"":                  {Reason: imagetags.NotRecorded},
		"other 1.0.0":       {Reason: imagetags.NotPublic},
		"app !rate_limited": {Reason: imagetags.RateLimited},
		"app 1.0.0":         {Moved: true},
		"other 1\napp 1.0.0=" + digestOf("1.0.0") + " 1.1.0 2.0.0=latest": {SameMajor: "1.1.0", NewMajor: "2.0.0"},
	} {
		client.Script = script
		if got := client.Check(t.Context(), []Image{app})[0]; got != want {
			t.Errorf("%q: got %+v, want %+v", script, got, want)
		}
	}
}
