package diagnosis

import (
	"cmp"

	"pvelens/tools/estate"
	"pvelens/tools/internal/model/symptom"
)

// findError chooses the line that a person would search for: of the reasons given by the program that
// fails, one that a dependency confirms, or else the best.
func (r *Result) findError() {
	fails := func(line Line) bool {
		if b := r.Fault; b != nil {
			return line.Writer.Overlaps(b.Target)
		}
		h := r.Outage.FailingHop()
		if line.Relation == InFront && (h.Kind == UpstreamHop || h.Shows.Has(symptom.Denied)) { // it works, and has other sites
			return line.Latest.Names(r.Outage.Site.Host) || line.Latest.Names(r.Outage.Server.Upstream.Host)
		}
		return h.Involves(line.Relation) || Fault{Target: line.Writer}.isAt(h.To)
	}
	for _, line := range r.Lines {
		if !line.GivesReason || !fails(line) || r.Fault == nil && (line.Relation == Needed || line.Relation == Beside) && !line.AnswersProbe {
			continue
		}
		if echo := estate.Find(r.Lines, func(other Line) bool { return other.Echoes(line) }); echo != nil {
			r.Error, r.Echo, r.Lines = &line, echo, []Line{line, *echo}
			return
		}
		r.Error = cmp.Or(r.Error, &line)
	}
}

// Echoes reports whether a database or the like has logged the error that its client reports.
func (l Line) Echoes(client Line) bool {
	return l.Relation == Needed && l.Writer.StoresData() && !l.Writer.Overlaps(client.Writer) && l.Gist.SharesPhrase(client.Gist)
}
