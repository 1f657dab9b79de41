package tools

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// Access says which profiles a server's client may use, and applies each profile's tools and
// without settings to its calls.
type Access struct {
	Env *session.Env
	// Only lists the permitted profiles. Nil permits all.
	Only []string
	// Default is the server's profile, if it is known at startup.
	Default string
	// OverrideTools is set when the server's own tool list replaces that of Default.
	OverrideTools bool
}

// Open opens the profile that a client asks for; "" is its default.
func (a Access) Open(name string) (*session.Fleet, error) {
	switch {
	case a.Only == nil || slices.Contains(a.Only, cmp.Or(name, a.Default)):
		return a.Env.Fleet(cmp.Or(name, a.Default))
	case name == "" && len(a.Only) > 0:
		return a.Env.Fleet(a.Only[0])
	}
	return nil, session.Errorf(show.Refused, "this token may not use profile %s", show.Quote(name)).
		WithHint("its profiles: %s", strings.Join(a.Only, ", "))
}

// Permits reports whether a tool may be called on a profile.
func (a Access) Permits(p *profiles.Profile, t toolkit.Tool) bool {
	if a.Only != nil && !slices.Contains(a.Only, p.Name) || !t.WorksIn(p) {
		return false
	}
	only := p.Tools
	if a.OverrideTools && p.Name == a.Default {
		only = nil
	}
	offered, err := Offered(only, p.Without)
	return err == nil && toolkit.Named(offered, t.Name) != nil
}

// Restrict returns the tools with an access check before each call.
// The returned Env knows only the permitted profiles, for completions.
func (a Access) Restrict(offered []toolkit.Tool) ([]toolkit.Tool, *session.Env) {
	view := &session.Env{
		Version:  a.Env.Version,
		Tools:    show.Each(offered, func(t toolkit.Tool) string { return t.Name }),
		Profiles: a.Env.Profiles,
		Progress: a.Env.Progress,
		Fleets:   map[string]*session.Fleet{},
		Open: func(string) (*session.Backend, error) {
			return nil, session.Errorf(show.Internal, "a profile was opened without an access check")
		},
	}
	if a.Only != nil {
		view.Profiles = func() []string { return slices.Clone(a.Only) }
	}
	return show.Each(offered, func(t toolkit.Tool) toolkit.Tool {
		return toolkit.Wrap(t, func(run toolkit.Runner) toolkit.Runner { return a.guard(t, run, view) })
	}), view
}

func (a Access) guard(t toolkit.Tool, run toolkit.Runner, view *session.Env) toolkit.Runner {
	return func(ctx context.Context, _ *session.Env, raw json.RawMessage, listView *column.View) (show.Tabler, error) {
		args, name, err := toolkit.ProfileArgument(raw)
		if err != nil {
			return nil, err
		}
		f, err := a.Open(name)
		if err != nil {
			return nil, err
		}
		if !t.WorksIn(f.Profile) {
			return nil, toolkit.BeyondReports(f.Profile)
		}
		if !a.Permits(f.Profile, t) {
			return nil, session.Errorf(show.Refused, "%s is disabled in profile %s", t.Name, f.Profile.Name).
				WithHint("see the profile's tools and without settings")
		}
		view.Mu.Lock()
		view.Fleets[f.Profile.Name] = f
		view.Mu.Unlock()

		// The tool gets the name that was checked, not the one that the client sent.
		args["profile"], _ = json.Marshal(f.Profile.Name)
		if raw, err = json.Marshal(args); err != nil {
			return nil, err
		}
		if toolkit.DescribesAccess(t) {
			return run(ctx, view, raw, listView)
		}
		return run(ctx, a.Env, raw, listView)
	}
}
