package logtext

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Question is what is known about a service when its log is consulted.
type Question struct {
	Now time.Time
	// Began is when the trouble began, or zero if that is unknown or there may be none.
	Began time.Time
	// Down means that the service is known to have stopped, failed or be restarting.
	Down    bool
	LastRun Run
	// Memory may be nil.
	Memory *Memory

	// StartedAt is when the service started, if what it logged before then is over.
	StartedAt time.Time
	Probes
	// SeveralSites means that a request in the log may have been for another site.
	SeveralSites bool
}

// Probes is what probes have shown about the site that a service belongs to.
type Probes struct {
	// WorkedAt is when the site last worked, and SiteFails is set if it no longer does.
	WorkedAt  time.Time
	SiteFails bool
	// ProbedAt is when the failed probes of this diagnosis ended, and ProbeTook how long they ran.
	ProbedAt  time.Time
	ProbeTook time.Duration
}

// Excerpt is what a service's log says about its current trouble.
type Excerpt struct {
	// Groups are in order of first occurrence, except that systemd's report of the exit comes last.
	// They count only the current trouble, and are empty for a healthy service.
	Groups []Group
	// Omitted counts further groups that belong to the trouble.
	Omitted int
	// Errors is nil unless the service is logging errors now.
	Errors *Errors
	// Down is set if the service does not run or keeps failing, and Stopped if it ended without failing.
	Down, Stopped bool
	// Skipped is set if systemd did not start it, because of a condition. The only group then says so.
	Skipped bool
	// FailingRun is when the first run of its present failures was started, or zero.
	FailingRun time.Time
	// WorkingRun is when the run was started with which its site last worked, or zero.
	WorkingRun time.Time
}

// Errors describes the errors that a service is logging.
type Errors struct {
	Since, Last time.Time
	Count       int
	// Earlier means that they may have begun before Since, which is as far back as was read.
	Earlier bool
	// Undated means that Since says nothing about their start, because only the last few are kept.
	Undated bool
	// Approximate means that some of them have only their file's time.
	Approximate bool
	// New means that some of them were not seen before.
	New bool
	// Chronic means that they are long-standing, and so say little about a recent fault.
	Chronic bool
}

// ErrorsEndAfter is the shortest silence after which errors may be over.
const ErrorsEndAfter = 3 * time.Minute

// HaveEnded reports whether another error is long overdue.
func (e Errors) HaveEnded(now time.Time) bool {
	const missed = 5
	interval := e.Last.Sub(e.Since) / time.Duration(max(e.Count-1, 1))
	return now.Sub(e.Last) > max(ErrorsEndAfter, missed*interval)
}

// Continue reports whether errors have come at more than one moment, and have not ended.
func (e Errors) Continue(now time.Time) bool {
	return e.Last.Sub(e.Since) > sameMoment && !e.HaveEnded(now)
}

const (
	// maxExcerpt is the most groups in an excerpt.
	maxExcerpt = 4
	// recently is how long after an error a service still counts as logging it.
	recently = 30 * time.Minute
	// leadTime is how long before the trouble was noticed its cause may have been logged.
	leadTime = 5 * time.Minute
	// muchOlder separates the errors of one trouble from those that were there before it.
	muchOlder = time.Hour
	// repeated is the count from which a message is more than an accident.
	repeated = 3
)

// suspect is a group as far as it belongs to its last episode.
type suspect struct {
	Group
	occurrences []int
	// first and last index the timeline.
	first, last int
	// ongoing means that nothing shows that it has stopped.
	ongoing bool
	// chronic means that it began long ago, and noise that the service works in spite of it.
	chronic, noise bool
	lastWords      bool
	// ended means that it was over before the present trouble.
	ended bool
}

// inquiry is the state of one call of Excerpt.
type inquiry struct {
	Question
	timeline
	history  history
	life     lifecycle
	suspects []*suspect
	byKey    map[groupKey]*suspect

	// requestOf gives the request of an error, by its index in the timeline.
	requestOf map[int]string
	attempts  map[string]attempts
	// probeLogged is the time of the last failed probe in an access log.
	probeLogged time.Time
}

