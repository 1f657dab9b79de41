package main

import (
	"bytes"
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// This file gives lists --watch, which runs their command line again and again. live_screen.go and
// live_stream.go show the answers. The command `watch` is the monitor, and has nothing to do with it.

// The pauses between reads. The slow ones are for scans, and for reads with [session.Env.Intrusions].
const (
	usualPause, shortestPause         = 2 * time.Second, time.Second
	usualSlowPause, shortestSlowPause = 5 * time.Minute, time.Minute
)

// pauseAfter keeps pvelens idle for at least three quarters of the time.
func pauseAfter(took, wanted time.Duration) time.Duration { return max(wanted, 3*took) }

// wait reports whether a pause has passed before ctx ended.
func (a *app) wait(ctx context.Context, pause time.Duration) bool {
	if a.sleep != nil {
		return a.sleep(pause)
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(pause):
		return true
	}
}

// A pace is the value of --watch.
type pace struct {
	isOn     bool
	interval time.Duration // 0 if none was given
}

const automaticPace = "auto"

func (p *pace) Type() string   { return "interval" }
func (p *pace) String() string { return show.If(p.interval > 0, p.interval.String()) }

func (p *pace) Set(text string) (err error) {
	if text == automaticPace {
		*p = pace{isOn: true}
		return nil
	}
	p.interval, err = userinput.Duration(text)
	p.isOn = p.interval != 0
	return err
}

func (p *pace) pause(isSlow bool) time.Duration {
	switch {
	case p.interval == 0:
		return show.Either(isSlow, usualSlowPause, usualPause)
	case isSlow:
		return max(p.interval, shortestSlowPause)
	}
	return p.interval
}

// addWatchFlag adds --watch to a lookup that answers without a name.
func addWatchFlag(c *cobra.Command) {
	if !traitsOf(c).describesOne && !needsName(c) {
		c.Flags().VarPF(new(pace), "watch", "", "keep reading, and show what changes").NoOptDefVal = automaticPace
	}
}

// addFollowFlag adds -f and --follow.
func addFollowFlag(c *cobra.Command, help string, set func(on bool) error) {
	c.Flags().BoolFuncP("follow", "f", help, func(text string) error {
		on, err := strconv.ParseBool(text)
		if err != nil {
			return err
		}
		return set(on)
	})
	c.Flags().Lookup("follow").Hidden = help == ""
}

// takeWatch makes a command obey --watch. It must wrap all else that the command does.
func (a *app) takeWatch(c *cobra.Command) {
	flag := c.Flags().Lookup("watch")
	if flag == nil {
		return
	}
	every, prepare, once := flag.Value.(*pace), c.PreRunE, c.RunE
	c.PreRunE = func(c *cobra.Command, args []string) error {
		if every.isOn && a.printsScreen() && !terminal(a.display()) {
			a.json = true
		}
		if prepare == nil {
			return nil
		}
		return prepare(c, args)
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if !every.isOn || a.reading != nil {
			return once(c, args)
		}
		if err := a.checkWatch(c, every, args); err != nil {
			return err
		}
		return a.keepReading(c.Context(), every, traitsOf(c).scans)
	}
}

func (a *app) checkWatch(c *cobra.Command, every *pace, args []string) error {
	for _, word := range args { // which pflag does not take for the flag's value
		at := slices.Index(a.args, word)
		if _, err := userinput.Duration(word); err == nil && !session.Digits(word) && at > 0 && a.args[at-1] == "--watch" {
			return usage("--watch needs an equals sign before its interval").WithHint("pvelens %s --watch=%s", commandPath(c), show.ID(word))
		}
	}
	switch {
	case !slices.Contains([]outputFormat{"", formatText, formatJSON, formatCSV}, a.format):
		return usage("--watch prints a screen, JSON or CSV, and not %s", a.format)
	case c.Flags().Changed("deep"):
		return usage("--deep is too costly to repeat with --watch").WithHint("`pvelens watch` runs a deep scan once a day")
	case every.interval == 0:
	case every.interval < shortestSlowPause && traitsOf(c).scans:
		return usage("--watch needs an interval of at least 1m, because each scan uses CPU on the nodes")
	case every.interval < shortestPause:
		return usage("--watch needs an interval of at least 1s")
	}
	return nil
}

// A reading is the output of one run of a watched command line. It can be printed again at another width.
type reading struct {
	by      *app // which has run the line, and now only prints
	display io.Writer
	at      time.Time
	// width is that of the screen for which it is printed, where 0 is no limit.
	width int
	parts []readingPart
}

// A readingPart is a result, or text that the command wrote around one.
type readingPart struct {
	text    string
	result  show.Tabler
	preface string
	records *records
}

func (r *reading) Write(text []byte) (int, error) {
	r.parts = append(r.parts, readingPart{text: string(text)})
	return len(text), nil
}

// keep takes a result in place of [app.show].
func (r *reading) keep(result show.Tabler) {
	r.parts = append(r.parts, readingPart{result: result, preface: r.by.preface, records: r.by.records})
	r.by.preface = ""
}

// print returns what the command would have printed. Notices are part of it, unless they have a writer of their own.
func (r *reading) print(width int, notices io.Writer) (string, error) {
	var out bytes.Buffer
	a := r.by
	r.width, a.out, a.err = width, &out, notices
	if notices == nil {
		a.err = &out
	}
	for _, part := range r.parts {
		out.WriteString(part.text)
		if part.result == nil {
			continue
		}
		a.preface, a.records = part.preface, part.records
		if err := a.print(part.result); err != nil {
			return "", err
		}
	}
	return out.String(), nil
}

// display is where the user reads the output.
func (a *app) display() io.Writer {
	if a.reading != nil {
		return a.reading.display
	}
	return a.out
}

// read runs the command line in an app of its own, because commands change their flags as they resolve names.
// Only env, with its connections, is shared.
func (a *app) read(ctx context.Context, env *session.Env) (*reading, error) {
	r := &reading{display: a.out, width: a.width()}
	if a.drawsWatch() {
		r.width = max(r.width-gutter, 0)
	}
	r.by = &app{stdio: stdio{in: strings.NewReader(""), out: r, err: r}, getenv: a.getenv, args: a.args, reading: r, sharedEnv: env}
	root := r.by.root()
	root.SetArgs(a.args)
	err := root.ExecuteContext(ctx)
	r.at = time.Now()
	return r, err
}

func (a *app) drawsWatch() bool { return a.printsScreen() && a.draws(a.out) }

// A watchState is what a view is told after each read.
type watchState struct {
	last    *reading // the last one that succeeded
	failure error    // of the latest read, or nil
	pause   time.Duration
	nextAt  time.Time // when the next read begins
}

// A watchView shows the answers of a watched command.
type watchView interface {
	update(watchState) error
	close()
}

// keepReading shows each answer until ctx ends or the user quits. Only a failure of the first read ends it.
func (a *app) keepReading(ctx context.Context, every *pace, scans bool) error {
	env, err := a.env()
	if err != nil {
		return err
	}
	ctx, quit := context.WithCancel(ctx)
	defer quit()
	var view watchView
	var state watchState
	for {
		began := time.Now()
		r, err := a.read(ctx, env)
		a.endProgress()
		switch {
		case ctx.Err() != nil:
			return nil
		case view == nil && err != nil:
			return err
		case view == nil:
			if view, err = a.openWatchView(ctx, quit); err != nil {
				return err
			}
			defer view.close()
		}
		if state.failure = err; err == nil {
			state.last = r
		}
		state.pause = pauseAfter(time.Since(began), every.pause(scans || env.Intrusions() > 0))
		state.nextAt = time.Now().Add(state.pause)
		if err := view.update(state); err != nil {
			return err
		}
		if !a.wait(ctx, state.pause) {
			return nil
		}
	}
}

func (a *app) openWatchView(ctx context.Context, quit func()) (watchView, error) {
	if a.drawsWatch() {
		return a.openLiveScreen(ctx, quit)
	}
	return &liveStream{app: a}, nil
}
