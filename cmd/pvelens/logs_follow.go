package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/why"
)

// followPause is the shortest pause between two reads of a log.
const followPause = time.Second

// logsCommand adds --follow.
func (a *app) logsCommand(c *cobra.Command) {
	follows := false
	addFollowFlag(c, "keep printing new lines, until Ctrl-C", func(on bool) error {
		follows = on
		return nil
	})
	once := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if !follows {
			return once(c, args)
		}
		if a.format == formatCSV || slices.ContainsFunc([]string{"until", "offset", "at"}, c.Flags().Changed) {
			return usage("--follow cannot be combined with --until, --offset, --at or CSV")
		}
		return a.followLogs(c, args)
	}
}

// followLogs prints new lines until it is interrupted, or log access is refused. Any other failure
// ends it only if it is that of the first read.
func (a *app) followLogs(c *cobra.Command, words []string) error {
	ctx := c.Context()
	env, err := a.env()
	if err != nil {
		return err
	}
	args, _ := json.Marshal(arguments(c, why.GetLogsTool, "subject", words)) // texts always encode
	var follower why.LogFollower
	printer := logPrinter{app: a}
	for isFirst := true; ; isFirst = false {
		began := time.Now()
		r, err := follower.Next(ctx, env, args)
		a.clearProgress()
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil && (isFirst || hasCode(err, show.Refused)):
			return err
		case err != nil:
			err = printer.failure(err)
		default:
			a.endProgress()
			err = printer.news(r, isFirst)
		}
		if err != nil {
			return err
		}
		pause := pauseAfter(time.Since(began), followPause)
		if isFirst { // which may have searched every machine for the name
			pause = followPause
		}
		if !a.wait(ctx, pause) {
			return nil
		}
	}
}

// A logPrinter prints the reports of a follower: lines on standard output, and all else on standard error.
type logPrinter struct {
	*app
	source  string    // of the last line
	trouble show.Code // why the last read failed
}

func (p *logPrinter) news(r *why.LogReport, isFirst bool) error {
	hasRecovered := p.trouble != ""
	p.trouble = ""
	if p.json {
		if !isFirst && !hasRecovered && len(r.Items)+len(r.NotRead) == 0 {
			return nil
		}
		return p.printJSON(r)
	}
	if isFirst && p.draws(p.err) {
		p.notice("Following " + r.About + ". Ctrl-C stops.")
	}
	if hasRecovered {
		p.notice("The logs can be read again.")
	}
	for _, gap := range r.NotRead {
		p.notice("Not read: " + describeGap(gap) + ".")
	}
	s := page{Terminal: p.screen()}
	p.source = s.logLines(r.Items, p.source)
	_, err := io.WriteString(p.out, s.String())
	return err
}

// failure reports an error once, however many reads it affects.
func (p *logPrinter) failure(err error) error {
	e := session.AsError(err)
	isKnown := p.trouble == e.Code
	p.trouble = e.Code
	switch {
	case isKnown:
	case p.json:
		return p.printJSON(failureLine{Error: errorFields(e)})
	default:
		p.notice("The logs cannot be read: " + e.Message + ". pvelens keeps trying.")
	}
	return nil
}

func (p *logPrinter) notice(text string) {
	s := page{Terminal: p.screen()}
	s.say(0, s.Paint(show.Yellow, s.Local(text)))
	fmt.Fprint(p.err, s.String())
}
