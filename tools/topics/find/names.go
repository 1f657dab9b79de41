package find

import (
	"context"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// A Referent is something that a name stands for.
type Referent struct {
	Kind userinput.Kind
	// Argument names it to a tool, and Label to a person.
	Argument, Label string
	// IsGuess is set if the name only resembles it.
	IsGuess bool
	// Absence says what has become of it, if it is only remembered.
	Absence *session.Error
}

// Recall says what has become of a stack, container or guest that an earlier call saw, or returns nil. Unlike
// [Resolve], it searches no services.
func Recall(ctx context.Context, env *session.Env, profile, name string) *session.Error {
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{Profile: profile})
	if err != nil {
		return nil
	}
	defer s.Close()
	s.Tool = FindTool.Name                                      // for the audit log
	_, _ = collect.ReadInventoryIfAny(s, inventory.NeedConfigs) // without one, it still knows the Docker hosts
	return locate.Recall(s, show.Sought{Name: name})
}

// Resolve returns what a name stands for, followed by its guest or host and its node, if it has them.
func Resolve(ctx context.Context, env *session.Env, profile, name string) ([]Referent, error) {
	s, err := toolkit.OpenSession(env, ctx, toolkit.Common{Profile: profile})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	s.Tool = FindTool.Name // for the audit log
	_, match, err := lookup.FindNamed(s, inventory.Text(name))
	if err != nil {
		return nil, locate.Explain(s, err)
	}
	var chain []Referent
	switch m := match.Machine; {
	case m == nil:
	case m.Docker != nil:
		chain = []Referent{{Kind: userinput.KindHost, Argument: m.Docker.Dest, Label: m.Who}}
	case m.Guest != nil:
		chain = []Referent{{Kind: userinput.KindGuest, Argument: locate.Target{Machine: m}.Selector(), Label: m.Who}}
		fallthrough
	default:
		chain = append(chain, Referent{Kind: userinput.KindNode, Argument: show.Join("/", m.Cluster, m.Site.Node), Label: show.ID(m.Site.Node)})
	}
	if len(chain) == 0 || chain[0].Kind != match.Kind {
		chain = append([]Referent{{Kind: match.Kind, Argument: match.Name, Label: show.ID(match.Name)}}, chain...)
	}
	chain[0].IsGuess = match.IsGuess()
	chain = show.Each(chain, show.Cleaned)
	chain[0].Absence = match.Absence(s, name)
	return chain, nil
}
