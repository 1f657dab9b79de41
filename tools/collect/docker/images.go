package docker

import (
	"regexp"
	"slices"

	"pvelens/tools/session"
)

// InspectImages returns a line for each image that still exists in a place from [ReadContainers].
// It can return some lines together with an error.
func InspectImages(s *session.Session, p *DockerPlace, ids []string) (lines []byte, err error) {
	for batch := range slices.Chunk(ids, maxIDs) {
		out, err := runProgram(s, p, p.Place.Runtime, "image-inspect", batch...)
		if err != nil {
			return lines, err
		}
		lines = append(lines, out.Stdout...)
		if out.Exit != 0 && !missingImage.Match(out.Stderr) {
			return lines, session.FailureOf(out)
		}
	}
	return lines, nil
}

var missingImage = regexp.MustCompile(`(?i)no such image|image not known`)
