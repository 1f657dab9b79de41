package parse

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// An RRDFile is a round-robin database in which Proxmox VE keeps the history of one node,
// guest or storage. Values are decoded on demand from the bytes that were parsed.
type RRDFile struct {
	Sources    []string // column names, such as cpu or used
	LastUpdate int64    // Unix seconds
	Archives   []RRDArchive

	lastValues []string // of each source, as they were given at LastUpdate
}

// LastCount returns the value of a counter at LastUpdate, or nil if that is unknown.
func (f *RRDFile) LastCount(source string) *int64 {
	i := slices.Index(f.Sources, source)
	if i < 0 || i >= len(f.lastValues) {
		return nil
	}
	count, err := strconv.ParseInt(f.lastValues[i], 10, 64)
	if err != nil || count < 0 {
		return nil
	}
	return &count
}

// A Consolidation says how the samples of an interval were reduced to one row.
type Consolidation string

// The consolidation functions that Proxmox VE uses.
const (
	RRDAverage Consolidation = "AVERAGE"
	RRDMax     Consolidation = "MAX"
)

// An RRDArchive holds a file's rows at one resolution. Row 0 is the oldest.
type RRDArchive struct {
	Function Consolidation
	Step     int64 // seconds per row
	Rows     int

	end     int64 // time of the newest row
	newest  int   // position of the newest row in the ring
	columns int
	data    []byte
}

// Time returns the end of a row's interval in Unix seconds.
func (a RRDArchive) Time(row int) int64 { return a.end - int64(a.Rows-1-row)*a.Step }

// Value returns one figure, or NaN where nothing was recorded.
func (a RRDArchive) Value(row, column int) float64 {
	position := (a.newest + 1 + row) % a.Rows
	return math.Float64frombits(binary.LittleEndian.Uint64(a.data[(position*a.columns+column)*8:]))
}

// The layout of RRD version 0003 on 64-bit little-endian machines, in bytes.
const (
	rrdStaticHeader = 128
	rrdDefinition   = 120 // per data source, then per archive
	rrdLiveHeader   = 16
	rrdSourceState  = 112 // per data source
	rrdArchiveState = 80  // per data source and archive
	rrdNameLength   = 20

	// rrdFloatCookie is stored in every file to identify the architecture that wrote it.
	rrdFloatCookie = 8.642135e130
)

// Bounds far above Proxmox's definitions. They keep offsets and times from overflowing.
const (
	rrdMaxDefinitions = 64
	rrdMaxRows        = 1 << 16
	rrdMaxStep        = 1 << 16
	rrdMaxTime        = 1 << 33
)

// RRDMonthBytes is the length of the start of a PVE 9 guest's file that holds a month of
// averages. The command guest-history-month stops there.
const RRDMonthBytes = 407672

// ReadRRDFile parses a file of /var/lib/rrdcached/db (PVE 7 to 9).
func ReadRRDFile(data []byte) (*RRDFile, error) { return readRRDFile(data, false) }

// readRRDFile accepts, with prefix set, a file that ends early, and returns its complete
// archives.
func readRRDFile(data []byte, prefix bool) (*RRDFile, error) {
	number := func(offset int) uint64 { return binary.LittleEndian.Uint64(data[offset:]) }
	name := func(offset int) string {
		text, _, _ := bytes.Cut(data[offset:offset+rrdNameLength], []byte{0})
		return string(text)
	}
	truncated := func(want int) error {
		return fmt.Errorf("the RRD file is truncated: it has %d bytes, expected at least %d", len(data), want)
	}
	inRange := func(n, limit uint64) bool { return n >= 1 && n <= limit }
	corrupt := errors.New("the RRD file has a corrupt header")
	switch {
	case len(data) >= 4 && !bytes.HasPrefix(data, []byte("RRD\x00")):
		return nil, errors.New("not an RRD file")
	case len(data) < rrdStaticHeader:
		return nil, truncated(rrdStaticHeader)
	case string(data[4:8]) != "0003":
		return nil, errors.New("unsupported RRD format version: expected 0003")
	case math.Float64frombits(number(16)) != rrdFloatCookie:
		return nil, errors.New("the RRD file is from another architecture: expected 64-bit little-endian")
	case !inRange(number(24), rrdMaxDefinitions), !inRange(number(32), rrdMaxDefinitions), !inRange(number(40), rrdMaxStep):
		return nil, corrupt
	}
	sources := int(number(24))
	archives := int(number(32))
	step := int64(number(40))
	definitions := rrdStaticHeader + sources*rrdDefinition
	live := definitions + archives*rrdDefinition
	pointers := live + rrdLiveHeader + sources*rrdSourceState + sources*archives*rrdArchiveState
	offset := pointers + archives*8
	if len(data) < offset {
		return nil, truncated(offset)
	}
	if !inRange(number(live), rrdMaxTime) {
		return nil, corrupt
	}
	file := &RRDFile{LastUpdate: int64(number(live))}
	for i := range sources {
		file.Sources = append(file.Sources, name(rrdStaticHeader+i*rrdDefinition))
		file.lastValues = append(file.lastValues, name(live+rrdLiveHeader+i*rrdSourceState))
	}
	for i := range archives {
		definition := definitions + i*rrdDefinition
		rows := number(definition + 24)
		stepsPerRow := number(definition + 32)
		newest := number(pointers + i*8)
		if !inRange(rows, rrdMaxRows) || !inRange(stepsPerRow, rrdMaxStep) || newest >= rows {
			return nil, corrupt
		}
		end := offset + int(rows)*sources*8
		if end > len(data) {
			if prefix && i > 0 {
				break
			}
			return nil, truncated(end)
		}
		period := step * int64(stepsPerRow)
		file.Archives = append(file.Archives, RRDArchive{
			Function: Consolidation(name(definition)),
			Step:     period,
			Rows:     int(rows),
			end:      file.LastUpdate / period * period,
			newest:   int(newest),
			columns:  sources,
			data:     data[offset:end],
		})
		offset = end
	}
	return file, nil
}