// Excerpt selects the few groups that matter. Choose the service's sources with Only first.
func (l Log) Excerpt(q Question) Excerpt {
	in := inquiry{Question: q, timeline: newTimeline(l.weighRefusedProbes(q)), history: newHistory(l, q.Memory), byKey: map[groupKey]*suspect{}}
	if len(in.entries) == 0 {
		return Excerpt{}
	}
	if g := in.skippedLast(); g != nil && q.Down {
		return Excerpt{Groups: []Group{*g}, Down: true, Skipped: true}
	}
	var worked time.Time
	if q.SiteFails {
		worked = q.WorkedAt
	}
	in.life = in.lifecycle(worked)
	in.Down = q.Down || in.failing(in.life, q.Now)
	if in.Down || q.SiteFails || !q.Began.IsZero() {
		in.raiseUnderstated()
	}
	in.findRequests()
	in.findSuspects()
	in.suspects = slices.DeleteFunc(in.suspects, in.isOver)

	chosen := in.withFirstFailure(withoutOlder(in.currentErrors()))
	result := Excerpt{Errors: in.summarise(chosen), Down: in.Down, FailingRun: in.life.failingRun, WorkingRun: in.life.workingRun}
	result.Stopped = in.Down && !in.life.running && len(in.life.exits) == 0 && !in.life.lastChange.IsZero()
	if !in.Down && in.Began.IsZero() {
		chosen = slices.DeleteFunc(chosen, func(s *suspect) bool { return s.noise })
	}
	if !slices.ContainsFunc(chosen, func(s *suspect) bool { return s.lastWords || s.role.tier() == 0 && !s.chronic }) {
		chosen = append(chosen, in.oddities()...)
	} else if in.SiteFails && !slices.ContainsFunc(chosen, (*suspect).outweighsWarnings) {
		chosen = append(chosen, slices.DeleteFunc(in.oddities(), func(s *suspect) bool { return s.Severity != Warning })...)
	}
	result.Groups, result.Omitted = in.quote(chosen)
	for i := range result.Groups {
		in.history.markForDisplay(&result.Groups[i], q.Now.Add(-NewFor))
	}
	return result
}

// outweighsWarnings is false for a single error, which may be an accident, and for a failed connection,
// which may be to a peer that the program can do without.
func (s *suspect) outweighsWarnings() bool {
	if s.lastWords || s.AnswersProbe {
		return true
	}
	return s.role.tier() == 0 && s.Count > 1 && !s.Latest.Mentions().Fault.IsOfConnection()
}

func (in *inquiry) findSuspects() {
	lastPass := map[Source]time.Time{}
	for _, e := range in.entries {
		if e.role == probe && e.Severity < Error {
			lastPass[e.Source] = later(lastPass[e.Source], e.Time)
		}
	}
	for i, e := range in.entries {
		key := groupKey{e.Source, e.template}
		if in.byKey[key] == nil {
			in.byKey[key] = &suspect{}
			in.suspects = append(in.suspects, in.byKey[key])
		}
		in.byKey[key].occurrences = append(in.byKey[key].occurrences, i)
	}
	for _, s := range in.suspects {
		// The failures of a health check begin anew after each pass.
		isCurrent := func(i int) bool {
			return in.entries[i].Severity < Error || in.at(i).After(lastPass[in.entries[i].Source])
		}
		s.occurrences = s.occurrences[max(0, slices.IndexFunc(s.occurrences, isCurrent)):]
		in.describe(s)
		s.ongoing = s.ongoing && !s.Last.Before(lastPass[s.Source])
	}
	if !in.Down {
		return
	}
	// The first failure can differ from all those that follow from it.
	exits := []int{in.lastOwnEntry()}
	if n := len(in.life.exits); n > 0 {
		exits = []int{in.life.exits[0], in.life.exits[n-1]}
	}
	for _, exit := range exits {
		for _, i := range in.lastWords(exit) {
			if s := in.suspectAt(i); !in.isBackground(s) {
				s.lastWords = true
				s.EndsRun = s.EndsRun || in.endsRun(i, exit)
			}
		}
	}
}

func (in *inquiry) suspectAt(i int) *suspect {
	return in.byKey[groupKey{in.entries[i].Source, in.entries[i].template}]
}

