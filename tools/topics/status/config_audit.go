package status

import (
	"cmp"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type configAuditIn struct {
	toolkit.Common
	toolkit.Listed
	MinSeverity string         `json:"min_severity,omitempty" help:"omit less severe findings" enum:"critical,warning,info" default:"info"`
	Code        string         `json:"code,omitempty" help:"only this finding code, with its explanation" max:"60"`
	Subject     inventory.Text `json:"subject,omitempty" help:"only this guest, node or storage" pos:"true"`
	Deep        bool           `json:"deep,omitempty" help:"also run the slow checks inside guests"`
	Checks      bool           `json:"checks,omitempty" help:"also list which checks passed; with code, for whom"`
}

// ConfigAuditTool is the tool config_audit.
var ConfigAuditTool = toolkit.Define("config_audit", "Run all checks and list the findings",
	"Checks nodes, guests, containers, storage, backups, networks and certificates, and lists the findings by subject, most severe first. The deep option adds the slow checks. "+
		"Use it to learn whether anything is wrong or needs attention. To diagnose one guest or node, use guest_health_summary or node_health_summary.",
	toolkit.Policy[configAuditIn, *judge.Audit]{
		MaxBytes:  toolkit.MaxConcise,
		FirstToGo: "Checks.Subjects:10 Items.Findings:6 Items:12 Items.Findings:3 Items:1",
		Deep:      func(in configAuditIn) bool { return in.Deep || in.Code != "" },
	},
	func(s *session.Session, in configAuditIn) (*judge.Audit, error) {
		filter := judge.AuditFilter{Min: judge.Severity(in.MinSeverity)}
		var explained *judge.Rule
		if in.Code != "" {
			rule, err := ruleNamed(in.Code, codesHint(s))
			if err != nil {
				return nil, err
			}
			if len(scan.ChecksFor(rule.Code)) == 0 {
				return nil, session.Errorf(show.InvalidArgument, "a scan never reports %s", rule.Code).WithHint("use plan_node_evacuation. %s", rule.Why)
			}
			filter.Code = rule.Code
			rule.Remedy = nil // shared with the catalogue, and Fix says the same
			if call := toolkit.ToolCallOf(s); call != nil {
				rule.Fix = judge.RuleOf(rule.Code).FixWith(call)
			}
			explained = &rule
		}
		s.Deep = in.Deep
		result, err := scan.RunFor(s, toolkit.JudgeOf(s), filter.Code)
		if err != nil {
			return nil, err
		}
		findings, err := result.FindingsAbout(string(in.Subject))
		if err != nil {
			return nil, err
		}
		audit := result.Audit(findings, filter)
		audit.CountOnGuests(result.GuestFindingsOn(string(in.Subject)), filter)
		audit.Rule = explained
		if in.Checks {
			audit.Checks = checkGroups(result.Record, filter.Code)
		}
		audit.Show(in.Offset, in.Limit, s.Detailed || s.Env.Uncut)
		return audit, nil
	})

const listCodesHint = "`pvelens explain` lists all codes"

// codesHint says where a session's client finds the finding codes.
func codesHint(s *session.Session) string {
	return show.Either(toolkit.ToolCallOf(s) == nil, listCodesHint, "config_audit shows the codes of current findings, and the resource pvelens://findings lists all")
}

// ruleNamed returns the rule for a code in any letter case, with dashes or underscores. The error
// has defaultHint if the name resembles nothing.
func ruleNamed(name, defaultHint string) (judge.Rule, error) {
	code := strings.ToUpper(strings.ReplaceAll(strings.TrimSpace(name), "-", "_"))
	if judge.Known(code) {
		return judge.RuleOf(code), nil
	}
	const longest = 64 // bounds the search for similar codes
	code = show.Clip(code, longest)
	codes := show.Each(judge.Catalogue, func(r judge.Rule) string { return r.Code })
	hint := cmp.Or(show.DidYouMean(code, codes), defaultHint)
	if check := model.Find(scan.Checks(), func(c judge.Check) bool { return strings.EqualFold(c.ID, name) }); check != nil {
		hint = check.ID + " is a check, which reports " + strings.Join(check.Codes, ", ")
	}
	for _, e := range show.Codes {
		if string(e.Code) == code {
			hint = "it is an error code: " + e.Means
		}
	}
	return judge.Rule{}, session.Errorf(show.InvalidArgument, "no finding has the code %s", show.ID(code)).WithHint("%s", hint)
}
