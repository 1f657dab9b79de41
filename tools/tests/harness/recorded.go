package harness

import (
	"io/fs"
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/recording"
)

// RecordedNames lists the scenarios that have an archive for each machine, sorted.
func RecordedNames() []string {
	entries, err := fs.ReadDir(scenarios.Files, ".")
	if err != nil {
		panic(err)
	}
	var names []string
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names
}

// onHeimlabor are recordings of heimlabor's node pve1 at another moment:
// what they do not hold is as there.
var onHeimlabor = map[string]time.Time{
	"agent-trouble":  fixtures.HeimlaborClock,
	"pvestatd-stale": fixtures.HeimlaborClock,
	"noquorum":       time.Date(2026, 11, 29, 16, 50, 53, 0, time.UTC),
	"noquorum-6min":  time.Date(2026, 11, 29, 16, 55, 45, 0, time.UTC),
	"pvestatd-dead":  fixtures.HeimlaborClock,
	"vm-paused":      fixtures.HeimlaborClock,
}

// Recorded returns heimlabor or one of [RecordedNames]. It panics for any other name.
func Recorded(name string) fixtures.Scenario {
	if name == "heimlabor" {
		return fixtures.Heimlabor()
	}
	if clock, ok := onHeimlabor[name]; ok {
		return variant(name, clock)
	}
	entries, err := fs.ReadDir(scenarios.Files, name)
	if err != nil {
		panic("no scenario " + name + "; there are " + strings.Join(RecordedNames(), ", "))
	}
	s := fixtures.Scenario{Name: name, Clock: fixtures.HeimlaborClock}
	for _, e := range entries {
		machine := strings.TrimSuffix(e.Name(), ".txtar")
		m := fixtures.Machine{Name: machine, Role: allowlist.PVE, Source: scenarioSource(name, machine, nil)}
		switch name {
		case "docker-hosts":
			m.Role = allowlist.Docker
		case "pmxcfs-down":
			m.Source = withoutPmxcfs{m.Source}
		}
		s.Machines = append(s.Machines, m)
	}
	return s
}

// scenarioSource answers from the archive of one machine of a scenario, and from
// fallback for what it does not hold.
func scenarioSource(scenario, machine string, fallback fixtures.Source) fixtures.Source {
	return recording.Recorded(scenarios.Open(scenario+"/"+machine+".txtar"), ".", fallback)
}

// SourceOf returns the source of a machine of a scenario.
func SourceOf(s fixtures.Scenario, machine string) fixtures.Source {
	return s.Machines[slices.IndexFunc(s.Machines, func(m fixtures.Machine) bool { return m.Name == machine })].Source
}

func variant(name string, clock time.Time) fixtures.Scenario {
	s := fixtures.Heimlabor()
	s.Name, s.Clock = name, clock
	s.Machines[0].Source = scenarioSource(name, "pve1", fixtures.HeimlaborPVE1())
	return s
}

// withoutPmxcfs is a node whose cluster filesystem is down: every Perl tool dies
// with the same words, whatever it was asked.
type withoutPmxcfs struct{ fixtures.Source }

func (s withoutPmxcfs) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	switch c.Argv()[0] {
	case "/usr/sbin/pct", "/usr/sbin/qm", "/usr/bin/pvesh":
		list, err := allowlist.Check(allowlist.PVE, "/usr/sbin/pct", "list")
		if err != nil {
			panic(err)
		}
		return s.Source.Answer(list)
	}
	return s.Source.Answer(c)
}
