package setup

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/collect/gates"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// Capabilities is the answer of capabilities: what this pvelens can ask, and
// how far its rights reach on each host.
type Capabilities struct {
	show.Answer
	ReadOnly        bool           `json:"read_only"`
	Items           []model.Access `json:"items"`
	MoreItems       int            `json:"more_items,omitempty"`
	Tools           []string       `json:"tools"`
	Profiles        []string       `json:"profiles"`
	Version         string         `json:"version"`
	AllowlistSHA256 string         `json:"allowlist_sha256"`
}

func (c *Capabilities) Tables() []show.Table {
	return []show.Table{column.Table("The profile has "+show.Many(len(c.Items), "SSH destination")+".", c.Items, column.List[model.Access]{
		{Name: "ssh_destination", Header: "host"}, {Name: "node"}, {Name: "role"}, {Name: "level"},
		{Name: "commands", Right: true, Value: func(a model.Access) string { return fmt.Sprintf("%d/%d", a.FormsWorking, a.FormsTotal) }},
		{Name: "missing", Value: func(a model.Access) string {
			missing := show.Each(a.Missing[:min(8, len(a.Missing))], func(m model.MissingForm) string { return m.Form })
			return strings.Join(append(missing, show.More(len(a.Missing)-8, "")), " ")
		}},
	}).Noted(fmt.Sprintf("version %s, allowlist sha256 %s, %d read-only tools", c.Version, c.AllowlistSHA256, len(c.Tools)))}
}

type capabilitiesIn struct{ toolkit.Common }

// CapabilitiesTool is the tool capabilities.
var CapabilitiesTool = toolkit.Define("capabilities", "Show permissions and access",
	"Lists the available tools and profiles, and the privileges pvelens has on each host (root, sudo, gate or www-data). "+
		"Use it to learn what can be inspected, or why a result is incomplete. It does not report cluster health.",
	toolkit.Policy[capabilitiesIn, *Capabilities]{MaxBytes: toolkit.MaxConcise / 2, FirstToGo: "Items.Missing:6", DescribesAccess: true},
	func(s *session.Session, _ capabilitiesIn) (*Capabilities, error) {
		rows := concurrent.Each(slices.Concat(s.Nodes, s.Dockers, s.BackupServers), func(e *session.Entry) model.Access { return accessOf(s, e) })
		show.Sort(rows, func(a, b model.Access) int { return cmp.Compare(a.SSHDestination, b.SSHDestination) })
		return &Capabilities{
			Version: s.Env.Version, AllowlistSHA256: allowlist.Hash(), ReadOnly: true,
			Tools: s.Env.Tools, Profiles: s.Env.ProfileNames(s.Profile.Name), Items: rows,
		}, nil
	})

// access finds out how far the rights on a host reach, by reading.
func accessOf(s *session.Session, e *session.Entry) model.Access {
	a := model.Access{SSHDestination: e.Dest, Role: string(e.Role), Missing: []model.MissingForm{}}
	r, err := rightsOf(s, e)
	if err != nil {
		s.Miss(e.Dest, err)
		a.Level = "none"
	}
	a.Node = e.Node()
	a.Cluster = r.cluster
	within, missing := r.forms(e.Role)
	a.FormsTotal = len(within) + len(missing)
	if err == nil { // else the problem says why; no form is missing for want of rights
		a.Level, a.FormsWorking, a.Missing = levelOf(s, r), len(within), append(a.Missing, missing...)
	}
	return a
}

// A reach is how far the rights on a host go, and why no further.
type reach struct {
	files, root bool
	why         *session.Error
	allow       []allowlist.Reach // what the profile says, and the gate
	cluster     string
	logs        bool // the profile allows some logs
}

// needs says what a form lacks: a wider allow, or rights. "" is nothing.
func (r reach) needs(f allowlist.Form) string {
	for _, allow := range r.allow {
		if f.Within(allow) != nil {
			return fmt.Sprintf("allow = %q", f.Needs(allow))
		}
	}
	if f.Rights == allowlist.WWWData && !r.files || f.Rights == allowlist.Root && !r.root {
		return string(f.Rights)
	}
	return ""
}

