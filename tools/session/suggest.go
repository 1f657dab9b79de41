package session

import (
	"slices"
	"strings"

	"pvelens/tools/show"
)

// ProfileFlags returns the flags that select the session's profile in a suggested pvelens
// command. The only configured profile needs none.
func (s *Session) ProfileFlags() []string {
	if s.Env.Recording != "" {
		return []string{"--replay", s.Env.Recording}
	}
	type key struct{}
	flags, _ := Once(s, key{}, func() ([]string, error) {
		const demo = "demo"
		name := s.Profile.Name
		hasOthers := slices.ContainsFunc(s.Env.ProfileNames(name), func(other string) bool {
			return other != name && other != demo
		})
		if s.Source == demo || (s.Source == "" && hasOthers) {
			return []string{"--profile", name}, nil
		}
		return nil, nil
	})
	return flags
}

// InitCommand returns the command that changes the session's profile. The flags must need no quotes.
func (s *Session) InitCommand(flags string) string {
	line := "pvelens init " + flags
	if s.Source != "" { // init changes neither the demo nor a recording
		return line
	}
	return show.Join(" ", line, strings.Join(s.ProfileFlags(), " ")) // a profile's name needs no quotes
}