// lastOwnEntry is where a service without reported exits fell silent.
func (in *inquiry) lastOwnEntry() int {
	last := len(in.entries) - 1
	for last > 0 && in.entries[last].role != statement {
		last--
	}
	return last
}

// isBackground reports whether an error was already being logged long before the first exit.
func (in *inquiry) isBackground(s *suspect) bool {
	return s.Severity >= Error && len(in.life.exits) > 0 && s.noise && in.at(in.life.exits[0]).Sub(s.First) > muchOlder
}

// describe fills in a suspect from its occurrences.
func (in *inquiry) describe(s *suspect) {
	run := in.presentRun(s.occurrences)
	if s.ended = len(run) == 0; s.ended {
		return
	}
	episodes := in.episodes(run)
	current, before := episodes[len(episodes)-1], episodes[:len(episodes)-1]
	usual := 0
	for _, episode := range before {
		usual = max(usual, len(episode))
	}
	const surge = 5
	interval := recently
	if len(episodes) >= repeated && len(current) <= surge*usual {
		// It comes and goes, and this episode is like the others.
		current = run
		interval = in.at(current[len(current)-1]).Sub(in.at(current[0])) / time.Duration(len(before))
		interval = min(max(2*interval, recently), NewFor)
	}
	for _, i := range current {
		s.add(in.entries[i])
	}
	s.first, s.last = current[0], current[len(current)-1]
	in.history.markNew(&s.Group, earlier(s.First, in.Now.Add(-NewFor)), s.First)
	s.New = s.New && len(current) == len(s.occurrences)

	silence := in.Now.Sub(s.Last)
	unanswered := silence < NewFor && !in.workedBetween(s.last, len(in.entries))
	restarted := !in.Down && s.Last.Before(in.life.lastChange.Truncate(time.Second))
	s.ongoing = !restarted && (silence < interval || unanswered && s.Count > 1)

	s.Earlier = in.mayBeginEarlier(s)
	began := s.First
	if in.reachesStartOfRead(s, minBaseline) {
		began = in.history.firstSeen(&s.Group)
	}
	s.chronic = s.Last.Sub(began) > NewFor || !in.Began.IsZero() && in.Began.Sub(began) > muchOlder
	const routinePerError = 3
	worksAnyway := in.routineBefore[s.last]-in.routineBefore[s.first] >= routinePerError*s.Count
	s.noise = worksAnyway && (s.chronic || !s.New && s.Last.Sub(began) > muchOlder)
	s.chronic = s.chronic || s.noise

	s.Latest = in.entries[s.last].Text
	// An error that was also logged while the site worked coincides with the probe by chance.
	wasHarmless := s.noise || slices.ContainsFunc(current, func(i int) bool {
		return in.at(i).Before(in.WorkedAt) && in.WorkedAt.Sub(in.at(i)) < time.Minute
	})
	s.AnswersProbe = s.Severity >= Error && s.role == statement && !in.Down && !wasHarmless && slices.ContainsFunc(current, in.answersProbe)
}

// mayBeginEarlier reports whether a suspect's first occurrences may be in a part of the log that was not read.
func (in *inquiry) mayBeginEarlier(s *suspect) bool {
	if !s.FailingBy.IsZero() || in.entries[s.first].ofRefusedProbe { // nobody had asked before
		return true
	}
	lasted, margin := s.Last.Sub(s.First), minBaseline
	if s.Count >= repeated {
		margin = max(margin, 2*lasted/time.Duration(s.Count-1))
	}
	mayBeRotated := s.Source.Kind != Container && lasted > NewFor
	return (in.history.sources[s.Source.lineage()].incomplete || mayBeRotated) && in.reachesStartOfRead(s, margin)
}

// reachesStartOfRead reports whether less than a margin was read before a suspect.
func (in *inquiry) reachesStartOfRead(s *suspect, margin time.Duration) bool {
	for _, p := range in.history.sources[s.Source.lineage()].current {
		if !s.First.Before(p.from) && !s.First.After(p.to) {
			return s.First.Sub(p.from) < margin
		}
	}
	return true
}

