package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
	"pvelens/transport"
)

func (a *app) auditCommand(c *cobra.Command) {
	q := auditQuery{called: map[string]bool{}, ended: map[string]int{}}
	since := ""
	a.addListFormats(c)
	f := c.Flags()
	f.IntVar(&q.count, "lines", 0, "number of commands to show (default 20, or all when filtering)")
	f.StringVar(&q.guest, "guest", "", "only commands for this VMID")
	f.StringVar(&q.node, "node", "", "only commands sent to this node, or about it")
	f.StringVar(&q.tool, "tool", "", "only commands of this pvelens command or tool, such as status")
	f.StringVar(&since, "since", "", "only commands since this time, such as 24h, yesterday or 2026-11-29")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := q.read(since); err != nil {
			return err
		}
		return a.showAudit(&q)
	}
}

func (a *app) auditVerifyCommand(c *cobra.Command) {
	head := ""
	c.Flags().StringVar(&head, "head", "", "an earlier head hash that the log must contain")
	c.RunE = func(*cobra.Command, []string) error { return a.verifyAudit(strings.ToLower(strings.TrimSpace(head))) }
}

// An auditQuery is which lines of the log are wanted.
type auditQuery struct {
	guest, node, tool string
	logged            []string // the names under which tool is recorded
	since             time.Time
	count             int // 0 is all

	called map[string]bool // destinations of the host that calls itself node
	ended  map[string]int  // commands of which the later line was seen, by what both lines say
}

// read checks what was asked for.
func (q *auditQuery) read(since string) error {
	if q.guest != "" {
		guest, err := userinput.Guest(q.guest)
		if err != nil || guest.VMID == 0 {
			return usage("--guest must be a VMID, because the log has no guest names").WithHint("`pvelens guests` shows the VMIDs")
		}
		q.guest = strconv.Itoa(guest.VMID)
	}
	if tools.IsRemoved(q.tool) { // the log can still hold its commands
		q.tool = strings.ReplaceAll(q.tool, "-", "_")
		q.logged = []string{q.tool}
	} else if q.tool != "" {
		r := recordNamed(commandRecords, commandName(q.tool))
		if r.name == "" {
			return usage("no tool named %s", commandName(q.tool)).WithHint("`pvelens help all` and `pvelens help tools` list them")
		}
		if q.logged = r.auditedAs; q.logged == nil {
			q.logged = []string{cmp.Or(r.tool.Name, r.name)}
		}
		q.tool = q.logged[0]
	}
	switch {
	case q.count < 0:
		return usage("--lines must be at least 1")
	case q.count == 0 && q.guest+q.node+q.tool+since == "":
		q.count = 20
	}
	if since == "" {
		return nil
	}
	var err error
	if q.since, err = show.Moment(since, time.Now()); err != nil {
		return usage("--since: %v", err)
	}
	return nil
}

// wants reports whether a line is asked for. Lines come newest first, so that a
// host's own name is known for the lines before it was.
func (q *auditQuery) wants(l *transport.AuditLine) bool {
	if q.node != "" && (l.PVENode == q.node || isProbeOf(l, q.node)) {
		q.called[l.Node] = true
	}
	if q.tool != "" && !slices.Contains(q.logged, l.Tool) || q.node != "" && l.Node != q.node && !q.called[l.Node] && l.Values["node"] != q.node {
		return false
	}
	return q.guest == "" || l.Values["vmid"] == q.guest
}

// skips reports, without the cost of decoding it, that a line is of no use to the query.
func (q *auditQuery) skips(text []byte) bool {
	lacks := func(value string) bool { return value != "" && !bytes.Contains(text, []byte(`"`+value+`"`)) }
	return q.node == "" && (lacks(q.guest) || len(q.logged) == 1 && lacks(q.tool))
}

// reach says what a form does with the guest that it names; the form may be gone since.
func reach(id string) string {
	f := allowlist.ByID(id)
	switch {
	case !slices.ContainsFunc(f.Argv, func(w string) bool { return strings.Contains(w, "{vmid}") }):
		return ""
	case f.Effect.Has(allowlist.Agent):
		return "via the guest agent"
	case f.Effect.Has(allowlist.Enters):
		return "entered the guest"
	}
	return "from the host"
}

// An auditRow is a command as the log tells it: its last line, and when it began.
type auditRow struct {
	transport.AuditLine
	text []byte
}

// mostAuditRows bounds the memory of a query without --since or --lines.
const mostAuditRows = 750_000

// showAudit prints what fits, the oldest first.
func (a *app) showAudit(q *auditQuery) error {
	path := a.auditPath()
	files := transport.AuditFiles(path)
	if len(files) == 0 && a.format != formatCSV {
		_, err := fmt.Fprintf(a.out, "no audit log yet: %s\n", path)
		return err
	}
	var rows []auditRow
	begins := time.Time{}
	for _, name := range slices.Backward(files) {
		log, err := transport.ReadPlain(name)
		if err != nil {
			fmt.Fprintf(a.err, "pvelens: entries of %s are missing: %v\n", name, err)
			a.code = exitIncomplete
		}
		for i, text := range slices.Backward(bytes.Split(log, []byte("\n"))) {
			if i > 0 && q.skips(text) { // the first line of a file dates the log
				continue
			}
			var r auditRow
			if json.Unmarshal(text, &r.AuditLine) != nil {
				continue // verify tells of it
			}
			begins = r.At
			if begins.Before(q.since) || q.count > 0 && len(rows) == q.count {
				return a.printAudit(q, rows, begins)
			}
			if q.wants(&r.AuditLine) && (a.json || !r.told(q.ended)) {
				if a.json {
					r.text = bytes.Clone(text) // a part of log would keep all of it in memory
				}
				rows = append(rows, r)
			}
			if len(rows) == mostAuditRows && q.count == 0 && q.since.IsZero() {
				fmt.Fprintf(a.err, "pvelens: matches before %s are left out; use --since or --lines for more\n", local(begins))
				q.count = len(rows)
			}
		}
	}
	return a.printAudit(q, rows, begins)
}

