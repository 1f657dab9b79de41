package main

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/session"
	"pvelens/tools/topics/find"
	"pvelens/tools/userinput"
)

var (
	plainWord      = regexp.MustCompile(`^[A-Za-z][\w-]*$`)
	nameSeparators = strings.NewReplacer("-", "", "_", "")
)

// resolveForHint is resolve for a name that the command's own search has not found. Only a machine or a thing
// of the command's kind could still change its answer, and it has just read those. Searching the services of
// every machine takes longer than the command itself, so that is left out for an unfamiliar word.
func (n namedCommand) resolveForHint(name string) ([]find.Referent, error) {
	hasListedContainers := isInsideMachine(n.lists) || n.asksAbout == userinput.KindStack
	knowsOtherKinds := n.asksAbout != "" && n.seen(n.c, userinput.KindService) != nil && n.seen(n.c, userinput.KindContainer) != nil
	if !hasListedContainers && !knowsOtherKinds || !plainWord.MatchString(name) || n.isFamiliar(name) {
		return n.resolve(name)
	}
	if fate := find.Recall(n.c.Context(), n.lastEnv.Load(), n.profile, name); fate != nil {
		return nil, fate
	}
	return nil, errNotTaken
}

// isFamiliar reports whether a word is part of a name that this command or an earlier one has seen.
func (n namedCommand) isFamiliar(word string) bool {
	f := n.lastFleet()
	if f == nil || slices.ContainsFunc(f.Dockers, func(host *session.Entry) bool { return host.IsNamed(word) }) {
		return true
	}
	simplified := func(name string) string { return nameSeparators.Replace(strings.ToLower(name)) }
	names := slices.Concat(n.seen(n.c), n.seen(n.c, onlyCompleted...), f.Profile.BackupServers)
	return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(simplified(name), simplified(word)) })
}
