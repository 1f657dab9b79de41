package parse

import (
	"cmp"
	"regexp"

	"pvelens/allowlist"
)

var metricSocketError = regexp.MustCompile(`^(?:connection for plugin '([\w.-]+)' failed|\w+ status update error): ` +
	`couldn't create \w+ socket \[([\w.:-]+)\](:\d+) - ([A-Za-z :]+)$`)

// MetricConnectionErrors finds pvestatd's failed connections to metric servers in the output of
// storage-reasons, oldest first. From ExtMetric.pm and Status/Graphite.pm of pve-manager 9:
//
//	connection for plugin 'graphite' failed: couldn't create carbon socket [10.0.0.4]:2003 - Connection refused
func MetricConnectionErrors(out []byte) ([]JournalEvent, []Note, error) {
	var events []JournalEvent
	messages, notes, err := pvestatdMessages(out)
	for _, message := range messages {
		if m := metricSocketError.FindStringSubmatch(message.Text); m != nil {
			events = append(events, JournalEvent{Kind: allowlist.EventMetricServer, Time: message.Time, Name: cmp.Or(m[1], m[2]+m[3]), Info: m[4]})
		}
	}
	sortRows(events, func(a, b JournalEvent) int { return cmp.Compare(a.Time, b.Time) })
	return events, notes, err
}
