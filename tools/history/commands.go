package history

import (
	"slices"
	"strings"

	"pvelens/tools/judge"
)

// dropMaskedCommands removes the stored commands that masking has changed. Earlier releases
// masked a command after quoting it, which let a guest's text out of the quotes.
func (l *Look) dropMaskedCommands() {
	isMasked := func(text string) bool { return strings.Contains(text, "[hidden]") }
	for i := range l.Findings {
		f := &l.Findings[i].Finding
		if f.Remedy == nil {
			if isMasked(f.Fix) {
				f.Fix = ""
			}
			continue
		}
		if isMasked(f.Fix) || slices.ContainsFunc(f.Remedy.Commands, func(c judge.Command) bool { return isMasked(c.Line) }) {
			f.Remedy.Commands = nil
		}
		if isMasked(f.Remedy.Advice) && strings.Contains(f.Remedy.Advice, "`") { // it names a command
			f.Remedy.Advice = ""
		}
		f.Fix = f.Remedy.String()
	}
}
