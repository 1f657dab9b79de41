package userinput

import "strings"

// LineFeeds converts a text whose lines all end in a bare CR, and returns any other unchanged.
func LineFeeds(text string) string {
	if strings.Contains(text, "\n") {
		return text
	}
	return strings.ReplaceAll(text, "\r", "\n")
}
