package transport

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/desktop"
)

// An AuditLine is one line of the audit log: who asked what of whom. It has no
// field for an output, nor for a word that was refused: that is told by class,
// slot, length and its first offending byte.
type AuditLine struct {
	At    time.Time `json:"at"`
	PID   int       `json:"pid"`
	Event string    `json:"event"` // start allowed refused done told recovered rotated cut
	Asker
	Node    string            `json:"node,omitempty"` // SSH destination
	Role    string            `json:"role,omitempty"`
	Form    string            `json:"form,omitempty"`
	Values  map[string]string `json:"values,omitempty"`    // of the form's slots, such as vmid: 101
	Class   string            `json:"class,omitempty"`     // of refused: an allowlist.Class, or internal
	Slot    string            `json:"slot,omitempty"`      // of refused
	Length  int               `json:"length,omitempty"`    // of refused: bytes of the word
	Byte    string            `json:"byte,omitempty"`      // of refused: first offending byte as \xNN
	Exit    *int              `json:"exit,omitempty"`      // of done
	MS      *int64            `json:"ms,omitempty"`        // of done
	Bytes   *int              `json:"bytes,omitempty"`     // of done: of stdout
	Code    Code              `json:"code,omitempty"`      // of done without an exit
	Version string            `json:"version,omitempty"`   // of start
	Table   string            `json:"allowlist,omitempty"` // of start: SHA-256 of the table
	Prev    string            `json:"prev"`                // SHA-256 of the line before, without its newline
}

// An Asker is on whose behalf commands run.
type Asker struct {
	Tool    string `json:"tool,omitempty"`
	Client  string `json:"client,omitempty"` // what an MCP client calls itself; "" is the command line
	Profile string `json:"profile,omitempty"`
	PVENode string `json:"pve_node,omitempty"` // the host's own name, once it is known

	// Call grows with each call of a tool. A connection's login shell is probed once for each.
	Call uint64 `json:"-"`
}

type askerKey struct{}

// AskedBy returns a context whose commands are noted as a's.
func AskedBy(ctx context.Context, a Asker) context.Context {
	return context.WithValue(ctx, askerKey{}, a)
}

// auditLine begins a line about a host.
func auditLine(ctx context.Context, event string, h *Host, form string) AuditLine {
	a, _ := ctx.Value(askerKey{}).(Asker)
	if h.Role == allowlist.VM {
		a.PVENode = "" // the VM's node takes no part
	}
	return AuditLine{Event: event, Asker: a, Node: h.Target.Name, Role: string(h.Role), Form: form}
}

// valuesOf are what stands in c's slots. Of a container's ID the log keeps the
// digits that docker ps shows: a command may name a hundred.
func valuesOf(c allowlist.Command) map[string]string {
	out := map[string]string{}
	for name, values := range c.Values() {
		for i, v := range values {
			if name == "container" {
				values[i] = v[:12]
			}
		}
		out[name] = strings.Join(values, " ")
	}
	return out
}

func (l *AuditLine) setResult(res Result, err error) {
	l.MS = new(res.Elapsed.Milliseconds())
	if err != nil {
		l.Code = asError("", err).Code
		return
	}
	l.Bytes = new(len(res.Stdout))
	if res.Exit >= 0 {
		l.Exit = new(res.Exit)
	}
}

// noPrev is what the first line of a chain has before it.
var noPrev = hex.EncodeToString(make([]byte, sha256.Size))

const (
	auditTail = 16 << 10 // no line of ours is longer

	auditWait      = 30 * time.Second       // for the lock, outside a query
	leastAuditWait = 2 * time.Second        // also for a query that has ended
	auditMargin    = 250 * time.Millisecond // so that a query can name the lock before its deadline ends it
)

// An Audit is an append-only log whose lines are chained by SHA-256. Several
// processes may append to one file.
type Audit struct {
	path string // "" is memory
	now  func() time.Time
	most int64         // bytes of a file before it is rotated
	wait time.Duration // for a log that another process holds, if no deadline applies

	space    int64 // bytes of all archives
	archives int   // how many are kept

	mu      sync.Mutex
	lines   []AuditLine // in memory
	chained int         // how many of them have their Prev
	head    string
}

// FileAudit returns the log at path, which its first line creates with mode 0600. The
// error of a log that cannot be written is an *Error with code CONFIG.
func FileAudit(path string) *Audit {
	return &Audit{path: path, now: time.Now, most: auditSize, wait: auditWait, space: archiveSpace, archives: archivesKept}
}

