package session

import (
	"strings"
	"sync"

	"pvelens/allowlist"
	"pvelens/tools/parse/reply"
)

// This file records what each check read, including reads whose failure the check tolerates.

// TraceReads makes the views from [Session.ForCheck] record their reads. Call it before the
// first command.
func (s *Session) TraceReads() { s.root().traced = true }

// Reads returns the sources that a view has read, directly or through a cache, in batches that
// it may share with other views.
func (s *Session) Reads() [][]reply.Read { return s.reads.Batches() }

// InheritReads takes over the reads of another view whose data this one uses.
func (s *Session) InheritReads(from *Session) { s.reads.Inherit(from.reads.Reads()) }

// perGuest holds the IDs of the commands whose first number is a VMID.
var perGuest = sync.OnceValue(func() map[string]bool {
	ids := map[string]bool{}
	for _, f := range allowlist.Forms() {
		words := strings.Join(f.Argv, " ")
		before, _, hasVMID := strings.Cut(words, "{vmid}")
		ids[f.ID] = hasVMID && !strings.Contains(words, "{pid}") && !strings.Contains(before, "{init}")
	}
	return ids
})

// Source keeps the VMID of a question, so that one guest cannot stand for another. Other
// arguments, such as PIDs and container IDs, differ from scan to scan.
func (q Question) Source() reply.Source {
	for value := range strings.FieldsSeq(q.Values) {
		if perGuest()[q.Form] && strings.Trim(value, "0123456789") == "" {
			return reply.SourceOf(q.Entry.Name(), q.Form+" "+value)
		}
	}
	return reply.SourceOf(q.Entry.Name(), q.Form)
}

// Grades say how well each question of a traced call was answered, and which of them a view has read.
type Grades struct {
	root  *Session
	reads *reply.Log
}

// Grades returns those of the view.
func (s *Session) Grades() Grades { return Grades{s.root(), s.reads} }

// IsTraced reports whether [Session.TraceReads] was called.
func (g Grades) IsTraced() bool { return g.root.traced }

// Record notes the latest reply to a question, and that this view read it.
func (g Grades) Record(q Question, grade reply.Grade) {
	if g.root.traced {
		g.root.grades.Store(q, grade)
		g.Consult(q)
	}
}

// RecordOutput grades a reply as Exec returns it.
func (g Grades) RecordOutput(q Question, out Output, err error) {
	switch {
	case !g.root.traced:
	case CauseOf(err).IsLimit():
		g.Record(q, reply.Excluded)
	case (HasDaemonHung(out) || IsSpoiledByDaemon(err)) && asksRootlessDocker(allowlist.ByID(q.Form)): // the machine itself has answered
		g.Record(q, reply.Answered)
	case err != nil || Failure(out) != nil:
		g.Record(q, reply.Failed)
	default:
		g.Record(q, reply.Of(out.Form, out.Exit, out.Stdout, out.Stderr))
	}
}

// Consult records that this view used the cached reply to a question.
func (g Grades) Consult(q Question) {
	if g.reads == nil {
		return
	}
	if grade, asked := g.Of(q); asked && !(grade == reply.Failed && batched()[q.Form]) {
		g.reads.Add(reply.Read{Source: q.Source(), Grade: grade})
	}
}

// ConsultFailed records that a command failed for what this view is about.
func (g Grades) ConsultFailed(e *Entry, id string) {
	g.reads.Add(reply.Read{Source: reply.SourceOf(e.Name(), id), Grade: reply.Failed})
}

// Of returns the grade of the latest reply to a question.
func (g Grades) Of(q Question) (grade reply.Grade, asked bool) {
	stored, asked := g.root.grades.Load(q)
	grade, _ = stored.(reply.Grade)
	return grade, asked
}

// batched holds the IDs of the commands that read a batch of containers. A failed batch is split,
// so its reader calls ConsultFailed only for the containers that stay unread.
var batched = sync.OnceValue(func() map[string]bool {
	ids := map[string]bool{}
	for _, f := range allowlist.Forms() {
		ids[f.ID] = strings.Contains(strings.Join(f.Argv, " "), "{init}")
	}
	return ids
})
