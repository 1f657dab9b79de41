package toolkit

import (
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// CompletionsOf offers the values of an argument that begin with prefix, from
// what this process has seen; it dials nothing. The slice is never nil.
func CompletionsOf(env *session.Env, argument, prefix string) []string {
	env.Mu.Lock()
	defer env.Mu.Unlock()
	out := []string{}
	for _, f := range env.Fleets {
		if names := f.Known.Load(); names != nil && (argument == "guest" || argument == "node") { // a client may lack the tools for others
			out = append(out, (*names)[argument]...)
		}
	}
	if argument == "profile" && env.Profiles != nil {
		out = env.Profiles()
	}
	if argument == "code" {
		out = show.Each(judge.Catalogue, func(r judge.Rule) string { return r.Code })
	}
	out = slices.DeleteFunc(out, func(v string) bool {
		return v == "" || len(v) < len(prefix) || !strings.EqualFold(v[:len(prefix)], prefix)
	})
	slices.Sort(out)
	return slices.Compact(out)
}
