package allowlist

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const shortArguments, shortBytes = 30, 1000

func isLong(f Form) bool {
	return len(f.Argv) > shortArguments || len(strings.Join(f.Argv, " ")) > shortBytes || slices.Contains(f.Argv, "-exec")
}

// A summary covers the long commands that read and print the same.
type summary struct {
	text     string
	commands []Form
}

func longSummaries(t *testing.T) (summaries []summary) {
	t.Helper()
	for _, f := range forms {
		if !isLong(f) {
			continue
		}
		text, err := summarise(f.Argv)
		if err != nil {
			t.Fatalf("%s is long and has no summary; see meanings_test.go: %v", f.ID, err)
		}
		switch {
		case f.ReadsLogs():
			text += "\nThis needs log access.\n"
		case searchesLogs(f):
			text += "\nOnly with log access can `{logs}` be `lib`. Otherwise it is `none`, so no rule for `/var/lib` or Docker's files applies.\n"
		}
		i := slices.IndexFunc(summaries, func(s summary) bool { return s.text == text })
		if i < 0 {
			i, summaries = len(summaries), append(summaries, summary{text: text})
		}
		summaries[i].commands = append(summaries[i].commands, f)
	}
	return summaries
}

func TestDocsLongCommands(t *testing.T) {
	var b strings.Builder
	count := 0
	for _, s := range longSummaries(t) {
		fmt.Fprintf(&b, "## %s\n\n| Command | Purpose | Starts |\n|---|---|---|\n", s.commands[0].ID)
		for _, f := range s.commands {
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", f.ID, f.Why, programsOf(f))
			count++
		}
		b.WriteString("\n" + s.text + "\n")
	}
	keepCurrent(t, "long-commands.md", "long-commands", fmt.Sprintf(
		"A command is long if it has more than %d arguments or %d bytes, or if it uses `find -exec`. That applies to %d of the %d commands.\n\n%s",
		shortArguments, shortBytes, count, len(forms), &b))
}

// programsOf lists the chain of programs of a command, and then those that its find starts.
func programsOf(f Form) string {
	arguments, _ := f.Arguments()
	names := call{arguments: arguments}.operands(ProgramArgument)
	started := ""
	if i := slices.Index(names, "find") + 1; i > 0 && i < len(names) {
		names, started = names[:i], " → "+codeList("and", names[i:]...)
	}
	return "`" + strings.Join(names, "` → `") + "`" + started
}

func TestWhatNothingDescribesHasNoSummary(t *testing.T) {
	for _, line := range []string{
		"grep -o new /etc/hosts",
		"grep ^cloudflared$ /etc/hosts", // prints whole lines
		"journalctl --grep=new",
		"docker ps --format {{.Command}}",
		"find /etc",
		"find /etc -regex new -printf %p",
		"find /etc -uid 0 -printf %p",
		"find /etc -printf %i",
		"find /etc -exec head {} +",
		"find /etc -exec grep -o new {} +",
		"find /etc -not -exec tail -c 1 {} +",
	} {
		if text, err := summarise(strings.Fields(line)); err == nil || !strings.Contains(err.Error(), "nothing describes") {
			t.Errorf("%s: got %q and the error %v", line, text, err)
		}
	}
}

func TestSummariesOmitNoPathOrProgram(t *testing.T) {
	for _, s := range longSummaries(t) {
		for _, f := range s.commands {
			arguments, _ := f.Arguments()
			for _, path := range (call{arguments: arguments}).operands(PathArgument) {
				if !strings.Contains(s.text, "`"+path+"`") {
					t.Errorf("%s: the summary omits %s", f.ID, path)
				}
			}
			described := strings.Count(s.text, "`find` starts") + strings.Count(s.text, "`grep -q`")
			if want := strings.Count(strings.Join(f.Argv, " "), " -exec") - strings.Count(strings.Join(f.Argv, " "), " -executable"); described != want {
				t.Errorf("%s: the summary has %d of the %d programs that find starts", f.ID, described, want)
			}
		}
	}
}
