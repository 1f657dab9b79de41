package logtext

import "testing"

func TestSkippedStartsAreRecognised(t *testing.T) {
	for text, isSkipped := range map[string]bool{
		"Condition check resulted in Broker being skipped.":                                               true,
		"Broker was skipped because of a failed condition check (ConditionPathExists=/srv).":              true,
		"mqtt.service - Broker was skipped because of an unmet condition check (ConditionPathExists=/x).": true,
		"Broker was skipped because all trigger condition checks failed.":                                 true,
		"mqtt.service: Skipped due to 'exec-condition'.":                                                  true,
		"Assertion failed for mqtt.service - Broker.":                                                     true,
		"mqtt.service: Failed to locate executable /usr/bin/skipped: No such file or directory":           false,
	} {
		if skippedStart.MatchString(text) != isSkipped {
			t.Errorf("%q: want %v", text, isSkipped)
		}
	}
}
