package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"pvelens/tools/show"
)

// nextDraw returns the first screen from now on that has a text.
func nextDraw(t *testing.T, user *os.File, text string) string {
	t.Helper()
	var drawn string
	for buffer := make([]byte, 1<<16); ; {
		n, err := user.Read(buffer)
		if drawn += string(buffer[:n]); err != nil || strings.Contains(drawn, "\x1b[2J") {
			t.Fatalf("%v: %q", err, drawn)
		}
		for screen := range strings.SplitSeq(drawn, "\x1b[H") {
			if screen, isWhole := strings.CutSuffix(screen, "\x1b[J"); isWhole && strings.Contains(screen, text) {
				return strings.NewReplacer("\x1b[K", "", "\r", "").Replace(screen)
			}
		}
	}
}

func TestAWatchedListOnATerminal(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"q", ctrlC} {
		lab := newChangingLab(t)
		lab.env["NO_COLOR"] = "1"
		user, program := openTerminal(t)
		defer program.Close()
		resize := func(columns, rows uint16) {
			if err := unix.IoctlSetWinsize(int(program.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Col: columns, Row: rows}); err != nil {
				t.Fatal(err)
			}
		}
		settings := func() unix.Termios {
			s, err := unix.IoctlGetTermios(int(program.Fd()), unix.TCGETS)
			if err != nil {
				t.Fatal(err)
			}
			return *s
		}
		resize(80, 24)
		before := settings()
		a, readAgain, ended := lab.app(program), make(chan bool), make(chan int)
		a.in, a.err = program, &strings.Builder{}
		a.sleep = func(time.Duration) bool { return <-readAgain }
		go func() { ended <- a.runLine(t.Context(), strings.Fields("guests --node pve1 --watch")) }()

		marked := regexp.MustCompile(`(?m)^\* .*`)
		if screen := nextDraw(t, user, "mosquitto"); marked.MatchString(screen) {
			t.Errorf("the first answer has marks:\n%s", screen)
		}
		lab.isRenamed.Store(true)
		readAgain <- true
		if rows := marked.FindAllString(nextDraw(t, user, "newbroker"), -1); len(rows) != 1 || !strings.Contains(rows[0], "newbroker") {
			t.Errorf("marked: %q", rows)
		}
		lab.isBroken.Store(true)
		readAgain <- true
		assertContainsAll(t, nextDraw(t, user, "reading failed"), "newbroker", "The last answer is ")
		resize(60, 10)
		small := strings.Split(nextDraw(t, user, "more lines"), "\n")
		if len(small) > 10 || show.Columns(small[1]) > 60 {
			t.Errorf("after a resize:\n%s", strings.Join(small, "\n"))
		}

		fmt.Fprint(user, key)
		for rest, buffer := "", make([]byte, 1<<16); !strings.HasSuffix(rest, leaveLiveScreen); {
			n, err := user.Read(buffer)
			if rest += string(buffer[:n]); err != nil {
				t.Fatal(err)
			}
		}
		close(readAgain)
		if code := <-ended; code != exitOK || settings() != before {
			t.Errorf("%q: exit status %d, terminal %+v", key, code, settings())
		}
	}
}
