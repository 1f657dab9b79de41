package logtext

import (
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"time"
)

// A lineID identifies a line as it was logged. Redaction and the joining of lines depend on where a read
// begins and ends, so the entries of two reads cannot be compared.
type lineID struct {
	hash uint64
	// at is in Unix nanoseconds. It is 0 in a plain file, whose times are partly guessed.
	at int64
}

var lineSeed = maphash.MakeSeed()

func idOf(raw string, at int64) lineID {
	return lineID{maphash.String(lineSeed, strings.TrimRight(raw, "\r")), at}
}

// A Follower finds what each read of the same logs adds to the earlier ones. The zero value has seen nothing.
type Follower struct {
	writers map[Source]*writer
	// start is the time from which a source that appears later is new.
	start  time.Time
	readAt time.Time
}

// A writer is what the last read had of one source.
type writer struct {
	// dated counts the lines that have exact times. Those before oldest are never new.
	dated  map[lineID]int
	oldest int64
	// files are the lines of a plain file and of its rotated copies, each in order.
	files  [][]lineID
	name   string
	isGone bool
}

// News is what a read adds.
type News struct {
	Log Log
	// Missed are the sources that may have logged lines which no read has. One without a name is the whole journal.
	Missed []Source
	// Gone are the containers whose logs no longer exist.
	Gone []Source
}

// writerOf returns what stays the same when a file is rotated, or a container is read by another route.
func writerOf(s Source) Source {
	s.Unit = ""
	if s.ID != "" {
		s.Name = ""
	} else if s.Kind == File {
		s.Name = rotatedName.ReplaceAllString(s.Name, "")
	}
	return s
}

// Advance takes the next read, which began at readAt. isWhole says that no source failed to be read.
// All of the first read is new.
func (f *Follower) Advance(log Log, readAt time.Time, isWhole bool) News {
	isFirst := f.writers == nil
	if isFirst {
		f.writers = map[Source]*writer{}
		f.start = span(log.streams).to
		if f.start.IsZero() || f.start.After(readAt) {
			f.start = readAt
		}
	}
	var news News
	byWriter := map[Source][]stream{}
	for _, s := range log.streams {
		byWriter[writerOf(s.source)] = append(byWriter[writerOf(s.source)], s)
	}
	for _, key := range slices.SortedFunc(maps.Keys(byWriter), Source.compare) {
		streams := byWriter[key]
		w, isKnown := f.writers[key]
		if !isKnown {
			w = &writer{}
			f.writers[key] = w
		}
		fresh, connects := w.advance(streams, log.Gaps)
		if !isKnown && !isFirst {
			fresh = fresh.Where(func(e Entry) bool { return e.Time.After(f.start) })
			connects = connects || span(streams).from.Before(f.start)
		}
		news.Log = Merge(news.Log, fresh)
		if isJournal := key.Kind != File && key.ID == ""; !connects && !isFirst && !isJournal {
			news.Missed = append(news.Missed, streams[0].source)
		}
		w.name, w.isGone = streams[0].source.Name, false
	}
	for _, g := range log.Gaps {
		if g.Kind == LimitReached && g.Source.Kind == Journal && !isFirst && g.Before.After(f.readAt) && !slices.Contains(news.Missed, g.Source) {
			news.Missed = append(news.Missed, g.Source)
		}
	}
	if isWhole {
		news.Gone = f.goneFrom(byWriter)
		f.readAt = readAt
	} else if isFirst {
		f.readAt = readAt
	}
	return news
}

// goneFrom returns each container once that an earlier read had, and this one lacks.
func (f *Follower) goneFrom(read map[Source][]stream) (gone []Source) {
	for _, key := range slices.SortedFunc(maps.Keys(f.writers), Source.compare) {
		if w := f.writers[key]; key.Kind == Container && key.ID != "" && read[key] == nil && !w.isGone {
			w.isGone, key.Name = true, w.name
			gone = append(gone, key)
		}
	}
	return gone
}

