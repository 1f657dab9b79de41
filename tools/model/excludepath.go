package model

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// An Archiver is the program that applies exclude-path patterns to a container backup.
// In tar a wildcard also matches "/", and a pattern that ends in "/" matches nothing.
// In rsync and the PBS client, wildcards stay within one name and a final "/" is allowed.
type Archiver int

const (
	ArchiverUnknown Archiver = iota
	// ArchiverTar writes files in stop mode.
	ArchiverTar
	// ArchiverRsyncAndTar writes files in suspend mode. Both programs apply the patterns.
	ArchiverRsyncAndTar
	// ArchiverTarMaybeRsync writes files in snapshot mode, which can fall back to suspend.
	ArchiverTarMaybeRsync
	// ArchiverPBS uploads to Proxmox Backup Server.
	ArchiverPBS
)

// PxarExcludes are the .pxarexclude files of a container, whose patterns the PBS client applies
// below their directories. The patterns are never read.
type PxarExcludes struct {
	Files     []string
	HasFailed bool
}

// Doubt says why a backup to Proxmox Backup Server may lack some of the directory src, or is "".
func (e PxarExcludes) Doubt(src string) string {
	for _, file := range e.Files {
		if dir, src := path.Dir(file), path.Clean(src); Below(src, dir) || Below(dir, src) {
			return show.ID(show.Clean(file)) + " may exclude some or all of it"
		}
	}
	return show.If(e.HasFailed, "the search for .pxarexclude files, which may exclude it, has failed")
}

// An exclusion says how much of a directory a pattern excludes.
type exclusion int

const (
	excludesNothing exclusion = iota
	mayExclude
	excludesAll
)

// Excludes returns BackupNo if the patterns exclude everything in the directory src,
// BackupUnknown if they may exclude some of it, and otherwise "". The reason names origin
// as the place where the patterns are set.
func (a Archiver) Excludes(patterns []string, origin, src string) (verdict, reason string) {
	for _, pattern := range patterns {
		setting := fmt.Sprintf("exclude-path %s in %s", show.ID(pattern), origin)
		switch a.match(pattern, src) {
		case excludesAll:
			return BackupNo, setting + " excludes it"
		case mayExclude:
			verdict = BackupUnknown
			reason = setting + " may exclude some or all of it"
		}
	}
	return verdict, reason
}

func (a Archiver) match(pattern, src string) exclusion {
	byName := matchGlob(strings.TrimSuffix(pattern, "/"), src, false)
	byTar := excludesNothing
	if !strings.HasSuffix(pattern, "/") {
		byTar = matchGlob(pattern, src, true)
	}
	switch {
	case a == ArchiverPBS:
		return byName
	case a == ArchiverRsyncAndTar:
		return max(byTar, byName)
	case a == ArchiverTar, byTar == byName, a == ArchiverTarMaybeRsync && byTar > byName:
		return byTar
	}
	return mayExclude
}

// A globToken matches one character or, if repeats is set, any number of them.
type globToken struct {
	matches func(rune) bool
	repeats bool
	rest    string // the pattern from this token on
}

// globSyntax splits a pattern into stars, bracket expressions, escapes and characters.
var globSyntax = regexp.MustCompile(`(?s)\*+|\[[!^]?\]?(?:\[:[a-z]+:\]|[^]])*\]|\\.|.`)

const maxGlobLength = 1024

func compileGlob(pattern string, wildcardsMatchSlash bool) (tokens []globToken, ok bool) {
	if len(pattern) > maxGlobLength {
		return nil, false
	}
	wildcard := func(r rune) bool { return wildcardsMatchSlash || r != '/' }
	for _, at := range globSyntax.FindAllStringIndex(pattern, -1) {
		text := pattern[at[0]:at[1]]
		token := globToken{matches: wildcard, rest: pattern[at[0]:]}
		switch text[0] {
		case '?':
		case '*':
			token.repeats = true
			if len(text) > 1 {
				token.matches = func(rune) bool { return true }
			}
		case '[':
			if members, negated := strings.CutPrefix(text, "[!"); negated {
				text = "[^" + members
			}
			class, err := regexp.Compile(text)
			if err != nil {
				return nil, false
			}
			token.matches = func(r rune) bool { return wildcard(r) && class.MatchString(string(r)) }
		default:
			literal := strings.TrimPrefix(text, `\`)
			token.matches = func(r rune) bool { return string(r) == literal }
		}
		tokens = append(tokens, token)
	}
	return tokens, true
}

// matchGlob runs the pattern over src, tracking every position in the pattern that the text
// so far can reach. A position that is still reachable after "src/" can match a file below
// it. A pattern without a leading slash can start after any slash.
func matchGlob(pattern, src string, wildcardsMatchSlash bool) exclusion {
	tokens, ok := compileGlob(pattern, wildcardsMatchSlash)
	if !ok || len(tokens) == 0 {
		return mayExclude
	}
	end := len(tokens)
	anchored := pattern[0] == '/'
	reached := make([]bool, end+1)
	reached[0] = anchored
	for _, r := range strings.TrimSuffix(src, "/") + "/" {
		if r == '/' && reached[end] {
			return excludesAll
		}
		next := make([]bool, end+1)
		next[0] = r == '/' && !anchored
		for i, token := range tokens {
			consumed := reached[i] && token.matches(r)
			if token.repeats {
				next[i] = next[i] || consumed
				next[i+1] = next[i]
			} else {
				next[i+1] = consumed
			}
		}
		reached = next
	}
	for i, token := range tokens {
		matchesEveryName := slices.Contains([]string{"*", "**", "?*", "*?"}, token.rest)
		if reached[i] && matchesEveryName {
			return excludesAll
		}
	}
	if slices.Contains(reached[:end], true) {
		return mayExclude
	}
	return excludesNothing
}
