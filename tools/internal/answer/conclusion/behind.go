package conclusion

import (
	"cmp"

	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/phrase"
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

// slowness is a clause about the first site that fails intermittently or stays far slower than usual, or "".
func (f Facts) slowness() string {
	for _, s := range f.Sites {
		if predicate := cmp.Or(s.Intermittence(), s.Slowness()); predicate != "" {
			return s.Label() + " " + predicate
		}
	}
	return ""
}
