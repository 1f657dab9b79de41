package parse

import (
	"errors"
	"strings"
)

// SustainedPressure parses node-proc for the averages of five minutes instead of ten seconds.
//
//	==> /proc/pressure/cpu <==
//	some avg10=38.47 avg60=35.79 avg300=70.58 total=3388402435
func SustainedPressure(out []byte) (Pressure, []Note, error) {
	files, err := Files(out, nodeProcPaths)
	if err != nil {
		return Pressure{}, nil, errors.New("pressure: expected the files of /proc")
	}
	var p Pressure
	for _, resource := range []string{"cpu", "io", "memory"} {
		for line := range strings.Lines(string(files["/proc/pressure/"+resource])) {
			if _, rest, found := strings.Cut(line, " avg300="); found {
				setField(&p, "pressure"+resource+firstWord(line), firstWord(rest))
			}
		}
	}
	return p, nil, nil
}
