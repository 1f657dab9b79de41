package scan

import (
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// UnmatchedIgnores returns the profile's ignore entries whose tag or subject matches nothing that
// could be seen. It runs a scan only if the inventory cannot decide, as for a disk or a stack.
// It records no problems in the session.
func UnmatchedIgnores(s *session.Session) ([]string, error) {
	var selectors []userinput.FindingSelector
	for _, text := range s.Profile.Ignore {
		if selector, err := userinput.Selector(text); err == nil && (selector.Subject != "" || selector.Tag != "") {
			selectors = append(selectors, selector)
		}
	}
	if len(selectors) == 0 {
		return nil, nil
	}
	s = s.Isolated()
	inv, err := collect.ReadInventory(s, Needs)
	if err != nil {
		return nil, err
	}
	selectors = slices.DeleteFunc(selectors, func(selector userinput.FindingSelector) bool {
		return len(inv.GuestsSelected(selector)) > 0 || slices.Contains(inv.Nodes(), selector.Subject)
	})
	if !slices.ContainsFunc(selectors, func(selector userinput.FindingSelector) bool { return selector.Subject != "" }) {
		return show.Texts(selectors), nil
	}
	subjects := newRunner(s, judge.Judge{}, registry, inv).checkEverything().Subjects()
	subjects = slices.Concat(subjects, slices.Concat(show.Each(subjects, inv.FormerNames().AsHost)...))
	return show.Texts(slices.DeleteFunc(selectors, func(selector userinput.FindingSelector) bool {
		return slices.ContainsFunc(subjects, func(subject string) bool { return judge.IgnoreCovers(selector.Subject, subject) })
	})), nil
}
