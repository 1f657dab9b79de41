package notify

import (
	"regexp"

	"pvelens/tools/judge"
)

// anonymousKeys match the beginning of keys that tell faults apart without a name.
var anonymousKeys = map[string]struct {
	shape *regexp.Regexp
	text  string
}{
	"CEPH_UNHEALTHY": {regexp.MustCompile(`^([A-Z_]{1,60}(?: osd\.\d+)?)(?: .*)?$`), "$1"},
	"COROSYNC_LINK":  {regexp.MustCompile(`^(\d+)/(\d+) down$`), "link $2 to node $1 down"},
}

// anonymousKey returns what a message without names may say of a finding's key, or "".
func anonymousKey(f judge.Finding) string {
	key, known := anonymousKeys[f.Code]
	if !known || !key.shape.MatchString(f.Key) {
		return ""
	}
	return key.shape.ReplaceAllString(f.Key, key.text)
}
