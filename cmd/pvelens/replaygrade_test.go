package main

import (
	"bytes"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"pvelens/tools/show"
)

// A faultGrade says how much an answer helps; docs/development/testing.md defines each.
type faultGrade string

const (
	gradeExplained faultGrade = "explained"
	gradeLocated   faultGrade = "located"
	gradeNeither   faultGrade = "neither"
	gradeWrong     faultGrade = "wrong"
)

// faultGrades begins with the best.
var faultGrades = []faultGrade{gradeExplained, gradeLocated, gradeNeither, gradeWrong}

// A truthPattern ignores case. One that is not set matches nothing.
type truthPattern struct{ compiled *regexp.Regexp }

func (p *truthPattern) UnmarshalText(text []byte) (err error) {
	p.compiled, err = regexp.Compile("(?i)" + string(text))
	return err
}

func (p truthPattern) all(text string) []string {
	if p.compiled == nil {
		return nil
	}
	return p.compiled.FindAllString(text, -1)
}

func (p truthPattern) in(text string) bool { return p.all(text) != nil }

// groundTruth is a truth.toml of testdata/replay.
type groundTruth struct {
	Noise truthPattern
	Sites map[string]struct {
		URL string
		Own truthPattern
	}
	Faults map[string]faultTruth
}

type faultTruth struct {
	Site     string
	Hop      truthPattern   // what fails
	Cause    []truthPattern // the facts that together explain it
	Error    truthPattern   // the program's decisive words
	Changed  truthPattern   // the change that caused it, if any
	Innocent truthPattern   // what is on the site's path, but must not be blamed or recommended
	Repaired truthPattern   // an earlier error, which must not be quoted
	Misleads truthPattern   // advice that sounds right, and leads nowhere
	// Shows and Omits apply to the whole screen of why, whatever its grade.
	Shows, Omits truthPattern
	// OneItem matches what must all be in one item of the alert, and of status.
	OneItem truthPattern `toml:"one_item"`
	// PassesProbes is set if no probe sees the fault, so that nothing shows when the site last worked.
	PassesProbes bool `toml:"passes_probes"`
	// AllSites is set if every site is down, so that an alert need not name this one.
	AllSites bool `toml:"all_sites"`
}

func loadTruth(t *testing.T, dir string) (truth groundTruth) {
	text, err := os.ReadFile(dir + "truth.toml")
	labMust(t, err, toml.NewDecoder(bytes.NewReader(text)).DisallowUnknownFields().Decode(&truth))
	return truth
}

func (g groundTruth) url(t *testing.T, fault string) string {
	url := g.Sites[g.Faults[fault].Site].URL
	if url == "" {
		t.Fatalf("truth.toml has no site for %s", fault)
	}
	return url
}

// A gradedAnswer is a screen or an alert, unwrapped and without the names of sites.
type gradedAnswer struct{ conclusion, evidence, advice string }

var (
	labSiteName = regexp.MustCompile(`(https://)?\w+\.(apps\.home\.arpa(:8443)?|home\.example\.net)`)
	lineWraps   = regexp.MustCompile(`[\s│]+`)
	// asideRows assert nothing about this outage.
	asideRows = regexp.MustCompile(`(?m)^  (fine|maybe|unchecked|uptime|outages) .*(\n   .*)*`)
	// decoyItem reports a decoy as a problem of its own, which it is.
	decoyItem = regexp.MustCompile(`^(Warning|Critical): [^.]*vmbr9|^` + lostNode + ` is offline\.`)
	// alertItem is a line with those that continue it.
	alertItem = regexp.MustCompile(`.+(\n([ │>"]|Next:|Log\b|Error\b|Its? ).*)*`)

	causalClause = regexp.MustCompile(`(?i)\b(because|caused by|due to)\b.*`)
	// blamedSubject is the start of such a clause, or an event that the outage is said to follow.
	blamedSubject = regexp.MustCompile(`(?i)\b(because|caused by|due to|after)( \S+){1,3}`)
	undoAdvice    = regexp.MustCompile(`(?i)\b(undo|revert|roll back|go back|downgrade|previous (image|version))\b`)
	closedPort    = regexp.MustCompile(`on which nothing listens|should listen there`)
	settingsFile  = regexp.MustCompile(`/(etc|opt)/[^\s,;]+`)
)

func unwrapAnswer(text string) string {
	return labSiteName.ReplaceAllString(lineWraps.ReplaceAllString(text, " "), "SITE")
}

// partsOfWhy needs no blank lines, which a full screen leaves out. The evidence and the rest of the advice are indented.
var partsOfWhy = regexp.MustCompile(`(?s)\A(.*?)(\z|\n[\n ].*?)(?:Next:([^\n]*(?:\n [^\n]*)*).*)?\z`)

