package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/why"
)

// LogReplies replace the answers of commands, by their IDs.
type LogReplies map[string]func(a fixtures.Answer) fixtures.Answer

// ReplyWith returns an entry of [LogReplies] that always gives the same reply.
func ReplyWith(a fixtures.Answer) func(fixtures.Answer) fixtures.Answer {
	return func(fixtures.Answer) fixtures.Answer { return a }
}

// WithLogs replays a scenario with log access, and with some replies replaced.
func WithLogs(t *testing.T, sc fixtures.Scenario, replies LogReplies) *session.Env {
	sc.Logs = true
	return collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if replace := replies[c.ID()]; replace != nil {
			return replace(a)
		}
		return a
	}})
}

// LogsOf calls get_logs for a subject. more holds further arguments as JSON members, or is empty.
func LogsOf(t *testing.T, env *session.Env, subject, more string) *why.LogReport {
	t.Helper()
	return MustCall[*why.LogReport](t, env, "get_logs", fmt.Sprintf(`{"subject":%q%s}`, subject, show.If(more != "", ","+more)))
}

// EncodedLogs returns a result of get_logs as JSON.
func EncodedLogs(t *testing.T, r *why.LogReport) string {
	t.Helper()
	text, err := toolkit.Encode(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// JournalOf prints messages of zigbee2mqtt that are a second apart and end at the demo's time.
func JournalOf(messages ...string) (a fixtures.Answer) {
	now := fixtures.Homelab().Clock
	for i, message := range slices.Backward(messages) {
		text, _ := json.Marshal(message)
		at := now.Add(time.Duration(i-len(messages)) * time.Second)
		a.Stdout = fmt.Appendf(a.Stdout, `{"__REALTIME_TIMESTAMP":"%d","MESSAGE":%s,"PRIORITY":"6","_SYSTEMD_UNIT":"zigbee2mqtt.service"}`+"\n", at.UnixMicro(), text)
	}
	return a
}

// DistinctMessages differ in words, so that no two share a group.
func DistinctMessages(n int) (messages []string) {
	words := strings.Fields("red green blue cyan amber black white grey pink teal")
	for i := range n {
		messages = append(messages, fmt.Sprintf("%s queue has %s and %s jobs with %s labels", words[i%10], words[i/10%10], words[i/100%10], words[i/1000%10]))
	}
	return messages
}

// LogTexts returns the text of each message.
func LogTexts(r *why.LogReport) []string {
	return show.Each(r.Items, func(m why.LogMessage) string { return m.Text })
}

// SimulatingLogs returns a scenario whose machines answer the log commands, and may be sent them.
func SimulatingLogs(sc fixtures.Scenario) fixtures.Scenario {
	sc.Logs, sc.Machines = true, slices.Clone(sc.Machines)
	for i, m := range sc.Machines {
		if m.Source != nil {
			sc.Machines[i].Source = fixtures.WithServices(m.Source, nil)
		}
	}
	return sc
}

// FloodedJournals are too long to be read whole.
func FloodedJournals() LogReplies {
	flood := JournalOf(DistinctMessages(5000)...)
	inVM := recording.GuestExec(flood)
	return LogReplies{"host-journal": ReplyWith(flood), "lxc-journal": ReplyWith(flood), "qemu-journal-tail": ReplyWith(inVM)}
}
