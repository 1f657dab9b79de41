package judge

import "pvelens/tools/show"

// passingPressure is the five-minute pressure, in percent, that a passing spike can leave behind.
// A scan that saturates a small node for a minute leaves 18%, two in a row 33%, and one every
// five minutes 29%.
const passingPressure = 40

// sustainedPressure measures the share of the last five minutes in which tasks waited for a
// resource. It returns nil for a share that a passing spike could explain, unless a second
// sustained figure confirms it or the user set the threshold.
func (j Judge) sustainedPressure(code, subject, resource string, percent *float64, confirmed bool) *Finding {
	if percent == nil || *percent <= passingPressure && !confirmed && j.Limits[code] == (Limit{}) {
		return nil
	}
	summary := "tasks waited for " + resource + " during " + show.Percent(new(*percent/100)) + " of the last 5 minutes"
	return j.Measure(code, subject, summary, "some", *percent)
}
