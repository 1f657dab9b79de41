package profiles

import (
	"fmt"
	"regexp"
)

var imagePatternShape = regexp.MustCompile(`^([\w.*-]+(:\d+)?/)?[\w.*-]+(/[\w.*-]+)*$`)

// checkImagePattern refuses an entry that can match no image, since its owner relies on it.
func checkImagePattern(entry string) error {
	const longestName = 255
	if len(entry) > longestName || !imagePatternShape.MatchString(entry) {
		return fmt.Errorf("%s is not the name of an image without a tag", quoteName(entry))
	}
	return nil
}
