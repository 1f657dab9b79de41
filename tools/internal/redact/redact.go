// Package redact removes terminal escapes and secrets from log text. It is best effort.
package redact

import "pvelens/tools/show"

// Lines redacts consecutive messages of one log source and returns as many.
func Lines(lines []string) []string {
	out := make([]string, len(lines))
	for i, line := range lines {
		out[i] = show.Mask(strip(line))
	}
	return out
}

// Text redacts one message, which may have several lines.
func Text(message string) string { return Lines([]string{message})[0] }
