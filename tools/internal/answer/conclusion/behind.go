package conclusion

import (
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/phrase"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// behindFrontPage answers for a site that loads, while others log errors about it.
func (f Facts) behindFrontPage() Answer {
	first := f.Evidence.Behind[0]
	clause, next := first.Writer.String()+", which it needs, has been logging errors", "Start with the error in the log of "+first.Writer.String()+"."
	if first.Relation == diagnosis.InFront {
		clause, next = "its proxy has been logging other requests that fail", "Repeat such a request, and check the log of "+f.subject()+"."
	}
	return Answer{
		Kind: Suspect, Sentence: phrase.Capitalise(f.standing()) + ", but " + clause + " since " + at(first.First) + ".",
		Quotes: quotes(f.Evidence.Behind, mostPerKind), Next: diagnosis.Advice(next),
	}
}

// slowness is a clause about the first site that stays far slower than usual, or "".
func (f Facts) slowness() string {
	slow := show.Only(f.Sites, func(s *uptime.Site) bool { return s.Slowness() != "" })
	if len(slow) == 0 {
		return ""
	}
	return slow[0].Label() + " " + slow[0].Slowness()
}
