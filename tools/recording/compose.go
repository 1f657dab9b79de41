package recording

import (
	"regexp"
	"strings"
)

// The output of these commands has only paths and values of checked shapes. Masking would take what
// follows a service named "password" for its value.
var composeCommand = regexp.MustCompile(`^(?:lxc|qemu|host)-(?:busybox-)?compose-files$`)

var composeRecord = regexp.MustCompile("[^\x00\n]+")

// compose renames the path and the token of a record apart, as the output of other commands has them.
func (a *anonymiser) compose(stdout string) string {
	return composeRecord.ReplaceAllStringFunc(stdout, func(record string) string {
		if file, token, isToken := strings.Cut(record, ":"); isToken && strings.HasPrefix(strings.TrimPrefix(file, "."), "/") {
			return a.text(file) + ":" + a.text(token)
		}
		if token, isNumbered := strings.CutPrefix(record, "1:"); isNumbered { // after a path that ends with NUL
			return "1:" + a.text(token)
		}
		return a.text(record)
	})
}