// forms are those for a host: within the reach, and what the others lack.
func (r reach) forms(role allowlist.Role) (within []allowlist.Form, missing []model.MissingForm) {
	for _, f := range allowlist.Forms() {
		if !f.SentTo(role) || f.ID == allowlist.ClientOnly || f.ID == "gate-version" {
			continue
		}
		if f.ReadsLogs() && !r.logs {
			continue
		}
		if role == allowlist.PBS && f.ID == "node-packages" {
			continue // only a fallback there; package-states covers it
		}
		if needs := r.needs(f); needs == "" {
			within = append(within, f)
		} else {
			missing = append(missing, model.MissingForm{Form: f.ID, Needs: needs, Gives: f.Why})
		}
	}
	return within, missing
}

func levelOf(s *session.Session, r reach) string {
	switch {
	case r.root && s.Profile.Become != "none":
		return s.Profile.Become
	case r.root:
		return "root"
	case r.files:
		return "www-data"
	}
	return "any"
}

// lacks notes an error of one of the codes: it says that rights are missing. Another one
// is given back.
func (r *reach) lacks(err error, codes ...show.Code) error {
	if err == nil || !slices.Contains(codes, session.AsError(err).Code) {
		return err
	}
	r.why = session.AsError(err)
	return nil
}

// rightsOf tries one harmless form of each kind: echo, a read of the cluster's
// state, and pvestatd's log or a daemon that runs. An error means that not even echo
// works, or that a form fails for another reason than rights.
func rightsOf(s *session.Session, e *session.Entry) (r reach, err error) {
	r.allow, r.logs = []allowlist.Reach{allowlist.Reach(s.Profile.Allow)}, s.Logs().Access().Any()
	if _, err := s.Ask(s.Ctx, e, "probe"); err != nil {
		return r, err
	}
	if s.Profile.Become == string(allowlist.ViaGate) {
		if v, err := gates.Read(s, e); err == nil {
			r.allow = append(r.allow, v.Allow)
			if !v.IsCurrent() {
				s.Miss("", session.GateOutdated(e.Name()))
			}
		}
	}
	if e.Role == allowlist.PVE {
		members, err := inventory.Meet(s.Ctx, s, e)
		if err != nil {
			err = r.lacks(err, show.PermissionDenied)
			return r, err
		}
		r.files = true
		if members.Cluster != nil {
			r.cluster = show.Clean(members.Cluster.Name)
		}
	}
	if slices.Contains(r.allow, allowlist.Files) { // whose forms need no root
		return r, nil
	}
	host, err := s.HostOf(s.Ctx, e)
	if err != nil {
		return r, err
	}
	r.root = host.Target.User == "root"
	if e.Role == allowlist.Docker {
		err = dockerReach(s, e, &r)
		return r, err
	}
	if host.Become != allowlist.AsIs {
		needsRoot := "storage-reasons"
		if e.Role == allowlist.PBS {
			needsRoot = "pbs-config"
		} else if slices.Contains(r.allow, allowlist.Reports) {
			needsRoot = "processes"
		}
		_, err = s.Ask(s.Ctx, e, needsRoot)
		r.root = err == nil
	}
	err = r.lacks(err, show.PermissionDenied, show.Unsupported)
	return r, err
}

// dockerReach tries a daemon that runs. Where none does, only root is known to be
// let in.
func dockerReach(s *session.Session, e *session.Entry, r *reach) error {
	seen, err := guestos.ReadRuntimes(s, machines.At(e, nil))
	if err != nil {
		return err
	}
	if seen.Docker != parse.Present {
		r.why = session.Errorf(show.Unsupported, "no Docker daemon is running, and a query could start one")
		return nil
	}
	out, err := s.Exec(s.Ctx, e, "host-docker-version")
	r.root = err == nil && out.Exit == 0
	_ = r.lacks(err, show.PermissionDenied)
	return nil
}

// An AllowlistRow is one form of the allowlist, for programs.
type AllowlistRow struct {
	allowlist.Form
	Exits string `json:"exits"`
}

// AllowlistRows lists the forms of an access level.
func AllowlistRows(allow allowlist.Reach) []AllowlistRow {
	return show.Each(allowlist.FormsWithin(allow), func(f allowlist.Form) AllowlistRow { return AllowlistRow{f, f.Exits()} })
}
