package uptime

import (
	"fmt"
	"time"

	"pvelens/tools/show"
)

// The codes of the findings about one site. Their key is its URL.
const (
	DownCode        = "SITE_DOWN"
	UnwatchedCode   = "SITE_UNWATCHED"
	CertificateCode = "SITE_CERTIFICATE"
)

// RetirableEvidence names the evidence of an outage that the owner may have intended.
const RetirableEvidence = "may_be_intended"

// IsSiteAlert reports whether a finding with this code and key is about one site.
func IsSiteAlert(code, key string) bool {
	return key != "" && (code == DownCode || code == UnwatchedCode || code == CertificateCode)
}

// IsOutage is [IsSiteAlert] without certificates.
func IsOutage(code, key string) bool { return IsSiteAlert(code, key) && code != CertificateCode }

// Recovery is the sentence that ends the alerts of a code about some sites.
func Recovery(urls []string, code string, lasted time.Duration) string {
	isOne := len(urls) == 1
	text := show.Few(show.Each(urls, LabelOf))
	if code == UnwatchedCode {
		return text + show.Either(isOne, " is checked again, and answers.", " are checked again, and answer.")
	}
	text += show.Either(isOne, " is back", " are back")
	switch minutes := int(lasted.Round(time.Minute).Minutes()); {
	case minutes >= 48*60:
		text += " after " + show.Long(int64(lasted.Seconds()))
	case minutes >= 60:
		text += fmt.Sprintf(" after %d h %d min", minutes/60, minutes%60)
	case minutes > 0:
		text += fmt.Sprintf(" after %d min", minutes)
	}
	return text + "."
}

// Flapping is the sentence for an alert that comes soon after two others.
const Flapping = "This keeps happening, so the alert now stays open until the site is steady."
