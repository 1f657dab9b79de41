package recent

import (
	"cmp"
	"path"
	"slices"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A packageRun is one run of a package manager, and the time in which it wrote files.
type packageRun struct {
	Lead
	from, until time.Time
}

func (r packageRun) wrote(at time.Time) bool { return !at.Before(r.from) && !at.After(r.until) }

func isPackageDatabase(file string) bool {
	return path.Base(file) == "rpmdb.sqlite" || file == "/lib/apk/db/installed" || file == "/usr/lib/apk/db/installed"
}

func (e evidence) packageRuns(sub subject) (runs []packageRun) {
	const pause = 5 * time.Minute
	changes := slices.Clone(e.packages)
	slices.SortStableFunc(changes, func(a, b parse.PackageChange) int { return cmp.Compare(a.At, b.At) })
	for _, c := range changes {
		at, err := time.ParseInLocation(time.DateTime, c.At, cmp.Or(e.listing.zone, time.UTC))
		if err != nil || c.Action == "purge" { // a removal comes first
			continue
		}
		if at = at.UTC(); len(runs) == 0 || at.Sub(runs[len(runs)-1].At) > pause {
			runs = append(runs, packageRun{Lead: Lead{Kind: Packages}, from: at.Add(-5 * time.Second)})
		}
		run := &runs[len(runs)-1]
		run.Packages = append(run.Packages, packageOf(c))
		// Packages are configured after the last one was unpacked.
		run.At, run.until = at, at.Add(min(20*time.Second+time.Duration(len(run.Packages))*2*time.Second, pause))
	}
	for i := range runs {
		run := &runs[i]
		rank := func(p Package) int { return show.Either(sub.names(p.Name), 0, 1) }
		slices.SortStableFunc(run.Packages, func(a, b Package) int { return rank(a) - rank(b) })
		run.Related = sub.names(run.Packages[0].Name)
	}
	for _, f := range e.listing.entries {
		if isPackageDatabase(f.path) { // written when the run ends
			runs = append(runs, packageRun{Lead{Kind: Packages, At: f.modified}, f.modified.Add(-time.Minute), f.modified.Add(5 * time.Second)})
		}
	}
	return runs
}

func packageOf(c parse.PackageChange) Package {
	p := Package{c.Name, c.From, c.To}
	switch c.Action {
	case "install": // From is the version whose configuration files remain
		p.From = ""
	case "remove":
		p.To = ""
	}
	return show.Cleaned(p)
}