// MemoryAudit returns a log that lives in memory, for the demo.
func MemoryAudit() *Audit { return &Audit{now: time.Now, head: noPrev} }

// Start writes the start line, and returns the head of the chain after it: noted
// elsewhere, it proves later that nothing before was cut off.
func (a *Audit) Start(version string) (head string, err error) {
	err = a.append(context.Background(), AuditLine{Event: "start", Version: version, Table: allowlist.Hash()})
	a.mu.Lock()
	defer a.mu.Unlock()
	a.chainLines()
	return a.head, err
}

// Lines returns what a memory log holds; of a file it returns none.
func (a *Audit) Lines() []AuditLine {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.chainLines()
	return append([]AuditLine{}, a.lines...)
}

// chainLines completes the chain of a memory log, which is put off until somebody reads it.
func (a *Audit) chainLines() {
	for ; a.chained < len(a.lines); a.chained++ {
		line := &a.lines[a.chained]
		line.Prev = a.head
		a.head = hashLine(line.encode())
	}
}

// append notes one line. What it is about may only happen when this returns no error.
func (a *Audit) append(ctx context.Context, l AuditLine) error {
	if a == nil {
		return &Error{Code: Internal, Node: l.Node, Message: "no command can run without an audit log"}
	}
	if a.path == "" {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.stamp(&l)
		a.lines = append(a.lines, l)
		return nil
	}
	if err := whileHeld(ctx, a.wait, func() error { return a.write(l) }); err != nil {
		return a.failed(l.Node, err)
	}
	return nil
}

// whileHeld repeats try while another process holds the log: until the deadline of ctx, or
// for wait if it has none.
func whileHeld(ctx context.Context, wait time.Duration, try func() error) error {
	least, until := time.Now().Add(min(wait, leastAuditWait)), time.Now().Add(wait)
	if deadline, ok := ctx.Deadline(); ok {
		until = deadline.Add(-auditMargin)
	}
	for pause := time.Millisecond; ; pause = min(2*pause, 32*time.Millisecond) {
		err := try()
		if now := time.Now(); !errors.Is(err, errHeld) || now.After(least) && (now.After(until) || ctx.Err() != nil) {
			return err
		}
		time.Sleep(pause)
	}
}

// write adds a line after the last one of the file, whoever wrote that.
func (a *Audit) write(l AuditLine) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := os.MkdirAll(filepath.Dir(a.path), 0o700); err != nil {
		return err
	}
	note, last, err := lockEnd(a.path, os.O_RDWR|os.O_CREATE)
	if err != nil {
		return err
	}
	defer note.Close()
	// Only a log that ends as noted can go on in the next file; another one does so a line later.
	if fi, err := os.Stat(a.path); err == nil && fi.Size() > a.most && fi.Size() == last.size {
		rotate(a.path)
	}
	log, err := openPlain(a.path, os.O_RDWR|os.O_APPEND|os.O_CREATE)
	if err != nil {
		return err
	}
	defer log.Close()
	size, err := ownSize(log)
	if err != nil {
		return err
	}
	head, torn, err := headAt(log, size)
	if err != nil {
		return err
	}
	var out []byte
	add := func(l AuditLine) {
		text, next := a.link(&l, head)
		head, out = next, append(out, text...)
	}
	if torn {
		out = append(out, '\n')
		add(AuditLine{Event: "recovered"})
	}
	var expired []archive
	if last.head != "" && !last.in(log, size) {
		head = last.head // the chain goes on where it was cut or changed, so that this stays in sight
		line := AuditLine{Event: "cut"}
		if size == 0 && last.inFile(rotated(a.path, 1)) {
			line.Event = "rotated"
			expired, line.Values = a.expired()
		}
		add(line)
	}
	add(l)
	if _, err := log.Write(out); err != nil {
		return err
	}
	a.head = head
	if len(expired) > 0 && log.Sync() == nil { // first the record of their removal
		remove(a.path, expired)
	}
	// In place: a file system may take its time over a file that is emptied first.
	_, err = note.WriteAt(fmt.Appendf(nil, "%019d %s\n", size+int64(len(out)), head), 0)
	return err
}

// An end is how long the newest file was after the last line, and that line's
// SHA-256. It stands in a file of its own beside the log, so that a log that was
// cut or emptied shows. Whoever can write the one can write the other: against
// intent only a head kept elsewhere helps.
type end struct {
	size int64
	head string // "" where nothing was noted
}

