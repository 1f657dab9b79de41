package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	enterLiveScreen = "\x1b[?1049h\x1b[?25l" // the alternate screen, without a cursor
	leaveLiveScreen = "\x1b[?25h\x1b[?1049l"

	changeMark = "* "
	gutter     = len(changeMark)
	// markTime is how long a changed row stays marked, unless the next read takes longer.
	markTime = 6 * time.Second
	// overdueTime is how long a read may take before the screen says that it is waiting.
	overdueTime = 10 * time.Second
	// redrawTime is how soon a new size is seen.
	redrawTime = 200 * time.Millisecond
)

// A liveScreen shows the last answer on a terminal, and gives back what stood there before.
type liveScreen struct {
	app  *app
	quit func()
	done chan struct{} // closed once the terminal is restored

	mu    sync.Mutex
	state watchState
	// earlier are the readings with which the last one is compared.
	earlier  []*reading
	printed  map[*reading][]string // their lines at width
	width    int
	lastDraw string
	isClosed bool
}

func (a *app) openLiveScreen(ctx context.Context, quit func()) (*liveScreen, error) {
	s := &liveScreen{app: a, quit: quit, done: make(chan struct{}), printed: map[*reading][]string{}}
	restoreKeys := func() {}
	if keys, ok := a.in.(*os.File); ok && terminal(keys) {
		saved, err := term.MakeRaw(int(keys.Fd()))
		if err != nil {
			return nil, err
		}
		restoreKeys = func() { _ = term.Restore(int(keys.Fd()), saved) } // it fails if the terminal has gone
		go awaitQuitKey(keys, quit)
	}
	fmt.Fprint(a.out, enterLiveScreen)
	go func() { // it does not wait for a read, which may hang
		defer close(s.done)
		defer restoreKeys()
		defer s.leave()
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(redrawTime):
				_ = s.redraw() // the next update reports a failure
			}
		}
	}()
	return s, nil
}

func awaitQuitKey(keys io.Reader, quit func()) {
	defer quit()
	typed := make([]byte, 64)
	for {
		n, err := keys.Read(typed)
		if err != nil || bytes.ContainsAny(typed[:n], "qQ\x03") {
			return
		}
	}
}

func (s *liveScreen) leave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isClosed = true
	fmt.Fprint(s.app.out, leaveLiveScreen)
}

func (s *liveScreen) close() {
	s.quit()
	<-s.done
}

func (s *liveScreen) update(state watchState) error {
	s.mu.Lock()
	if previous := s.state.last; previous != nil && previous != state.last {
		s.earlier = slices.DeleteFunc(s.earlier, func(r *reading) bool { return state.last.at.Sub(r.at) > markTime })
		s.earlier = append(s.earlier, previous)
		clear(s.printed)
	}
	s.state = state
	s.mu.Unlock()
	return s.redraw()
}

// redraw writes over the screen instead of clearing it, and only if something has changed.
func (s *liveScreen) redraw() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isClosed || s.state.last == nil {
		return nil
	}
	width, height := s.app.size()
	body, err := s.markedLines(width)
	if err != nil {
		return err
	}
	footer := s.footer(width)
	room := height - strings.Count(footer, "\n")
	if width > 0 {
		room -= len(fmt.Sprintf(cutNotice, strings.Count(body, "\n"))) / width // which wraps on a narrow terminal
	}
	text := firstLines(body, width, room) + strings.TrimSuffix(footer, "\n")
	var draw strings.Builder
	draw.WriteString("\x1b[H")
	for i, line := range strings.Split(text, "\n") {
		draw.WriteString(show.If(i > 0, "\r\n") + line)
		// In the last column, erasing would remove the character under the cursor.
		if columns := show.Columns(line); columns == 0 || columns%max(width, 1) != 0 || width == 0 {
			draw.WriteString("\x1b[K")
		}
	}
	draw.WriteString("\x1b[J")
	sized := fmt.Sprint(width, height, draw.String())
	if sized == s.lastDraw {
		return nil
	}
	s.lastDraw = sized
	_, err = io.WriteString(s.app.out, draw.String())
	return err
}

// markedLines returns the last answer, with a mark before each row that a recent one lacks.
func (s *liveScreen) markedLines(width int) (string, error) {
	if width != s.width {
		s.width = width
		clear(s.printed)
	}
	rowsOf := map[*reading]map[string]bool{}
	for _, r := range append(slices.Clone(s.earlier), s.state.last) {
		if s.printed[r] == nil {
			text, err := r.print(max(width-gutter, 0), nil)
			if err != nil {
				return "", err
			}
			s.printed[r] = strings.Split(strings.TrimSuffix(text, "\n"), "\n")
		}
		rowsOf[r] = map[string]bool{}
		for _, line := range s.printed[r] {
			rowsOf[r][rowText(line)] = true
		}
	}
	var text strings.Builder
	for i, line := range s.printed[s.state.last] {
		row, mark := rowText(line), strings.Repeat(" ", gutter)
		isNew := slices.ContainsFunc(s.earlier, func(r *reading) bool { return !rowsOf[r][row] })
		if isHeadline := i == 0; isNew && row != "" && !isHeadline {
			mark = s.app.screen().Paint(show.Yellow, changeMark)
		}
		text.WriteString(mark + line + "\n")
	}
	return text.String(), nil
}

var colourCode = regexp.MustCompile("\x1b\\[[0-9;]*m")

// rowText is a line without its colours and padding, which depends on the other rows.
func rowText(line string) string {
	return strings.Join(strings.Fields(colourCode.ReplaceAllString(line, "")), " ")
}

func (s *liveScreen) footer(width int) string {
	p := page{Terminal: s.app.screen()}
	p.Width = max(width-1, 0)
	p.WriteString("\n")
	paint := func(colour show.Colour, text string) {
		for _, line := range show.Wrap(text, p.Width) {
			p.WriteString(p.Paint(colour, line) + "\n")
		}
	}
	if s.state.failure != nil {
		paint(show.Yellow, s.state.describeFailure())
	} else if time.Since(s.state.nextAt) > overdueTime {
		paint(show.Yellow, s.state.describeAge()+", and the next has not arrived yet.")
	}
	pause := show.Long(int64(s.state.pause.Round(time.Second) / time.Second))
	paint(show.Dim, "Read at "+s.state.last.at.Format(time.TimeOnly)+", with pauses of "+pause+". "+changeMark+"marks a change; q quits.")
	return p.String()
}

func (state watchState) describeAge() string {
	return "The last answer is " + show.Long(int64(time.Since(state.last.at)/time.Second)) + " old"
}

func (state watchState) describeFailure() string {
	const longest = 200
	return state.describeAge() + ", because reading failed: " + show.Clip(show.Clean(session.AsError(state.failure).Message), longest) + "."
}

const cutNotice = "and %d more lines; enlarge the terminal"

// firstLines cuts a text that is higher than its screen, and says so. A line that is never
// broken, since it is to be pasted, may take several rows.
func firstLines(text string, width, height int) string {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	rows, fit := 0, 0
	for _, l := range lines {
		if rows += 1 + max(show.Columns(l)-1, 0)/max(width, 1); rows < height {
			fit++
		}
	}
	if height < 2 || rows <= height {
		return text
	}
	return strings.Join(lines[:fit], "\n") + fmt.Sprintf("\n"+cutNotice+"\n", len(lines)-fit)
}
