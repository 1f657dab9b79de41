package transport

import (
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
)

func TestRegistryRequestsAreConfined(t *testing.T) {
	const app = "https://ghcr.io/v2/me/app"
	pool := New(Options{})
	for request, form := range map[string]string{
		"GET https://ghcr.io/token":               registryToken,
		"HEAD " + app + "/manifests/v1":           registryDigest,
		"GET " + app + "/tags/list?last=a":        registryTags,
		"POST https://ghcr.io/token":              "",
		"GET " + app + "/manifests/v1":            "",
		"DELETE " + app + "/manifests/v1":         "",
		"HEAD " + app + "/manifests/..":           "",
		"GET " + app + "/%2e%2e/x/tags/list":      "",
		"GET " + app + "2/tags/list":              "",
		"GET https://ghcr.io/v2/_catalog":         "",
		"GET http://ghcr.io/v2/me/app/tags/list":  "",
		"GET https://quay.io/v2/me/app/tags/list": "",

		"GET " + app + "/tags/list?" + strings.Repeat("a", maxRegistryURL): "",
	} {
		method, address, _ := strings.Cut(request, " ")
		proposed := httptest.NewRequest(method, address, strings.NewReader("body"))
		proposed.Header = http.Header{"Authorization": {"Basic c2VjcmV0"}, "Cookie": {"secret"}}
		sent, line := pool.Registry("ghcr.io").permit("me/app", proposed)
		if line.Form != form || (sent == nil) != (form == "") {
			t.Errorf("%.80s: logged as %+v", request, line)
		}
		if sent != nil {
			if sent.Header.Del("Accept"); sent.Body != nil || !reflect.DeepEqual(sent.Header, http.Header{"User-Agent": {"pvelens"}}) {
				t.Errorf("%.80s: sent as %+v", request, sent)
			}
		}
		if sent, _ := pool.Registry("elsewhere.test").permit("me/app", proposed); sent != nil {
			t.Errorf("%.80s: permitted for an unlisted registry", request)
		}
	}
}