func endPath(path string) string { return path + ".end" }

// lockEnd opens and reads the end of the log at path. Who holds it has the whole log for
// himself, or beside other readers, until it is closed. It fails with errHeld instead of waiting.
func lockEnd(path string, flags int) (note *os.File, e end, err error) {
	if note, err = openPlain(endPath(path), flags); err != nil {
		return nil, e, err
	}
	if err := tryLock(note, flags != os.O_RDONLY); err != nil {
		note.Close()
		return nil, e, fmt.Errorf("%w: %s shows which process holds it", err, holderFinder(note.Name()))
	}
	b := make([]byte, 100)
	n, _ := note.ReadAt(b, 0)
	if _, err := fmt.Sscanf(string(b[:n]), "%d %64s\n", &e.size, &e.head); err != nil || len(e.head) != len(noPrev) {
		return note, end{}, nil
	}
	return note, e, nil
}

// in reports whether a log of that size still has the line that was written last.
func (e end) in(log io.ReaderAt, size int64) bool {
	if size < e.size {
		return false // cut; it may have grown since
	}
	head, torn, err := headAt(log, e.size)
	return err == nil && !torn && head == e.head
}

// inFile reports whether a log that was moved aside ends so.
func (e end) inFile(path string) bool {
	f, err := openPlain(path, os.O_RDONLY)
	if err != nil {
		return false
	}
	defer f.Close()
	return e.in(f, e.size)
}

// headAt returns the hash of the last line within a log's first size bytes, and
// whether that line lacks its newline.
func headAt(log io.ReaderAt, size int64) (head string, torn bool, err error) {
	if size == 0 {
		return noPrev, false, nil
	}
	const usualTail = 1 << 10 // tried first, because every line written needs this hash
	for tail := int64(usualTail); ; tail = auditTail {
		b := make([]byte, min(size, tail))
		if _, err := log.ReadAt(b, size-int64(len(b))); err != nil {
			return "", false, err
		}
		b, whole := bytes.CutSuffix(b, []byte("\n"))
		if start := bytes.LastIndexByte(b, '\n') + 1; start > 0 || tail == auditTail {
			return hashLine(b[start:]), !whole, nil
		}
	}
}

// openPlain opens a plain file. Anything else under its name, such as a pipe that
// nobody writes to, would hold whoever opens it for ever.
func openPlain(path string, flags int) (*os.File, error) {
	f, err := os.OpenFile(path, flags|syscall.O_NONBLOCK, 0o600)
	if err != nil {
		return nil, err
	}
	if fi, err := f.Stat(); err != nil || !fi.Mode().IsRegular() {
		f.Close()
		return nil, cmp.Or(err, fmt.Errorf("%s is not a regular file", path))
	}
	return f, nil
}

// ownSize is a log's size. A log that others can write is none, and others' view of one
// that they can only read is closed.
func ownSize(log *os.File) (int64, error) {
	fi, err := log.Stat()
	if err != nil {
		return 0, err
	}
	switch others, _ := othersMay(fi); {
	case others&0o022 != 0:
		err = fmt.Errorf("mode %#o: others can write it; run: %s", fi.Mode().Perm(), desktop.Current.Line("chmod", "600", log.Name()))
	case others != 0:
		err = log.Chmod(0o600)
	}
	return fi.Size(), err
}

// link completes a line that follows the one with the hash prev, and returns it as it
// is written, with its own hash.
func (a *Audit) link(l *AuditLine, prev string) (text []byte, head string) {
	a.stamp(l)
	l.Prev = prev
	text = l.encode()
	return append(text, '\n'), hashLine(text)
}

var ownPID = os.Getpid()

func (a *Audit) stamp(l *AuditLine) { l.At, l.PID = a.now().UTC().Truncate(time.Millisecond), ownPID }

func (l AuditLine) encode() []byte {
	b, err := json.Marshal(l)
	if err != nil {
		panic("transport: an audit line is plain data: " + err.Error())
	}
	return b
}

func hashLine(b []byte) string {
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// failed is the error of a log that cannot be written.
func (a *Audit) failed(node string, err error) error {
	return &Error{
		Code: Config, Node: node, Message: "the audit log " + a.path + " cannot be written, so no command can run: " + err.Error(),
		Hint: "make the file and its directory writable for this user only, free disk space, end a process that holds it, or set XDG_STATE_HOME", Err: err,
	}
}
