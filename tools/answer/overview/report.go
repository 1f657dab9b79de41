package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
)

// A Report describes a homelab, or one subject in it.
type Report struct {
	show.Answer
	// Subject is the ID of the item that was asked about.
	Subject      topology.ID `json:"subject,omitempty"`
	OpenProblems int         `json:"open_problems"`

	// OnlyBackupsOf names the guests of which no backup was found that is available without the subject.
	OnlyBackupsOf     []string `json:"only_backups_of,omitempty"`
	MoreOnlyBackupsOf int      `json:"more_only_backups_of,omitempty"`

	SitesThatStop        []string     `json:"sites_that_stop,omitempty"`
	MoreSitesThatStop    int          `json:"more_sites_that_stop,omitempty"`
	SitesThatMayFail     []string     `json:"sites_that_may_fail,omitempty"`
	MoreSitesThatMayFail int          `json:"more_sites_that_may_fail,omitempty"`
	NeededBy             []dependency `json:"needed_by,omitzero"`
	MoreNeededBy         int          `json:"more_needed_by,omitempty"`
	DependsOn            []dependency `json:"depends_on,omitzero"`
	MoreDependsOn        int          `json:"more_depends_on,omitempty"`

	Machines     []machine `json:"machines,omitempty"`
	MoreMachines int       `json:"more_machines,omitempty"`
	Storages     []storage `json:"storages,omitempty"`
	MoreStorages int       `json:"more_storages,omitempty"`
	// Dependencies are those among the things listed, apart from those within a stack.
	Dependencies     []dependency `json:"dependencies,omitempty"`
	MoreDependencies int          `json:"more_dependencies,omitempty"`

	NotInspected     []string              `json:"not_inspected,omitempty"`
	MoreNotInspected int                   `json:"more_not_inspected,omitempty"`
	Skipped          []judge.SkippedChecks `json:"skipped,omitempty"`
	Notes            []string              `json:"notes"`
}

type machine struct {
	Name string `json:"name"`
	// Node is left out if there is only one.
	Node     string         `json:"node,omitempty"`
	State    topology.State `json:"state,omitempty"`
	Address  string         `json:"address,omitempty"`
	Size     string         `json:"size,omitempty"`
	Networks []string       `json:"networks,omitempty"`
	Backup   string         `json:"backup,omitempty"`
	Problems int            `json:"open_problems,omitempty"`
	// OnBoot is given only if it is false, and HA does not manage the guest.
	OnBoot *bool `json:"onboot,omitempty"`
	// Contains counts what a summary does not list.
	Contains string    `json:"contains,omitempty"`
	Sites    []string  `json:"sites,omitempty"`
	Services []service `json:"services,omitempty"`
	Stacks   []stack   `json:"stacks,omitempty"`

	condition model.Condition
}

type stack struct {
	Name     string    `json:"name"`
	Runtime  string    `json:"runtime,omitempty"`
	Services []service `json:"services"`

	condition model.Condition
}

type service struct {
	Name    string `json:"name"`
	Runtime string `json:"runtime,omitempty"`
	Address string `json:"address,omitempty"`
	// State is left out if it is up.
	State     string   `json:"state,omitempty"`
	Ports     []uint16 `json:"ports,omitempty"`
	UDPPorts  []uint16 `json:"udp_only_ports,omitempty"`
	MorePorts int      `json:"more_ports,omitempty"`
	Image     string   `json:"image,omitempty"`
	Sites     []string `json:"sites,omitempty"`
	// Needs are those within its stack, and MayNeed the inferred ones.
	Needs   []string `json:"needs,omitempty"`
	MayNeed []string `json:"may_need,omitempty"`

	condition model.Condition
}

type storage struct {
	Name     string         `json:"name"`
	Node     string         `json:"node,omitempty"`
	Type     string         `json:"type"`
	State    topology.State `json:"state"`
	Size     string         `json:"size,omitempty"`
	Problems int            `json:"open_problems,omitempty"`

	condition model.Condition
}

type dependency struct {
	Server      string          `json:"server"`
	Role        topology.Role   `json:"role"`
	Source      topology.Source `json:"source"`
	Clients     []string        `json:"clients"`
	MoreClients int             `json:"more_clients,omitempty"`
	Detail      string          `json:"detail,omitempty"`
	Effect      topology.Effect `json:"effect,omitempty"`
	Indirect    bool            `json:"indirect,omitempty"`
}

