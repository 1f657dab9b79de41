package judge

// A causeID names one underlying fault. Findings that share one become a single item in status.
// Build it from subjects, so that it is unique across nodes and clusters.
//
// causekinds.go declares every cause, and causes.go joins the findings that name them.
type causeID string

// causeLinks ties a finding to the faults behind it.
type causeLinks struct {
	symptomOf []causeID
	explains  []causeID
	mayFollow []causeID

	// [Finding.allLinks] sets these two.
	lastResort []causeID // explained by this finding if no other does
	groups     []causeID // shared with findings of other codes

	leads     []string
	diagnosed bool // the finding states its own cause, so a lead would mislead
}

// explains marks the finding as the fault itself, so that it heads the item.
func (f *Finding) explains(id causeID) *Finding {
	if f != nil {
		f.links.explains = append(f.links.explains, id)
	}
	return f
}

// causedBy marks the finding as a symptom of a fault.
func (f *Finding) causedBy(id causeID) *Finding {
	if f != nil {
		f.links.symptomOf = append(f.links.symptomOf, id)
	}
	return f
}

// mayFollowFrom is causedBy for a fault that is only one possible cause. It takes effect when
// another finding explains that fault, and never joins symptoms with each other.
func (f *Finding) mayFollowFrom(id causeID) *Finding {
	if f != nil {
		f.links.mayFollow = append(f.links.mayFollow, id)
	}
	return f
}