func answerOfWhy(screen string) gradedAnswer {
	parts := partsOfWhy.FindStringSubmatch(screen)
	conclusion, evidence, advice := parts[1], parts[2], parts[3]
	return gradedAnswer{unwrapAnswer(conclusion), unwrapAnswer(asideRows.ReplaceAllString(evidence, "")), unwrapAnswer(advice)}
}

// answerOfAlert joins the items that name the fault's site.
func (g groundTruth) answerOfAlert(fault, alert string) (a gradedAnswer) {
	f := g.Faults[fault]
	host, _, _ := strings.Cut(strings.TrimPrefix(g.Sites[f.Site].URL, "https://"), ":")
	_, body, _ := strings.Cut(alert, "\n\n")
	for _, item := range alertItem.FindAllString(body, -1) {
		isOfDecoy := decoyItem.MatchString(item)
		if (!f.AllSites || isOfDecoy) && !strings.Contains(item, host) {
			continue
		}
		lines := strings.SplitAfter(item+"\n", "\n")
		a.conclusion += unwrapAnswer(lines[0])
		for _, line := range lines[1:] {
			*show.Either(strings.HasPrefix(line, "Next:"), &a.advice, &a.evidence) += unwrapAnswer(line)
		}
	}
	return a
}

// grade also returns the words for which an answer is wrong.
func (g groundTruth) grade(fault string, a gradedAnswer) (faultGrade, []string) {
	f, stated := g.Faults[fault], a.conclusion+" "+a.evidence
	isMissing := func(fact truthPattern) bool { return !fact.in(stated) }
	switch blamed := g.wronglyBlamed(f, a); {
	case len(blamed) > 0:
		return gradeWrong, blamed
	case f.Error.in(stated), f.Hop.in(a.conclusion) && !slices.ContainsFunc(f.Cause, isMissing):
		return gradeExplained, nil
	case f.Hop.in(a.conclusion):
		return gradeLocated, nil
	}
	return gradeNeither, nil
}

// gradeAdvice grades the next step alone. It has the hop if it names that, or continues a conclusion that does.
func (g groundTruth) gradeAdvice(fault string, a gradedAnswer) faultGrade {
	f := g.Faults[fault]
	withoutAdvice := gradedAnswer{conclusion: a.conclusion, evidence: a.evidence}
	isMisled := len(g.wronglyBlamed(f, gradedAnswer{conclusion: a.conclusion})) > 0 && undoAdvice.MatchString(a.advice)
	namesCause := slices.ContainsFunc(f.Cause, func(fact truthPattern) bool { return fact.in(a.advice) })
	switch {
	case isMisled, len(g.wronglyBlamed(f, a)) > len(g.wronglyBlamed(f, withoutAdvice)), decoyWords.MatchString(a.advice):
		return gradeWrong
	case a.advice == "":
		return gradeNeither
	case namesCause, f.Changed.in(a.advice):
		return gradeExplained
	case f.Hop.in(a.advice), f.Hop.in(causalClause.FindString(a.conclusion)):
		return gradeLocated
	}
	return gradeNeither
}

func (g groundTruth) wronglyBlamed(f faultTruth, a gradedAnswer) []string {
	claims := a.conclusion + " " + a.advice
	blamed := slices.Concat(g.Noise.all(claims), settingsFile.FindAllString(a.conclusion, -1))
	for name, site := range g.Sites {
		if name != f.Site {
			blamed = append(blamed, site.Own.all(claims)...)
		}
	}
	blamed = slices.DeleteFunc(blamed, f.Changed.in)
	for _, claim := range append(blamedSubject.FindAllString(a.conclusion, -1), a.advice) {
		if !f.Hop.in(claim) {
			blamed = append(blamed, f.Innocent.all(claim)...)
		}
	}
	if reason := causalClause.FindString(a.conclusion); reason != "" && !f.Hop.in(reason) && !f.Changed.in(reason) && !f.Cause[0].in(reason) {
		blamed = append(blamed, reason)
	}
	if !f.Changed.in(claims + a.evidence) {
		blamed = append(blamed, undoAdvice.FindAllString(a.advice, -1)...)
	}
	blamed = slices.Concat(blamed, decoyWords.FindAllString(claims, -1), f.Misleads.all(a.advice))
	blamed = append(blamed, standingWords.FindAllString(possiblyRelated.ReplaceAllString(claims, ""), -1)...)
	if !f.PassesProbes {
		blamed = slices.Concat(blamed, repairedWords.FindAllString(claims+a.evidence, -1), f.Repaired.all(a.evidence))
	}
	if decoyWords.MatchString(a.evidence) { // an answer can blame the closed port without its number
		blamed = append(blamed, closedPort.FindAllString(claims, -1)...)
	}
	slices.Sort(blamed)
	return slices.Compact(blamed)
}
