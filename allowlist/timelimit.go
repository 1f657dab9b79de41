package allowlist

import "time"

// A TimeFactor lengthens the time limits of all commands on a slow host. Values below 1 count
// as 1, and values above MaxTimeFactor as that. It is no part of a command's words or hash.
type TimeFactor float64

// MaxTimeFactor bounds how long a hanging command can occupy a host.
const MaxTimeFactor TimeFactor = 10

// Of multiplies a time limit, and rounds it to whole seconds.
func (x TimeFactor) Of(limit time.Duration) time.Duration {
	if x > 1 {
		return time.Duration(float64(limit) * float64(min(x, MaxTimeFactor))).Round(time.Second)
	}
	return limit
}
