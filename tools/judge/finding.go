package judge

import (
	"cmp"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A Finding is something an operator may want to change. Code, Subject and Key identify it
// across scans.
type Finding struct {
	Code     string   `json:"code"`
	Severity Severity `json:"severity"`
	// Subject is guest/101, node/pve1, node/pve1/sda, storage/pve1/local, stack/101/media,
	// job/backup-1 or cluster. In a result that spans clusters, the cluster's name comes first.
	Subject string `json:"subject"`
	// Key names the mount point, container or other item when a subject can have several
	// findings with the same code.
	Key string `json:"key,omitempty"`
	// Message is Summary and Detail as one text.
	Message string `json:"message"`
	// Summary is a clause that says what is wrong, without the subject's name or a period.
	Summary string `json:"summary,omitempty"`
	// Detail explains the summary in whole sentences.
	Detail   string     `json:"detail,omitempty"`
	Evidence []Evidence `json:"evidence,omitzero"`
	// Threshold is the limit that was exceeded, and where it is set.
	Threshold string `json:"threshold,omitempty"`
	// Fix is Remedy as one text.
	Fix    string  `json:"fix,omitempty" verbatim:"true"`
	Remedy *Remedy `json:"remedy,omitempty"`
	// Accepted says until when and why the user accepted the finding, which makes it Info.
	Accepted string `json:"accepted,omitempty"`
	// During names the work in progress that explains the finding, which makes it Info.
	During string `json:"during,omitempty"`
	// NeededBy names the sites and clients that need what has failed. Only a whole scan sets it.
	NeededBy string `json:"needed_by,omitempty"`
	// Degrades holds the URLs of the sites that still answer, although this is their container or database,
	// or the site to which they redirect.
	Degrades []string `json:"degrades,omitempty"`
	// SiteNames has the names of the sites in Key and Degrades that have only an address, by URL.
	SiteNames uptime.Names `json:"site_names,omitempty"`

	draft      *draft // nil once Findings has collected the finding
	links      causeLinks
	facts      findingFacts
	guestLabel string
}

// subjectLabel names the subject in a table.
func (f Finding) subjectLabel() string {
	if t := model.ThingOf(f.Subject); t.Kind != "cluster" {
		return cmp.Or(f.guestLabel, show.Join(" in ", Who(f.Subject, nil), show.ID(t.Cluster)))
	}
	return Who(f.Subject, nil)
}

// A draft holds what a finding needs while its check is still building it.
type draft struct {
	judge    Judge
	template *Remedy // nil once the check has supplied its own remedy
}

// The methods below accept a nil finding, which Find and Measure return when the profile
// ignores the code or no threshold is exceeded.

// keyed sets the key, which may be untrusted text.
func (f *Finding) keyed(key string) *Finding {
	if f == nil {
		return nil
	}
	f.Key = show.Clean(key)
	f.applyTemplate()
	return f
}

// detail appends sentences to the detail.
func (f *Finding) detail(sentences string) *Finding {
	if f == nil {
		return nil
	}
	f.Detail = show.Join(" ", f.Detail, sentences)
	f.deriveMessage()
	return f
}

// AddDetail appends sentences that only a later part of a scan knows. It ignores "".
func (f *Finding) AddDetail(sentences string) {
	if f != nil && f.facts.wording.ownDetail == nil {
		f.facts.wording.ownDetail = new(f.Detail)
	}
	f.detail(sentences)
}

// because appends a reason to the summary.
func (f *Finding) because(reason string) *Finding {
	if f == nil {
		return nil
	}
	f.givingReason().extendSummary(", because " + reason)
	f.deriveMessage()
	return f
}

// remedy replaces the rule's default remedy. Placeholders are not expanded in it.
func (f *Finding) remedy(r Remedy) *Finding {
	if f == nil {
		return nil
	}
	var j Judge
	if f.draft != nil {
		j = f.draft.judge
		f.draft.template = nil
	}
	f.setRemedy(j.resolve(f.Subject, r))
	return f
}

// advise replaces the advice and keeps the commands. Placeholders are expanded in it for as long
// as the finding has a default remedy.
func (f *Finding) advise(advice string) *Finding { return f.adviseStep(advice, false) }

// adviseStep is advise for a step that may recreate or remove the finding's containers.
func (f *Finding) adviseStep(advice string, replaces bool) *Finding {
	if f == nil {
		return nil
	}
	hasTemplate := f.draft != nil && f.draft.template != nil
	remedy := f.unguardedRemedy()
	if hasTemplate {
		remedy = *f.draft.template
	}
	remedy.Advice = advice
	remedy.replaces = replaces
	if hasTemplate {
		return f.remedyTemplate(&remedy)
	}
	return f.remedy(remedy)
}

// unguardedRemedy is the remedy as its check gave it. It is zero if there is none.
func (f *Finding) unguardedRemedy() Remedy {
	if f.facts.step.replaces {
		return f.facts.step
	}
	return model.ValueOr(f.Remedy, Remedy{})
}

// remedyOf uses the default remedy of another rule.
func (f *Finding) remedyOf(code string) *Finding {
	return f.remedyTemplate(RuleOf(code).Remedy)
}

// remedyTemplate replaces the default remedy with one that may contain placeholders.
func (f *Finding) remedyTemplate(template *Remedy) *Finding {
	if f == nil || f.draft == nil {
		return f
	}
	f.draft.template = template
	f.applyTemplate()
	return f
}

func (f *Finding) applyTemplate() {
	if f.draft == nil || f.draft.template == nil {
		return
	}
	j := f.draft.judge
	at := j.locate(f.Subject)
	f.setRemedy(j.resolveAt(at, expand(*f.draft.template, placeholdersFor(f, at))))
}

func (f *Finding) setRemedy(r *Remedy) {
	f.facts.step = Remedy{}
	if r != nil && r.replaces {
		f.facts.step = *r
		r = f.facts.guard.apply(*r)
	}
	f.Remedy = r
	f.Fix = r.String()
}

func (f *Finding) deriveMessage() {
	f.Message = show.Join(". ", f.Summary, f.Detail)
}

// expected lowers a finding to information and says why it needs no action.
func (f *Finding) expected(why string) *Finding {
	if f == nil {
		return nil
	}
	f.Severity = Info
	return f.detail(why)
}

// asSentence formats a clause that starts with an ordinary word, not with a name.
func asSentence(clause string) string {
	if clause == "" {
		return ""
	}
	return strings.ToUpper(clause[:1]) + clause[1:] + "."
}

// SaysDown reports whether the finding says only that its subject is not running.
func (f Finding) SaysDown() bool { return ruleOrZero(f.Code).Down && !f.IsLatent() }

// Notable reports whether it counts as a change when the finding appears or disappears.
func (f Finding) Notable() bool { return f.Severity != Info || ruleOrZero(f.Code).Notable }

// A FindingRef names the findings of one code about one subject.
type FindingRef struct {
	Code    string `json:"code"`
	Subject string `json:"subject"`
}

// Item returns the finding's Key.
func (f Finding) Item() string { return f.Key }