const rrdDirectory = "/var/lib/rrdcached/db/"

// An RRDHistory is the files of one node, guest or storage, the most recently updated
// first. A node that was upgraded to PVE 9 keeps its earlier history in a second file.
type RRDHistory []*RRDFile

func (h RRDHistory) with(file *RRDFile) RRDHistory {
	h = append(h, file)
	slices.SortStableFunc(h, func(a, b *RRDFile) int { return cmp.Compare(b.LastUpdate, a.LastUpdate) })
	return h
}

// ReadRRDHistory parses the commands node-history and guest-history: binary files, each
// after a header line of head -v.
func ReadRRDHistory(out []byte) (RRDHistory, []Note, error) { return readRRDHistory(out, false) }

// ReadRRDMonth parses the command guest-history-month.
func ReadRRDMonth(out []byte) (RRDHistory, []Note, error) { return readRRDHistory(out, true) }

func readRRDHistory(out []byte, month bool) (RRDHistory, []Note, error) {
	if len(out) == 0 {
		return nil, nil, nil
	}
	const header = "==> " + rrdDirectory
	rest, ok := bytes.CutPrefix(out, []byte(header))
	if !ok {
		return nil, nil, errors.New("expected the name of an RRD file")
	}
	var history RRDHistory
	for part := range bytes.SplitSeq(rest, []byte("\n"+header)) {
		_, data, _ := bytes.Cut(part, []byte(" <==\n"))
		file, err := readRRDFile(data, month && len(data) == RRDMonthBytes)
		if err != nil {
			return nil, nil, err
		}
		history = history.with(file)
	}
	return history, nil, nil
}

// A StorageHistory is the history of one storage on a node, or why it is unreadable. The
// error is per storage because the files of removed storages stay on the node.
type StorageHistory struct {
	Files RRDHistory
	Err   error
}

// ReadStorageHistories parses the command storage-history, by storage ID. grep prints a
// binary file as lines, each after the file's path and a colon; joining the lines restores
// the file.
func ReadStorageHistories(out []byte) (map[string]StorageHistory, []Note, error) {
	contents := map[string][]byte{}
	for line := range bytes.Lines(out) {
		name, chunk, ok := bytes.Cut(line, []byte(":"))
		if !ok || !bytes.HasPrefix(name, []byte(rrdDirectory)) {
			return nil, nil, errors.New("expected the name of an RRD file on every line")
		}
		contents[string(name)] = append(contents[string(name)], chunk...)
	}
	histories := map[string]StorageHistory{}
	for _, name := range slices.Sorted(maps.Keys(contents)) {
		id := path.Base(name)
		if strings.HasPrefix(name, rrdDirectory+"pve2-") {
			id = strings.TrimSuffix(id, ".old")
		}
		history := histories[id]
		if file, err := ReadRRDFile(contents[name]); err != nil {
			history.Err = err
		} else {
			history.Files = history.Files.with(file)
		}
		histories[id] = history
	}
	return histories, nil, nil
}

var rrdNamedPath = regexp.MustCompile(`(` + rrdDirectory + `pve2?-(?:node|storage)[^/]*/)([^:\s]+?)((?:\.old)?(?::| <==))`)

// RenameRRDFiles replaces the node and storage names in the output of a history command.
// The files themselves hold no names.
func RenameRRDFiles(out []byte, rename func(name string) string) []byte {
	return rrdNamedPath.ReplaceAllFunc(out, func(match []byte) []byte {
		parts := rrdNamedPath.FindSubmatch(match)
		names := strings.Split(string(parts[2]), "/")
		for i, name := range names {
			names[i] = rename(name)
		}
		return slices.Concat(parts[1], []byte(strings.Join(names, "/")), parts[3])
	})
}
