package allowlist

import (
	"slices"
	"strings"
)

// JournalLimit is the largest number of messages that a journal command prints.
const JournalLimit = 1000

// Signatures returns the journal messages that may leave a node.
func Signatures() []Signature { return slices.Concat(signatures, serviceSignatures, deviceSignatures) }

// Combined reports whether journal-events reads the message too, and not only s.Command.
func (s Signature) Combined() bool { return slices.Contains(signatures, s) }

// TaskFailures returns the task log phrases that may leave a node, most specific first.
func TaskFailures() []TaskFailure { return slices.Clone(taskFailures) }

// Arguments built from signatures.go and hostpatterns.go.
var (
	taskFailurePattern = joinTaskFailures()
	hostConfigPattern  = strings.Join(hostConfigLines, "|")
)

// skipProgress passes over the progress lines that make up most of a large task log.
const skipProgress = `^.{0,60}?(transferred|progress) [0-9].*(*SKIP)(*FAIL)`

func joinTaskFailures() string {
	patterns := []string{skipProgress}
	for _, f := range taskFailures {
		patterns = append(patterns, f.Pattern)
	}
	return strings.Join(patterns, "|")
}
