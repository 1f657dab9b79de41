package judge

// A CheckGroup lists checks that have the same outcome. With Subjects, it is the outcome of one
// check for those subjects.
type CheckGroup struct {
	State        CheckState `json:"state"`
	Checks       []string   `json:"checks"`
	Subjects     []string   `json:"subjects,omitempty"`
	MoreSubjects int        `json:"more_subjects,omitempty"`
	Reason       string     `json:"reason,omitempty"`
}