// currentErrors returns the last words, and the errors that belong to the present.
func (in *inquiry) currentErrors() (chosen []*suspect) {
	since := in.Began
	if n := len(in.life.exits); in.Down && n > 0 {
		since = earlier(since, in.at(in.life.exits[0]))
	} else if in.Down {
		since = earlier(since, in.at(in.lastOwnEntry()))
	}
	for _, s := range in.suspects {
		switch {
		case s.lastWords, s.AnswersProbe:
		case s.Severity < Error || s.role.isBoilerplate():
			continue
		case !since.IsZero():
			if s.Last.Before(since.Add(-leadTime)) && (!s.ongoing || s.Count == 1) {
				continue
			}
		case !s.ongoing || !in.isConvincing(s):
			continue
		}
		chosen = append(chosen, s)
	}
	return chosen
}

// isConvincing decides whether an error matters in a service that shows no other sign of trouble.
// Healthy programs log single errors, most of all while they start, and carry on.
func (in *inquiry) isConvincing(s *suspect) bool {
	brokeHabit := s.New && s.First.Sub(in.at(0)) > minBaseline
	return s.Count >= repeated || brokeHabit || !in.workedBetween(s.last, len(in.entries))
}

// withoutOlder drops chronic errors, and those that have stopped, if there is something newer.
func withoutOlder(chosen []*suspect) []*suspect {
	var newest, newestWeighty time.Time
	for _, s := range chosen {
		if !s.chronic {
			newest = later(newest, s.First)
		}
		if !s.chronic && (s.lastWords && s.Severity >= Error || s.ongoing && s.Count >= repeated) {
			newestWeighty = later(newestWeighty, s.First)
		}
	}
	return slices.DeleteFunc(chosen, func(s *suspect) bool {
		superseded := newestWeighty.Sub(s.First) > muchOlder && !(s.New && s.ongoing) ||
			!s.ongoing && newestWeighty.Sub(s.Last) > maxPause
		return !s.lastWords && !s.AnswersProbe && (superseded || s.chronic && !newest.IsZero())
	})
}

// withFirstFailure adds the errors that came just before the chosen ones began, and then stopped.
func (in *inquiry) withFirstFailure(chosen []*suspect) []*suspect {
	var start time.Time
	isChosen := map[*suspect]bool{}
	for _, s := range chosen {
		if isChosen[s] = true; s.Severity >= Error && !s.noise {
			start = earlier(start, s.First)
		}
	}
	for _, s := range in.suspects {
		if s.Severity >= Error && s.role.tier() == 0 && !isChosen[s] && !s.chronic && start.Sub(s.First).Abs() < time.Minute {
			chosen = append(chosen, s)
		}
	}
	return chosen
}

// oddities are what can be quoted when there is no error: warnings and messages not seen before
// since the trouble began, or else new warnings that keep coming or that came with a site's outage.
func (in *inquiry) oddities() (chosen []*suspect) {
	for _, s := range in.suspects {
		if s.Severity >= Error || s.Severity == Debug || s.role.isBoilerplate() || s.role == probe || s.chronic {
			continue
		}
		if in.Began.IsZero() {
			keepsComing := s.New && s.ongoing && s.Count >= repeated && s.Last.Sub(s.First) > time.Second
			cameWithOutage := in.SiteFails && !in.WorkedAt.IsZero() && in.at(s.occurrences[0]).After(in.WorkedAt)
			if s.Severity == Warning && s.role != request && (keepsComing || cameWithOutage) {
				chosen = append(chosen, s)
			}
		} else if !s.First.Before(in.Began.Add(-leadTime)) && (s.Severity == Warning || s.New && s.role != request) {
			chosen = append(chosen, s)
		}
	}
	return chosen
}

