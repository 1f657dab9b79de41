package transport

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// A Proof is what the lines of an audit log prove of each other.
type Proof struct {
	Whole     bool     `json:"whole"`  // one part, nothing missing
	Parts     []Part   `json:"parts"`  // more than one where the chain is broken
	Faults    []string `json:"faults"` // what is missing or was changed, and where
	Recovered int      `json:"recovered"`
	Dropped   bool     `json:"dropped"`         // older lines went when the log reached its limit
	Head      string   `json:"head"`            // SHA-256 of the last line; zeros for none
	Noted     string   `json:"noted,omitempty"` // FILE:LINE of the head that was noted elsewhere
	// HeadUnchecked is set if the given head is not in a log that is intact but has dropped
	// its oldest lines. The head may be that of one of them.
	HeadUnchecked bool `json:"head_unchecked,omitempty"`
	// Legacy is set for a log in format 1, which has no end marker to detect truncation.
	Legacy bool `json:"legacy,omitempty"`
}

// A Part is a run of lines of which each follows from the one before. Its last
// line is proven only by what follows it.
type Part struct {
	At    string    `json:"at"` // FILE:LINE of the first line
	Lines int       `json:"lines"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
}

const (
	maxAuditLine = 1 << 20 // what is longer is no line of ours
	maxFaults    = 20

	// formatOneAllowlist identifies the start lines of the release that wrote format 1.
	formatOneAllowlist = "5ae0265e58e5f47b3c1a2d92ee3c589603b5eb8d5a8f422b131dfb01c07ebb78"
)

// VerifyAudit reads the log at path with its older files. head is the SHA-256 of
// a line that was noted elsewhere, or "": only that proves the end against
// somebody who can write the folder. A log of which nothing was ever written is
// fs.ErrNotExist.
func VerifyAudit(path, head string) (*Proof, error) {
	files, last, err := snapshot(path)
	for _, f := range files {
		defer f.Close()
	}
	if err != nil {
		return nil, err
	}
	v := &verifier{noted: head, last: last.head, head: noPrev, proof: &Proof{Parts: []Part{}, Faults: []string{}}}
	for i, f := range files {
		if f.text.Size() == 0 && i < len(files)-1 {
			v.fault("%s has been emptied", filepath.Base(f.Name()))
		}
		if err := v.read(filepath.Base(f.Name()), f.text); isPacked(f.Name()) && err != nil {
			v.fault("%s is damaged: %v", filepath.Base(f.Name()), err)
		} else if err != nil {
			return nil, err
		}
	}
	if v.proof.Dropped && !v.rotationExplainsBeginning() {
		v.fault("the beginning is missing: files older than %s are gone, and rotation did not remove them", filepath.Base(files[0].Name()))
	}
	switch {
	case last.head == "" && v.sawFormatOne && !v.sawFormatTwo:
		v.proof.Legacy = true
	case last.head == "":
		v.fault("%s is missing, so truncation of the log cannot be ruled out", filepath.Base(endPath(path)))
	case !v.whole:
		v.fault("the end is missing or was changed: %s had %d bytes", filepath.Base(path), last.size)
	}
	return v.end(), nil
}

// A logFile is one of the log's files, as long as it was when it was opened.
type logFile struct {
	*os.File
	text *io.SectionReader
}

// snapshot opens the log's files while nobody writes.
func snapshot(path string) (files []logFile, last end, err error) {
	var note *os.File
	err = whileHeld(context.Background(), auditWait, func() (err error) {
		note, last, err = lockEnd(path, os.O_RDONLY)
		return err
	})
	if err == nil {
		defer note.Close()
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, last, fmt.Errorf("%s cannot be read: %w", path, err)
	}
	names := AuditFiles(path)
	if len(names) == 0 {
		return nil, last, err
	}
	for _, name := range names {
		f, err := openPlain(name, os.O_RDONLY)
		if err != nil {
			return files, last, err
		}
		size, err := f.Seek(0, io.SeekEnd)
		files = append(files, logFile{f, io.NewSectionReader(f, 0, size)})
		if err != nil {
			return files, last, err
		}
	}
	return files, last, nil
}

// A verifier goes through the lines, the oldest first.
type verifier struct {
	proof *Proof
	noted string // the head that was noted elsewhere, or ""
	last  string // the head that was noted beside the log
	whole bool   // it was met
	head  string // SHA-256 of the line before
	torn  bool   // the line before is none, as after a crash

	sawFormatOne, sawFormatTwo bool

	afterPacked  bool     // the line before is from a compressed archive
	rotations    []string // Prev of each rotated line
	keptFrom     string   // which of them the latest removal of archives left as the first
	oldRotations int      // rotated lines of older releases, which record no removals
}

func (v *verifier) rotation(l AuditLine) {
	v.rotations = append(v.rotations, l.Prev)
	v.keptFrom = cmp.Or(l.Values[firstValue], v.keptFrom)
	if l.Values[removedValue] == "" {
		v.oldRotations++
	}
}

// rotationExplainsBeginning reports whether every file is there that rotation has kept.
func (v *verifier) rotationExplainsBeginning() bool {
	if v.keptFrom != "" {
		return slices.Contains(v.rotations, v.keptFrom)
	}
	return v.oldRotations > auditKept
}

func (v *verifier) fault(format string, args ...any) {
	switch n := len(v.proof.Faults); {
	case n < maxFaults:
		v.proof.Faults = append(v.proof.Faults, fmt.Sprintf(format, args...))
	case n == maxFaults:
		v.proof.Faults = append(v.proof.Faults, "and more")
	}
}

func (v *verifier) read(file string, r io.Reader) error {
	text, err := textOf(file, r)
	if err != nil {
		return err
	}
	sc := bufio.NewScanner(text)
	sc.Buffer(nil, maxAuditLine)
	n := 0
	for sc.Scan() {
		n++
		v.line(fmt.Sprintf("%s:%d", file, n), sc.Bytes())
		v.afterPacked = isPacked(file)
	}
	if errors.Is(sc.Err(), bufio.ErrTooLong) {
		v.fault("%s:%d is too long; the rest of the file was not read", file, n+1)
		return nil
	}
	return sc.Err()
}

// line takes a line into the last part, or begins one where the chain is broken.
func (v *verifier) line(at string, text []byte) {
	p := v.proof
	var l AuditLine
	bad := json.Unmarshal(text, &l) != nil
	if l.Table == formatOneAllowlist {
		v.sawFormatOne = true
	} else if l.Table != "" || l.Asker != (Asker{}) {
		v.sawFormatTwo = true
	}
	if l.Event == "rotated" {
		v.rotation(l)
	}
	first, faults := len(p.Parts) == 0, len(p.Faults)
	switch {
	case bad && v.torn:
		v.fault("%s is not a valid log entry", at)
	case bad: // accounted for by the next line, or a fault there
	case l.Event == "cut":
		v.fault("lines are missing or changed before %s: the log was truncated or modified before %s", at, l.At.Format(time.RFC3339))
	case first:
		p.Dropped = l.Event == "rotated"
		if l.Prev != noPrev && !p.Dropped {
			v.fault("the beginning is missing: %s is not the log's first line", at)
		}
		if v.noted != "" && l.Prev == v.noted {
			p.Noted = "before " + at
		}
	case l.Prev != v.head, v.torn && l.Event != "recovered":
		where := "there"
		if v.afterPacked {
			where = fmt.Sprintf("there or in the %d lines before", hashEvery)
		}
		v.fault("%s breaks the hash chain: lines were changed, added or removed %s", at, where)
	case l.Event == "recovered":
		p.Recovered++
	}
	if first || len(p.Faults) > faults {
		p.Parts = append(p.Parts, Part{At: at, From: l.At, To: l.At})
	}
	last := &p.Parts[len(p.Parts)-1]
	last.Lines++
	if !bad {
		last.To = l.At
	}
	v.torn, v.head = bad, hashLine(text)
	v.whole = v.whole || v.head == v.last
	if v.head == v.noted {
		p.Noted = at
	}
}

func (v *verifier) end() *Proof {
	p := v.proof
	p.Head = v.head
	if v.torn {
		v.fault("the last line is incomplete; the next command repairs it")
	}
	switch {
	case v.noted == "" || p.Noted != "":
	case p.Dropped && len(p.Faults) == 0:
		p.HeadUnchecked = true
	default:
		v.fault("the hash given with --head is not in the log: it has been truncated or rewritten")
	}
	p.Whole = len(p.Faults) == 0
	return p
}