// told reports whether the line is the earlier one of a command whose later one
// was seen, and keeps count.
func (r *auditRow) told(ended map[string]int) bool {
	key := fmt.Sprint(r.PID, r.Asker.Tool, r.Node, r.Form, r.Values)
	switch {
	case r.Event == "done":
		ended[key]++
		if r.MS != nil {
			r.At = r.At.Add(-time.Duration(*r.MS) * time.Millisecond)
		}
	case r.Event == "allowed" && ended[key] > 0:
		ended[key]--
		return true
	}
	return false
}

func (a *app) printAudit(q *auditQuery, rows []auditRow, begins time.Time) error {
	if a.format == formatCSV {
		entries := show.Each(rows, func(r auditRow) transport.AuditLine { return r.AuditLine })
		slices.Reverse(entries)
		return writeCSV(a.out, entries)
	}
	t := show.Table{Columns: []string{"time", "tool", "caller", "profile", "host", "command", "target", ">exit", ">ms", "note"}}
	var lines []byte
	for _, r := range slices.Backward(rows) {
		lines = append(append(lines, r.text...), '\n')
		t.Rows = append(t.Rows, r.cells())
	}
	if a.json {
		_, err := a.out.Write(lines)
		return err
	}
	if len(rows) == 0 {
		t.Notes = append(t.Notes, "No matching entries.")
	}
	if q.count == 0 && q.since.Before(begins) {
		t.Notes = append(t.Notes, "The log starts at "+local(begins)+".")
	}
	return a.printList(list{tables: []show.Table{t}})
}

func local(t time.Time) string { return t.Local().Format("2006-01-02 15:04:05") }

func (r *auditRow) cells() []string {
	who, note := "", reach(r.Form)
	switch r.Event {
	case "start":
		note = "pvelens " + r.Version + " started, allowlist " + r.Table[:min(12, len(r.Table))]
	case "refused":
		note = strings.TrimRight("refused: "+r.Class+" "+r.Slot, " ")
	case "allowed":
		note = strings.TrimLeft(note+"; no result logged", "; ")
	case "done":
		if r.Code != "" {
			note = string(r.Code)
		}
	case "told":
		note = "notification"
	default:
		note = r.Event
	}
	switch {
	case r.Client != "":
		who = strconv.Quote(r.Client)
	case r.Tool != "":
		who = "command line"
	}
	target, exit := r.of(), show.Count(r.Exit, "")
	if isProbe(&r.AuditLine) {
		target, exit, note = show.Join(" at ", r.Values["name"], r.Values["address"]), "", cmp.Or(note, r.probeResult())
	} else if strings.HasPrefix(r.Form, "registry-") {
		target, exit, note = show.Join(":", r.Values["image"], r.Values["tag"]), "", cmp.Or(note, r.probeResult())
	}
	return []string{local(r.At), strings.ReplaceAll(r.Tool, "_", "-"), who, r.Profile, r.Node, r.Form, target, exit, show.Count(r.MS, ""), note}
}

// of is what a command named, the guest first; the host has a column of its own.
func (r *auditRow) of() string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(r.Values)) {
		switch v := r.Values[name]; {
		case name == "node" && (v == r.PVENode || v == r.Node):
		case r.Event == "rotated": // its values are for verify
		case name == "vmid":
			out = slices.Insert(out, 0, "guest "+v)
		case strings.Count(v, " ") > 1:
			out = append(out, fmt.Sprintf("%d %ss", strings.Count(v, " ")+1, name))
		default:
			out = append(out, name+" "+v)
		}
	}
	return strings.Join(out, ", ")
}

func (a *app) verifyAudit(head string) error {
	p, err := transport.VerifyAudit(a.auditPath(), head)
	if errors.Is(err, fs.ErrNotExist) {
		return &profiles.Error{
			Code: "NOT_FOUND", Message: "no audit log: " + a.auditPath(),
			Hint: "the log is created when pvelens first connects to a host",
		}
	}
	if err != nil {
		return err
	}
	if !p.Whole {
		a.code = exitFailed
	} else if p.HeadUnchecked {
		a.code = exitIncomplete
	}
	if a.json {
		return a.printJSON(p)
	}
	t := show.Table{}
	say := func(format string, args ...any) { t.Notes = append(t.Notes, fmt.Sprintf(format, args...)) }
	for _, f := range p.Faults {
		say("broken: %s", f)
	}
	for _, part := range p.Parts {
		say("verified: %s starting at %s, %s to %s", show.Many(part.Lines, "line"), part.At, local(part.From), local(part.To))
	}
	if p.Dropped {
		say("Older entries were removed by log rotation.")
	} else if p.Whole {
		say("The log is intact from its first entry.")
	}
	if p.Legacy {
		say("An older version wrote this log without an end marker; the next command adds one.")
	}
	switch {
	case p.Noted != "":
		say("The given hash matches %s, so the log is unchanged up to there.", p.Noted)
	case p.HeadUnchecked:
		say("The given hash cannot be checked: it may predate the oldest entry, of %s. "+
			"If you stored it after that, the log has been truncated or rewritten.", local(p.Parts[0].From))
	case head == "":
		say("A complete rewrite can only be detected with a head hash stored elsewhere.")
	}
	say("head: %s", p.Head)
	say("Store it on another machine, then run: pvelens audit verify --head HASH")
	return a.screen().Print(a.out, t)
}
