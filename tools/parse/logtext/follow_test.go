package logtext

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// linesIn returns the lines of all entries.
func linesIn(log Log) (lines []string) {
	for _, e := range log.Entries(Filter{}) {
		lines = append(lines, strings.Split(e.Text.String(), "\n")...)
	}
	return lines
}

// dockerTail is what docker logs --tail prints of lines that were logged a millisecond apart.
func dockerTail(id string, lines []string, limit int) Log {
	var out []byte
	for i := max(len(lines)-limit, 0); i < len(lines); i++ {
		out = fmt.Appendf(out, "%s %s\n", now.Add(time.Duration(i)*time.Millisecond).Format(time.RFC3339Nano), lines[i])
	}
	return ParseContainer(out, nil, strings.Repeat(id, 64), "web", Read{At: now, Limit: limit})
}

func fileTails(limit int, files ...string) Log {
	return ParseFiles(filesOutput(now, limit, files...), Read{At: now, Limit: limit})
}

func TestAFollowerGivesEachLineOnce(t *testing.T) {
	for name, tail := range map[string]func(lines []string) Log{
		"container": func(lines []string) Log { return dockerTail("a", lines, 30) },
		"file":      func(lines []string) Log { return fileTails(600, "/var/log/app.log", strings.Join(lines, "\n")+"\n") },
		"journal with equal times": func(lines []string) Log {
			var messages []logged
			for i, text := range lines {
				messages = append(messages, logged{now.Add(time.Duration(i/4) * time.Second), "app", text})
			}
			return ParseJournal(journalOutput(messages[max(len(messages)-30, 0):]), Read{At: now})
		},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		var all []string
		for i := range 100 {
			all = append(all, fmt.Sprint("request ", i), "ok", "ok")
			if i%3 == 0 { // reads begin and end within these
				all = append(all, "error: it broke", "    at a.b(C.java:1)", "    at a.b(C.java:1)")
			}
		}
		var follower Follower
		var got []string
		for end := 1; len(got) < len(all) && end < len(all)+20; end += random.IntN(9) {
			news := follower.Advance(tail(all[:min(end, len(all))]), now, true)
			if got = append(got, linesIn(news.Log)...); news.Missed != nil || news.Gone != nil {
				t.Errorf("%s: after %d lines: missed %v, gone %v", name, end, news.Missed, news.Gone)
			}
		}
		if !slices.Equal(got, all) {
			t.Errorf("%s: got %d of %d lines: %q", name, len(got), len(all), got)
		}
	}
}

func TestAFollowerSaysWhatItMayHaveMissed(t *testing.T) {
	letters := strings.Fields("a b c d e f g h")
	const live, rotated = "/var/log/app.log", "/var/log/app.log.1"
	journal := func(limit int, at time.Time, messages ...logged) Log {
		return ParseJournal(journalOutput(messages), Read{At: at, Limit: limit})
	}
	after := func(seconds time.Duration, text string) logged {
		return logged{now.Add(seconds * time.Second), "app", text}
	}
	for name, c := range map[string]struct {
		first, second Log
		want          string
		missed, gone  int
	}{
		"a flood":                     {dockerTail("a", letters[:2], 3), dockerTail("a", letters, 3), "f g h", 1, 0},
		"a longer read":               {dockerTail("a", letters[:7], 2), dockerTail("a", letters, 8), "h", 0, 0},
		"a replaced container":        {dockerTail("a", letters[:1], 9), dockerTail("b", letters[:3], 9), "b c", 0, 1},
		"a flood in a file":           {fileTails(7, live, "a\nb\n"), fileTails(7, live, "a\nb\nc\nd\ne\nf\ng\n"), "e f g", 1, 0},
		"a longer tail of a file":     {fileTails(5, live, "a\nb\nc\nd\n"), fileTails(99, live, "a\nb\nc\nd\ne\n"), "e", 0, 0},
		"a rotated file":              {fileTails(99, live, "a\nb\n"), fileTails(99, rotated, "a\nb\nc\n", live, "d\n"), "c d", 0, 0},
		"a truncated file":            {fileTails(99, live, "a\nb\n"), fileTails(99, live, "d\n"), "d", 1, 0},
		"a file that is written over": {fileTails(99, live, "a\nb\nc\nd\n"), fileTails(99, live, "x\nb\nc\nd\n"), "x", 1, 0},
		"a half-written line":         {fileTails(99, live, "a\nb"), fileTails(99, live, "a\nbc\nd\n"), "bc d", 0, 0},
		"a flood in the journal":      {journal(2, now, after(-1, "a")), journal(2, now, after(3, "c"), after(4, "d")), "c d", 1, 0},
		"a long journal":              {journal(2, now, after(-2, "a"), after(-1, "b")), journal(2, now, after(-1, "b"), after(4, "c")), "c", 0, 0},
	} {
		var follower Follower
		follower.Advance(c.first, now, true)
		news := follower.Advance(c.second, now.Add(time.Minute), true)
		if got := strings.Join(linesIn(news.Log), " "); got != c.want || len(news.Missed) != c.missed || len(news.Gone) != c.gone {
			t.Errorf("%s: %q, missed %v, gone %v", name, got, news.Missed, news.Gone)
		}
		if again := follower.Advance(c.second, now.Add(2*time.Minute), true); linesIn(again.Log) != nil || again.Missed != nil || again.Gone != nil {
			t.Errorf("%s: the same read gives %q, missed %v, gone %v", name, linesIn(again.Log), again.Missed, again.Gone)
		}
	}
}

func TestAFailedReadMakesAFollowerRepeatNothing(t *testing.T) {
	var follower Follower
	follower.Advance(dockerTail("a", []string{"a", "b"}, 9), now, true)
	if news := follower.Advance(Log{}, now, false); news.Gone != nil {
		t.Errorf("gone: %v", news.Gone)
	}
	if got := linesIn(follower.Advance(dockerTail("a", []string{"a", "b", "c"}, 9), now, true).Log); !slices.Equal(got, []string{"c"}) {
		t.Errorf("%q", got)
	}
}