// advance returns the new lines of a source's streams, and whether they follow on from the earlier ones.
func (w *writer) advance(streams []stream, gaps []Gap) (fresh Log, connects bool) {
	isTail := func(s stream) bool {
		return slices.ContainsFunc(gaps, func(g Gap) bool {
			return g.Kind == LimitReached && g.Source.Name == s.source.Name && g.Source.Kind == s.source.Kind
		})
	}
	hadLines := len(w.dated) > 0 || slices.ContainsFunc(w.files, func(lines []lineID) bool { return len(lines) > 0 })
	var dated []lineID
	var files [][]lineID
	for _, s := range streams {
		if s.isPlainFile {
			files = append(files, s.lines)
		} else {
			dated = append(dated, s.lines...)
		}
	}
	unseenDated, datedOverlaps := w.advanceDated(dated)
	anyOverlaps, anyIsNew, hasHole := datedOverlaps, false, false
	for _, s := range streams {
		unseen, overlaps := unseenDated, datedOverlaps
		if s.isPlainFile {
			unseen, overlaps = w.unseenInFile(s.lines)
		}
		s.entries = takeUnseen(s.entries, unseen)
		fresh.streams = append(fresh.streams, s)
		anyOverlaps, anyIsNew = anyOverlaps || overlaps, anyIsNew || len(s.entries) > 0
		hasHole = hasHole || len(s.entries) > 0 && !overlaps && isTail(s)
	}
	if files != nil {
		w.files = files
	}
	return fresh, !hasHole && (anyOverlaps || !anyIsNew || !hadLines)
}

// advanceDated counts the lines that no earlier read had, and reports whether there are others.
func (w *writer) advanceDated(lines []lineID) (unseen map[lineID]int, overlaps bool) {
	if len(lines) == 0 {
		return nil, false
	}
	counts, oldest := countLines(lines), lines[0].at
	if w.dated == nil {
		w.dated = map[lineID]int{}
	}
	unseen = map[lineID]int{}
	for id, count := range counts {
		oldest, overlaps = min(oldest, id.at), overlaps || w.dated[id] > 0
		if count > w.dated[id] && id.at >= w.oldest {
			unseen[id], w.dated[id] = count-w.dated[id], count
		}
	}
	w.oldest = max(w.oldest, oldest)
	maps.DeleteFunc(w.dated, func(id lineID, _ int) bool { return id.at < w.oldest })
	return unseen, overlaps
}

// unseenInFile counts the lines of a file that follow those of the last read, and reports whether it has found that place.
func (w *writer) unseenInFile(lines []lineID) (unseen map[lineID]int, overlaps bool) {
	seen := 0
	for _, earlier := range w.files {
		end := endOf(earlier, lines)
		if end == 0 && len(earlier) > 0 { // its last line may have been half written
			end = endOf(earlier[:len(earlier)-1], lines)
		}
		seen = max(seen, end)
	}
	unseen = countLines(lines[seen:])
	if seen > 0 {
		return unseen, true
	}
	// A file that is written over from its start keeps most of its lines, but in no usable order.
	for _, earlier := range w.files {
		if len(earlier) > 0 && len(lines) > 0 && earlier[len(earlier)-1] == lines[len(lines)-1] {
			for _, id := range earlier {
				unseen[id]--
			}
		}
	}
	return unseen, false
}

// endOf returns how many lines of a later tail of a file precede the end of an earlier one, or 0 if they do not overlap.
func endOf(earlier, later []lineID) int {
	for n := min(len(earlier), len(later)); n > 0; n-- {
		if slices.Equal(earlier[len(earlier)-n:], later[:n]) {
			return n
		}
	}
	for n := len(earlier) + 1; n <= len(later) && len(earlier) > 0; n++ { // the later tail is longer
		if slices.Equal(earlier, later[n-len(earlier):n]) {
			return n
		}
	}
	return 0
}

func countLines(lines []lineID) map[lineID]int {
	counts := make(map[lineID]int, len(lines))
	for _, id := range lines {
		counts[id]++
	}
	return counts
}

// takeUnseen keeps the unseen lines of entries, and counts them off. Of equal lines, the last are the new ones.
func takeUnseen(entries []Entry, unseen map[lineID]int) (kept []Entry) {
	for _, e := range slices.Backward(entries) {
		count := 0
		for _, id := range slices.Backward(e.lines) {
			if unseen[id] <= 0 {
				break
			}
			unseen[id]--
			count++
		}
		// The rest of a stack trace can arrive later than its start. A shortened text no longer has one line for each ID.
		if texts := strings.Split(e.Text.redacted, "\n"); count < len(e.lines) && len(texts) == len(e.lines) {
			e.Text = Text{strings.Join(texts[len(texts)-count:], "\n")}
		}
		if count > 0 {
			kept = append(kept, e)
		}
	}
	slices.Reverse(kept)
	return kept
}
