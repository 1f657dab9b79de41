package allowlist

import (
	"fmt"
	resyntax "regexp/syntax"
	"slices"
	"strings"
	"testing"
)

func TestEveryLogPhraseHasARowNumber(t *testing.T) {
	if most := 1<<len(logErrorGrep) - 1; len(logPhrases) > most {
		t.Errorf("%d searches can number %d rows, not %d", len(logErrorGrep), most, len(logPhrases))
	}
}

// grep -o prints what a phrase matches, so a phrase must not match free text.
func TestLogPhrasesAreFixedText(t *testing.T) {
	var isFixed func(re *resyntax.Regexp) bool
	isFixed = func(re *resyntax.Regexp) bool {
		switch re.Op {
		case resyntax.OpAnyChar, resyntax.OpAnyCharNotNL, resyntax.OpStar, resyntax.OpPlus:
			return false
		case resyntax.OpCharClass:
			size := 0
			for bounds := range slices.Chunk(re.Rune, 2) {
				size += int(bounds[1]-bounds[0]) + 1
			}
			return size <= len("0123456789.")
		}
		return !slices.ContainsFunc(re.Sub, func(sub *resyntax.Regexp) bool { return !isFixed(sub) })
	}
	for _, phrase := range logPhrases {
		re, err := resyntax.Parse(phrase.Pattern, resyntax.Perl)
		if err != nil || !isFixed(re) {
			t.Errorf("%s is not fixed text (%v)", phrase.Class, err)
		}
	}
}

func TestGuestJournalCommandsPrintNoUnknownMessage(t *testing.T) {
	reviewed := []string{
		"--no-pager", "--quiet", "--output", "--output-fields", "--reverse", "--since", "--until",
		"--lines", "--case-sensitive", "--grep", "--identifier",
	}
	for _, f := range forms {
		if !f.EntersGuest() || f.ReadsLogs() || f.commands()[1][0] != "journalctl" {
			continue
		}
		args := f.commands()[1]
		for _, arg := range args {
			option, _, _ := strings.Cut(arg, "=")
			if strings.HasPrefix(option, "-") && !slices.Contains(reviewed, option) {
				t.Errorf("%s: option %s has not been reviewed", f.ID, option)
			}
		}
		if slices.Contains(args, journalGrep["qemu-kernel-log"]) {
			continue
		}
		limitsFields := slices.Contains(args, logErrorFields) || slices.Contains(args, unitFailureFields)
		if !limitsFields || !slices.Contains(args, "--output=json") {
			t.Errorf("%s prints messages", f.ID)
		}
		if !slices.Contains(args, fmt.Sprint("--lines=", LogSearchLimit)) {
			t.Errorf("%s does not stop at LogSearchLimit", f.ID)
		}
	}
}
