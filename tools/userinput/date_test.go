package userinput_test

import (
	"testing"

	"pvelens/tools/userinput"
)

func TestShortDottedDates(t *testing.T) {
	past, future := onWallClock(userinput.Past), onWallClock(userinput.Future)
	accepts(t, past, "2026-11-28 00:00", "28.11.26", "28.11.", "28. 11. 2026", "28. 11. 26", "28. 11.", "Sat 28.11.", "28. Nov", "28. November 2026")
	accepts(t, past, "2026-11-28 03:00", "28.11.26 03:00", "28.11. 03:00", "28.11., 3:00")
	accepts(t, past, "2025-12-24 00:00", "24.12.")
	accepts(t, future, "2027-02-01 00:00", "1.2.", "01.02.27")
	refuses(t, past, "not a time", "30.02.", "11.28.", "11.28.26", "1.5", "28.11", "28.11.2")
}
