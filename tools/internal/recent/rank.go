package recent

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/internal/services"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

const (
	mostLeads = 8
	// bootTime is how long services take to start after a boot.
	bootTime = 3 * time.Minute
)

// evidence is what was read about one host.
type evidence struct {
	host     services.Host
	now      time.Time
	listing  listing
	packages []parse.PackageChange
}

func (e evidence) leads(focus Focus) Result {
	subject := subjectOf(focus.Service)
	runs := e.packageRuns(subject)
	leads := slices.Concat(show.Each(runs, func(r packageRun) Lead { return r.Lead }), e.restarts(focus.Service), e.files(subject, runs))
	leads = slices.DeleteFunc(leads, func(l Lead) bool { return e.now.Sub(l.At) > Window })
	result := best(leads, cmp.Or(focus.At, e.now))
	result.Gaps = e.unsearched(focus.Service)
	return result
}

func (e evidence) restarts(focus *services.Service) (leads []Lead) {
	for _, s := range e.host.Services {
		related := focus != nil && s.Kind == focus.Kind && s.Unit == focus.Unit
		afterBoot := !e.host.BootedAt.IsZero() && s.StartedAt.Sub(e.host.BootedAt) > bootTime
		onDemand := slices.ContainsFunc(s.Ports, func(p services.Port) bool { return p.Activated })
		if afterBoot && s.State == services.Running && !onDemand && (related || !s.Plumbing) {
			leads = append(leads, Lead{Kind: Restart, At: s.StartedAt, Service: s.Name, Related: related})
		}
	}
	return leads
}

// best ranks related leads first, then by closeness to the trouble. Each kind keeps its best lead.
func best(leads []Lead, trouble time.Time) Result {
	distance := func(l Lead) time.Duration {
		if late := l.At.Sub(trouble); late > 0 {
			return 10 * late // what came afterwards is more often a repair than a cause
		}
		return trouble.Sub(l.At)
	}
	unrelated := func(l Lead) int { return show.Either(l.Related, 0, 1) }
	slices.SortStableFunc(leads, func(a, b Lead) int {
		return cmp.Or(unrelated(a)-unrelated(b), cmp.Compare(distance(a), distance(b)))
	})
	firsts := map[Kind]int{}
	for i, l := range slices.Backward(leads) {
		firsts[l.Kind] = i
	}
	var result Result
	room := mostLeads - len(firsts)
	for i, l := range leads {
		switch {
		case firsts[l.Kind] == i:
		case room > 0:
			room--
		default:
			result.Omitted++
			continue
		}
		result.Leads = append(result.Leads, l)
	}
	return result
}

// A subject recognises the names that belong to a service.
type subject struct {
	stems     []string
	directory string // of its Compose project
	container bool
}

// stemPattern matches the letters that a name begins with, as php in php8.4-fpm.
var stemPattern = regexp.MustCompile(`^[a-z]{3,}`)

func stemOf(name string) string { return stemPattern.FindString(strings.ToLower(name)) }

func subjectOf(s *services.Service) (sub subject) {
	if s == nil {
		return sub
	}
	if s.Container != nil {
		return subject{[]string{string(s.Kind), "containerd"}, s.Container.WorkingDir, true}
	}
	for _, name := range append([]string{s.Name}, s.Programs...) {
		if stem := stemOf(name); stem != "" {
			sub.stems = append(sub.stems, stem)
		}
	}
	return sub
}

// names reports whether a package, file or directory is named after the service.
func (sub subject) names(name string) bool {
	stem := stemOf(name)
	return slices.ContainsFunc(sub.stems, func(own string) bool {
		return stem == own || stem == "lib"+own || stem == own+"d" || stem+"d" == own
	})
}

func (sub subject) owns(path string) bool {
	if sub.container && !below(path, "/etc") {
		return below(path, sub.directory)
	}
	_, belowTop, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/") // /home is not Home Assistant's
	return below(path, sub.directory) || slices.ContainsFunc(strings.Split(belowTop, "/"), sub.names)
}

func below(path, directory string) bool {
	return directory != "" && strings.HasPrefix(path+"/", strings.TrimSuffix(directory, "/")+"/")
}
