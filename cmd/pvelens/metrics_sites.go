package main

import (
	"time"

	"pvelens/tools/judge"
)

// sampleSites adds the gauges of the sites that were probed.
func sampleSites(profile sampler, r *judge.Report) {
	for _, site := range r.Sites {
		s := profile.with("url", site.URL)
		sample(s.with("state", string(site.State)).with("subject", site.Subject).with("certificate", string(site.Certificate)),
			"pvelens_site_info", new(1), "State of a site and of its certificate.")
		sampleBool(s, "pvelens_site_up", site.State.IsUp(), "1 if the site is up or reachable, 0 if it used to be and is down.")
		sample(s, "pvelens_site_response_seconds", site.ResponseS, "Time until the site's response began.")
		if site.Status != 0 {
			sample(s, "pvelens_site_http_status", &site.Status, "Status of the site's response.")
		}
		if at, err := time.Parse(time.RFC3339, site.CertificateExpiresAt); err == nil {
			sample(s, "pvelens_site_certificate_expiry_timestamp_seconds", new(at.Unix()), "When the served certificate expires.")
		}
	}
}