func (in *inquiry) summarise(chosen []*suspect) *Errors {
	// A failed request is often in both an access log and an error log, so tiers are not added up.
	var counts [3]int
	var failingBy time.Time
	errors := Errors{Chronic: true}
	for _, s := range chosen {
		if s.Severity < Error || !s.ongoing || in.Down && in.Now.Sub(s.Last) > recently {
			continue
		}
		counts[s.role.tier()] += s.Count
		if errors.Since.IsZero() || s.First.Before(errors.Since) {
			errors.Since, errors.Earlier = s.First, s.Earlier
		}
		failingBy = earlier(failingBy, s.FailingBy)
		errors.Last = later(errors.Last, s.Last)
		errors.New, errors.Chronic = errors.New || s.New, errors.Chronic && s.chronic
		errors.Approximate = errors.Approximate || s.Approximate
	}
	if errors.Count = slices.Max(counts[:]); errors.Count == 0 {
		return nil
	}
	errors.Undated = !failingBy.IsZero() && !errors.Since.Before(failingBy)
	errors.Earlier = errors.Earlier || errors.Undated
	return &errors
}

// quote keeps the most telling groups, and orders them for reading.
func (in *inquiry) quote(chosen []*suspect) (groups []Group, omitted int) {
	byTime := func(a, b *suspect) int { return a.first - b.first }
	slices.SortFunc(chosen, byTime)
	chosen = withoutSyslogCopies(chosen)
	merit := map[*suspect]int{}
	hasError := map[Source]bool{}
	specific := cmp.Or(firstNaming(chosen, "/dev/"), firstNaming(chosen, "/"))
	var reason *suspect
	for _, s := range chosen {
		if s.Rank = in.rankOf(s); s.Rank < Consequence && (reason == nil || s.Compare(reason.Group) < 0) {
			reason = s
		}
		merit[s] = s.merit(!hasError[s.Source], s == specific)
		hasError[s.Source] = hasError[s.Source] || s.Severity >= Error
	}
	merit[reason] = -1
	// Of many last words, the very last usually gives the reason.
	slices.SortStableFunc(chosen, func(a, b *suspect) int {
		if merit[a] == merit[b] && a.lastWords && b.lastWords {
			return b.last - a.last
		}
		return cmp.Compare(merit[a], merit[b])
	})
	omitted = max(0, len(chosen)-maxExcerpt)
	chosen = chosen[:len(chosen)-omitted]
	slices.SortFunc(chosen, byTime)
	for _, s := range chosen {
		groups = append(groups, s.Group)
	}
	if n := len(in.life.exits); in.Down && n > 0 && len(groups) < maxExcerpt {
		groups = append(groups, in.exitReport(in.life.exits[n-1]))
	}
	return groups, omitted
}

// firstNaming returns the first error that names a path below a directory, or nil. Among many
// symptoms, that is the likeliest to give the cause.
func firstNaming(chosen []*suspect, directory string) *suspect {
	var c classifier
	for _, s := range chosen {
		if s.Severity < Error || s.role.tier() > 0 {
			continue
		}
		line, _, _ := strings.Cut(s.Example.redacted, "\n")
		c.tokenise(line)
		for i, t := range c.tokens {
			if strings.HasPrefix(t.text, directory) && strings.Count(t.text, "/") > 1 && !c.isVariable(i) {
				return s
			}
		}
	}
	return nil
}

// merit is lowest for what is quoted first: answers to a probe, the first failure of each source,
// the most specific one, then the last words.
func (s *suspect) merit(firstOfSource, mostSpecific bool) int {
	isError := s.Severity >= Error
	givesReason := isError && s.role.tier() == 0
	return slices.Index([]bool{
		s.AnswersProbe,
		givesReason && firstOfSource,
		mostSpecific,
		isError && s.lastWords,
		s.lastWords,
		givesReason && s.Count >= repeated,
		isError && firstOfSource,
		isError,
		s.New,
		true,
	}, true)
}

// exitReport groups the exits of the current series that are like the last.
func (in *inquiry) exitReport(last int) (g Group) {
	for _, i := range in.life.exits {
		if in.suspectAt(i) == in.suspectAt(last) {
			g.add(in.entries[i])
		}
	}
	g.Latest, g.Rank = in.entries[last].Text, boilerplate
	return g
}

func withoutSyslogCopies(chosen []*suspect) []*suspect {
	inJournal := map[uint64]bool{}
	for _, s := range chosen {
		inJournal[s.template] = inJournal[s.template] || s.Source.Kind == Journal
	}
	return slices.DeleteFunc(chosen, func(s *suspect) bool { return s.Source.Program != "" && inJournal[s.template] })
}
