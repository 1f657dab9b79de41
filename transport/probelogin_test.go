package transport

import "testing"

func TestAFailedLoginIsRecognisedByEitherHeader(t *testing.T) {
	for head, want := range map[string]bool{
		"401 X\r\nServer: Transmission":                                            true,
		"401 X\r\nServer: Caddy\r\nServer: Transmission":                           true,
		"401 X\r\nServer: nginx\r\nWWW-Authenticate: Basic realm=\"Transmission\"": true,
		"401 X\r\nServer: nginx\r\nWWW-Authenticate: Basic realm=\"Restricted\"":   false,
		"301 X\r\nServer: Transmission":                                            false,
		"403 X\r\nServer: Transmission":                                            false,
	} {
		rig := newProbeRig(t, respondWith("HTTP/1.1 "+head+"\r\n\r\n"))
		if got, err := rig.send(t.Context(), siteRequest(probedSite, "")); err != nil || got.FailedLogin != want {
			t.Errorf("%q: got %+v, %v", head, got, err)
		}
	}
}
