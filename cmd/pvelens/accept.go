package main

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
	"pvelens/tools/userinput"
)

func (a *app) acceptCommand(c *cobra.Command) {
	until := c.Flags().String("until", "", "when alerts resume, such as 2027-01-31 or 30d")
	why := c.Flags().String("why", "", "the reason, shown in the list")
	end := c.Flags().Bool("end", false, "end the acceptance now")
	a.addListFormats(c)
	c.Args = func(_ *cobra.Command, args []string) error {
		if len(args) > 1 && (*end || *until != "" || slices.ContainsFunc(args, func(arg string) bool { return !retiresSites(arg) })) {
			return usage("accept takes one CODE:SUBJECT; unexpected argument %q", args[1])
		}
		if len(args) == 0 && (*end || *until != "") {
			return usage("accept needs a CODE:SUBJECT").WithHint("pvelens status -o wide prints one below each problem")
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		env, f, err := a.fleet()
		if err != nil {
			return err
		}
		folder := history.Folder(f.History)
		now := f.Now()
		if len(args) == 0 {
			return a.showAccepted(folder, now)
		}
		selector, err := parseAcceptSelector(args[0])
		if err != nil {
			return err
		}
		if *end {
			return a.updateAccepted(folder, now, "No longer accepted: "+selector.String()+".", func(all []history.Acceptance) ([]history.Acceptance, error) {
				return selector.end(all, folder.Last(), now)
			})
		}
		if *until == "" && (judge.IsLoss(selector.Code) || retiresSites(args[0])) {
			return a.acceptAsNormal(c.Context(), env, f, args)
		}
		expiry, err := parseUntil(*until, now)
		if err != nil {
			return err
		}
		look, err := a.scanForAlerts(c.Context(), env, false)
		if err == nil && len(selector.findings(look)) == 0 {
			look, err = a.scanForAlerts(c.Context(), env, true) // only a deep scan may find it
		}
		if err != nil {
			return err
		}
		return a.updateAccepted(folder, now, selector.confirmation(look, expiry), func(all []history.Acceptance) ([]history.Acceptance, error) {
			return selector.accept(all, look, expiry, cmp.Or(show.Clean(*why), "no reason given"))
		})
	}
}

// retiresSites reports whether an argument without --until stops the watching of sites.
func retiresSites(argument string) bool {
	selector, err := parseAcceptSelector(argument)
	return err == nil && (selector.Code == "SITE_DOWN" || selector.Code == "SITE_UNWATCHED")
}

// acceptAsNormal changes the baseline, so that the selected losses are no longer expected, or retires
// the selected sites. It changes nothing unless every argument matches.
func (a *app) acceptAsNormal(ctx context.Context, env *session.Env, f *session.Fleet, arguments []string) error {
	if f.Source != "" || env.At != nil {
		return usage("only scans of a real profile keep a baseline").WithHint("add --until to snooze the finding")
	}
	look, err := a.scanForAlerts(ctx, env, false)
	if err != nil {
		return err
	}
	var findings []history.Finding
	for _, argument := range arguments {
		selector, _ := parseAcceptSelector(argument) // the caller has checked it
		selected := show.Only(selector.findings(look), func(f history.Finding) bool { return f.Key != "" })
		if len(selected) == 0 {
			return session.Errorf(show.NotFound, "no current finding matches %s", selector).WithHint("%s", selector.suggestion(look))
		}
		for _, one := range selected {
			if !slices.ContainsFunc(findings, func(other history.Finding) bool { return other.Key == one.Key && other.Subject == one.Subject }) {
				findings = append(findings, one)
			}
		}
	}
	var accepted []history.Acceptance
	screen := a.textPage()
	for _, one := range findings {
		place := look.Place(one.Subject)
		if err := watch.AcceptAsNormal(f, place, one.Key); err != nil {
			return err
		}
		accepted = append(accepted, history.Accept(&one.Finding, place, look.PlainName(&one), time.Time{}, "normal"))
		if retiresSites(one.Code) {
			screen.say(0, "Retired "+one.Key+". It is watched again once it answers.")
		} else {
			screen.say(0, "Accepted as normal: "+one.Name+": "+show.Sentence(one.Summary))
		}
	}
	if a.json {
		return a.printJSON(struct {
			Items []history.Acceptance `json:"accepted"`
		}{accepted})
	}
	_, err = fmt.Fprintln(a.out, screen.String())
	return err
}

func parseUntil(text string, now time.Time) (time.Time, error) {
	until, err := userinput.Future(text, now.Local())
	if err != nil && text != "" {
		return until, usage("--until: %v", err)
	}
	if !until.After(now) {
		return until, usage("--until needs a future date, such as %s", now.AddDate(0, 1, 0).Format(time.DateOnly))
	}
	return until, nil
}

// An acceptSelector is the argument of accept.
type acceptSelector struct{ userinput.FindingSelector }

func parseAcceptSelector(text string) (acceptSelector, error) {
	selector, err := userinput.Selector(strings.TrimSuffix(text, ":"))
	if err != nil {
		return acceptSelector{}, usage("%v", err)
	}
	if !judge.Known(selector.Code) {
		codes := show.Each(judge.Catalogue, func(r judge.Rule) string { return r.Code })
		hint := cmp.Or(show.DidYouMean(selector.Code, codes), "pvelens status -o wide prints CODE:SUBJECT below each problem")
		return acceptSelector{}, usage("unknown finding code %s", selector.Code).WithHint("%s", hint)
	}
	return acceptSelector{selector}, nil
}

// matches reports whether the selector names what an acceptance is about. guest holds the facts
// of its guest, if they are known.
func (s acceptSelector) matches(one history.Acceptance, guest map[string]string) bool {
	switch {
	case s.Code != one.Code:
		return false
	case s.Tag != "":
		return slices.Contains(strings.Split(strings.ToLower(guest["tags"]), ", "), s.Tag)
	case s.Subject == "", s.Subject == one.Item, namesSite(s.Subject, one.Item), judge.IgnoreCovers(s.Subject, one.Place):
		return true
	}
	thing := model.ThingOf(one.Place)
	ref, err := userinput.Guest(s.Subject)
	if err != nil || thing.VMID() == 0 {
		return false
	}
	fits := func(wanted, actual string) bool {
		return wanted == "" || actual == "" || strings.EqualFold(wanted, actual)
	}
	sameGuest := strings.EqualFold(ref.Name, one.Name) || ref.VMID == thing.VMID() && fits(string(ref.Type), guest["type"])
	return sameGuest && fits(ref.Cluster, thing.Cluster) && fits(ref.Node, guest["node"])
}

// isNameOfSite reports whether the selector has the name by which alerts call a finding's site, such as "Jellyfin".
func (s acceptSelector) isNameOfSite(f history.Finding) bool {
	name := f.SiteNames[f.Key]
	return s.Code == f.Code && name != "" && strings.EqualFold(s.Subject, name)
}

// matchesIn is matches under every name that a scan knows for the place.
func (s acceptSelector) matchesIn(l *history.Look, one history.Acceptance) bool {
	current := l.FormerNames.Current(one.Place)
	return slices.ContainsFunc(append(l.FormerNames.AsHost(current), one.Place, current), func(place string) bool {
		one.Place = place
		return s.matches(one, l.Facts[model.ThingOf(current).Guest()])
	})
}

// namesSite reports whether a text is a site's URL, perhaps without its scheme or with a final slash.
func namesSite(text, url string) bool {
	_, label, isURL := strings.Cut(strings.TrimSuffix(url, "/"), "://")
	text = strings.TrimSuffix(text, "/")
	address, name, _ := strings.Cut(label, "#") // of a device
	port := address[strings.LastIndexAny(address, ":]")+1:]
	return isURL && (strings.EqualFold(text, label) || name != "" && (strings.EqualFold(text, name) || strings.EqualFold(text, name+":"+port)) || strings.EqualFold(text, strings.TrimSuffix(url, "/")))
}

// findings returns the selected alerts or, if there are none, the selected information.
func (s acceptSelector) findings(l *history.Look) []history.Finding {
	selected := show.Only(l.Findings, func(f history.Finding) bool {
		return s.isNameOfSite(f) || s.matchesIn(l, history.Accept(&f.Finding, l.Place(f.Subject), l.PlainName(&f), time.Time{}, ""))
	})
	alerts := show.Only(selected, func(f history.Finding) bool { return f.Severity != judge.Info || f.Accepted != "" })
	if len(alerts) > 0 {
		return alerts
	}
	return selected
}

// accept returns acceptances for the selected findings. A finding that is already accepted keeps
// the severity that was recorded then, because the scan shows it as information.
func (s acceptSelector) accept(existing []history.Acceptance, l *history.Look, until time.Time, why string) ([]history.Acceptance, error) {
	var added []history.Acceptance
	for _, f := range s.findings(l) {
		one := history.Accept(&f.Finding, l.Place(f.Subject), l.PlainName(&f), until, why)
		for _, old := range existing {
			old.Place = l.FormerNames.Current(old.Place)
			if f.Accepted != "" && old.Of(&f.Finding, one.Place) {
				one.Severity = old.Severity
				one.Errors = old.Errors
			}
		}
		added = append(added, one)
	}
	if len(added) == 0 {
		return nil, session.Errorf(show.NotFound, "no current finding matches %s", s).WithHint("%s", s.suggestion(l))
	}
	return added, nil
}

// confirmation also names the findings that status listed together with the accepted ones,
// because they will take their place.
func (s acceptSelector) confirmation(l *history.Look, until time.Time) string {
	accepted := map[judge.FindingRef]bool{}
	for _, f := range s.findings(l) {
		accepted[judge.FindingRef{Code: f.Code, Subject: f.Subject}] = true
	}
	var open []string
	for _, item := range history.Items(l.Findings) {
		others := show.Only(item.Members, func(f judge.FindingRef) bool { return !accepted[f] })
		if len(others) == len(item.Members) {
			continue
		}
		for _, f := range others {
			open = show.AppendOnce(open, f.Code+":"+judge.Pasted(f.Subject))
		}
	}
	layout := time.DateOnly
	if until.Sub(l.At()) < 48*time.Hour {
		layout += " 15:04"
	}
	text := "Accepted " + s.String() + " until " + until.Format(layout) + "."
	if len(open) > 0 {
		text += " Related and still open: " + show.Few(open) + "."
	}
	return text
}

func (s acceptSelector) suggestion(l *history.Look) string {
	var subjects []string
	for _, f := range l.Findings {
		if _, site, isSite := strings.Cut(f.Key, "://"); f.Code == s.Code && isSite {
			subjects = show.AppendOnce(subjects, site)
		} else if f.Code == s.Code {
			subjects = show.AppendOnce(subjects, show.ID(cmp.Or(l.GuestFacts(&f)["name"], path.Base(f.Subject))))
		}
	}
	if len(subjects) == 0 {
		return "pvelens status -o wide prints CODE:SUBJECT below each problem"
	}
	return s.Code + " is reported for " + show.Few(subjects)
}

// end returns the selected acceptances, expired. last is the latest saved scan, or nil.
func (s acceptSelector) end(existing []history.Acceptance, last *history.Look, now time.Time) ([]history.Acceptance, error) {
	last = cmp.Or(last, &history.Look{})
	var ended []history.Acceptance
	for _, one := range existing {
		isNamed := slices.ContainsFunc(last.Findings, func(f history.Finding) bool {
			return s.isNameOfSite(f) && f.Code == one.Code && f.Key == one.Item
		})
		if isNamed || s.matchesIn(last, one) {
			one.Until = now
			ended = append(ended, one)
		}
	}
	if len(ended) == 0 {
		return nil, session.Errorf(show.NotFound, "no accepted finding matches %s", s).WithHint("pvelens accept lists them")
	}
	return ended, nil
}

// updateAccepted saves the acceptances that change returns, and prints the confirmation and
// the new list.
func (a *app) updateAccepted(folder history.Folder, now time.Time, confirmation string, change func(existing []history.Acceptance) ([]history.Acceptance, error)) error {
	unlock, err := folder.Lock(time.Now().Add(time.Minute))
	if err != nil {
		return session.Errorf(show.Config, "cannot save the accepted findings: %s", err)
	}
	defer unlock()
	changed, err := change(folder.Accepted())
	if err != nil {
		return err
	}
	if err := folder.SetAccepted(now, changed...); err != nil {
		return session.Errorf(show.Config, "%s", err)
	}
	if !a.json {
		screen := a.textPage()
		screen.say(0, confirmation)
		fmt.Fprintln(a.out, screen.String())
	}
	return a.showAccepted(folder, now)
}

func (a *app) showAccepted(folder history.Folder, now time.Time) error {
	all, err := folder.Acceptances()
	if err != nil {
		return session.Errorf(show.Config, "%s", err)
	}
	if a.json {
		return a.printJSON(struct {
			Items []history.Acceptance `json:"accepted"`
		}{append([]history.Acceptance{}, all...)})
	}
	var t show.Table
	for _, one := range all {
		label := "Until "
		if !now.Before(one.Until) {
			label = "Expired "
		}
		reason := show.Join(", ", one.Name, one.Item) + ": " + one.Why
		t = t.Noted(show.Beside(label+one.Until.Format(time.DateOnly), one.Code+":"+one.Place, reason)...)
	}
	if len(all) == 0 {
		t.Notes = []string{"No accepted findings."}
	}
	return a.screen().Print(a.out, t)
}
