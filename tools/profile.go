package tools

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// CheckProfile refuses a profile whose thresholds or ignore rules name findings
// that do not exist, or give limits to findings that have none.
func CheckProfile(p *profiles.Profile) error {
	bad := func(key, message, hint string) error {
		return &profiles.Error{Code: "CONFIG", Key: key, Message: fmt.Sprintf("profile %s: %s: %s", p.Name, key, message), Hint: hint}
	}
	unknownCode := func(key, code string) error {
		codes := show.Each(judge.Catalogue, func(r judge.Rule) string { return r.Code })
		return bad(key, "unknown finding code "+code, cmp.Or(show.DidYouMean(code, codes), "`pvelens status --why` shows the code of each problem"))
	}
	if _, err := Offered(p.Tools, nil); err != nil {
		return bad("tools", session.AsError(err).Message, session.AsError(err).Hint)
	}
	if _, err := Offered(p.Tools, p.Without); err != nil {
		return bad("without", session.AsError(err).Message, session.AsError(err).Hint)
	}
	for _, rule := range p.Ignore {
		if code, _, _ := strings.Cut(rule, ":"); !judge.Known(code) {
			return unknownCode("ignore", code)
		}
	}
	for _, code := range slices.Sorted(maps.Keys(p.Thresholds)) {
		if !judge.Known(code) {
			return unknownCode("thresholds", code)
		}
		if judge.RuleOf(code).Compare == "" {
			return bad("thresholds", code+" has no thresholds", "see `pvelens explain "+code+"`")
		}
	}
	return nil
}