// Tables implements [show.Tabler].
func (r *Report) Tables() []show.Table {
	tables := []show.Table{{Title: r.InShort}}
	section := func(title string, notes []string, more int) {
		if more > 0 {
			notes = append(notes, "  "+show.More(more, ""))
		}
		if len(notes) > 0 {
			tables = append(tables, show.Table{Title: title, Notes: notes})
		}
	}
	tables = append(tables, show.Each(r.Machines, machine.table)...)
	section("", nil, r.MoreMachines)
	section("Storages", show.Each(r.Storages, func(s storage) string {
		return "  " + show.Join(" on ", show.ID(s.Name), s.Node) + "\t" + show.Join(", ", show.ID(s.Type), s.condition.Warning(), s.Size, count(s.Problems, "problem"))
	}), r.MoreStorages)
	section("Dependencies", dependencyNotes(r.Dependencies), r.MoreDependencies)
	for i := range tables {
		tables[i].WideOnly = "sizes, backups, ports, storages, dependencies"
	}
	if r.Subject == "" {
		tables[0] = r.summary()
	} else {
		tables = append(r.impactTables(), tables[1:]...)
	}
	section("Not inspected", show.Beside("", append(show.Texts(r.Skipped), r.NotInspected...)...), r.MoreNotInspected)
	section("", r.Notes, 0)
	return tables
}

// summary has a row for each machine, and for each storage that has a problem.
func (r *Report) summary() show.Table {
	rows := slices.Clone(r.Machines)
	for _, s := range show.Only(r.Storages, func(s storage) bool { return s.Problems > 0 }) {
		rows = append(rows, machine{Name: "storage " + show.ID(s.Name), Node: s.Node, State: s.State, Problems: s.Problems, condition: s.condition})
	}
	rows = show.ProblemsFirst(rows, func(m machine) bool { return m.Problems > 0 || m.State == topology.Unknown })
	rows = show.ProblemsFirst(rows, func(m machine) bool { return m.State == topology.Down || m.State == topology.Degraded })
	t := column.Table(r.InShort, rows, column.List[machine]{
		{Name: "name"}, {Name: "node"},
		{Name: "state", Value: func(m machine) string {
			return show.Join(", ", m.condition.Text(), count(m.Problems, "problem"))
		}},
		{Name: "address"},
		{Name: "runs", Value: func(m machine) string {
			stacks := show.Each(m.Stacks, func(s stack) string { return show.ID(s.Name) })
			services := show.Each(m.Services, func(s service) string { return show.ID(s.Name) })
			return cmp.Or(strings.Join(append(stacks, services...), ", "), m.Contains)
		}},
	})
	t.KeyColumns = []string{"name", "node", "state", "address", "runs"}
	t.WholeColumns = []string{"state", "name"}
	return t.Noted(show.More(r.MoreMachines, "machines"), "For one of them, run `pvelens show NAME`; for the problems, `pvelens status`.")
}

func (m machine) table() show.Table {
	t := show.Table{Title: show.Join(": ", show.Join(" on ", m.Name, m.Node), show.Join(", ", m.condition.Phrase(), m.Address, count(m.Problems, "problem")))}
	add := func(label string, lines ...string) {
		if len(lines) > 0 && lines[0] != "" {
			t.Notes = append(t.Notes, show.Beside(fmt.Sprintf("  %-8s", label), lines...)...)
		}
	}
	add("size", m.Size)
	add("network", m.Networks...)
	add("at boot", show.If(m.OnBoot != nil, "does not start"))
	add("backup", m.Backup)
	add("contains", m.Contains)
	add("sites", m.Sites...)
	add("services", serviceLines(m.Services)...)
	for _, s := range m.Stacks {
		add("stack "+qualified(show.ID(s.Name), s.Runtime, s.condition.Warning()), serviceLines(s.Services)...)
	}
	return t
}

func serviceLines(list []service) (lines []string) {
	for _, s := range list {
		ports := strings.Join(show.Each(s.Ports, func(port uint16) string { return fmt.Sprint(":", port) }), " ")
		for _, port := range s.UDPPorts {
			ports = show.Join(" ", ports, fmt.Sprint(":", port, "/udp"))
		}
		lines = append(lines, show.Join(" ", qualified(show.ID(s.Name), s.Runtime, s.condition.Warning()), s.Address, ports, show.More(s.MorePorts, "")))
		if s.Image != "" {
			lines = append(lines, "  image "+s.Image)
		}
		lines = append(append(lines, model.Prefixed("  ", s.Sites)...), model.Prefixed("  needs ", s.Needs)...)
		lines = append(lines, model.Prefixed("  may need ", s.MayNeed)...)
	}
	return lines
}

func dependencyNotes(list []dependency) (notes []string) {
	for _, d := range list {
		how := show.Join(", ", show.If(d.Indirect, "indirect"), string(d.Source), d.Detail)
		clients := show.Join(" ", strings.Join(d.Clients, ", "), show.More(d.MoreClients, ""))
		label := show.If(d.Source == topology.Inferred, "perhaps ") + "for"
		notes = append(notes, "  "+string(d.Role)+"\t"+d.Server+"; "+how, "    "+label+"\t"+clients)
	}
	return notes
}

func unusual(state topology.State) string { return show.If(state != topology.Up, string(state)) }

func count(n int, what string) string { return show.If(n > 0, show.Many(n, what)) }
