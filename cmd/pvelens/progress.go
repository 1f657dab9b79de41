package main

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"pvelens/tools/show"
)

// eraseLine returns the cursor to the start of the line and clears it.
const eraseLine = "\r\x1b[K"

// A progressLine counts the finished steps of a command on one terminal line. It shows no
// total, because each phase of a scan discovers more work.
type progressLine struct {
	mu    sync.Mutex
	steps int
	// hasEnded is set once a command that keeps reading has given its first answer.
	hasEnded atomic.Bool
}

// step redraws the line. It stays narrower than the terminal: a wrapped line cannot be erased.
func (p *progressLine) step(w io.Writer, width int, what string) {
	const minWidth = 10
	p.mu.Lock()
	defer p.mu.Unlock()
	p.steps++
	line := fmt.Sprintf("Reading (%d): %s", p.steps, show.Clean(what))
	fmt.Fprint(w, eraseLine+show.Clip(line, max(width, minWidth)-1))
}

func (p *progressLine) clear(w io.Writer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.steps = 0
	fmt.Fprint(w, eraseLine)
}

func (a *app) showsProgress() bool {
	return a.draws(a.err) && !a.json && !a.progressLine.hasEnded.Load()
}

// progress updates the progress line if standard error is a terminal.
func (a *app) progress(_ context.Context, _, _ int, what string) {
	if a.showsProgress() {
		a.progressLine.step(a.err, terminalWidth(a.err), what)
	}
}

func (a *app) clearProgress() {
	if a.showsProgress() {
		a.progressLine.clear(a.err)
	}
}

// endProgress clears the progress line for good.
func (a *app) endProgress() {
	a.clearProgress()
	a.progressLine.hasEnded.Store(true)
}
