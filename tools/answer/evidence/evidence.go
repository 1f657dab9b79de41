// Package evidence dates the trouble of a diagnosis, selects the log lines and changes that bear on
// it, and matches what the lines name with known facts. It reads nothing itself, so log text can
// only select among the facts that it is given.
package evidence

import (
	"pvelens/tools/answer/logquote"
	"pvelens/tools/diagnosis"
)

// Evidence is what the first screen of a diagnosis can draw on. Each list has the best first.
type Evidence struct {
	diagnosis.Clues
	// Untroubled is set if nothing fails or still logs errors. Changes then holds at most one, which no
	// probe has tested, and the other clues are empty.
	Untroubled bool
	// Behind then holds the errors that its proxy or a server that it needs logs about a subject that answers.
	// Those of a server are in Aside instead, unless the subject shows a symptom that matches them.
	Behind, Aside []diagnosis.Line
	Own           OwnChanges
	// Alterations is also set without trouble. Unsearched names the machines on the path whose changes are not known.
	Alterations []Alteration
	Unsearched  []string

	// Renewal says that the file of an expired certificate is newer than its server, or is "".
	Renewal string
	// Quotes and Leads are for the full diagnosis, and are also set without trouble.
	Quotes []logquote.Quote
	Leads  []diagnosis.Change
}
