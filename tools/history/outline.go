package history

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"iter"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
)

// An outline is what Changes and News compare of a stored scan, cut from its text. That takes
// a fraction of the time of decoding, which matters where thousands of scans have piled up.
type outline struct {
	digest   string              // equal digests mean equal outlines
	frame    string              // rules and clusters
	facts    map[string][]byte   // JSON by quoted subject
	findings map[string][]string // by code and subject
}

// differences returns, for each scan, how it differs from the one before.
func (d Folder) differences(entries []Entry) [][]difference {
	out := make([][]difference, len(entries))
	share := len(entries)/runtime.GOMAXPROCS(0) + 1
	var work sync.WaitGroup
	for first := 0; first < len(entries)-1; first += share {
		work.Go(func() {
			r := outlineReader{folder: d}
			before := r.read(entries[first], nil)
			for i := first + 1; i <= first+share && i < len(entries); i++ {
				now := r.read(entries[i], before)
				out[i] = now.differences(before)
				before = now
			}
		})
	}
	work.Wait()
	return out
}

// An outlineReader reuses its decompressor from scan to scan.
type outlineReader struct {
	folder Folder
	packed gzip.Reader
	size   int // of the previous scan, unpacked
}

// read returns nil for a scan that cannot be read, and before if the digests are equal.
func (r *outlineReader) read(e Entry, before *outline) *outline {
	f, err := os.OpenFile(r.folder.path(e.file()), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil
	}
	defer f.Close()
	if r.packed.Reset(f) != nil {
		return nil
	}
	digest := r.packed.Comment
	if digest == "" { // version 1, whose findings lack keys and states until they are decoded
		l, err := r.folder.Read(e)
		if err != nil {
			return nil
		}
		text, _ := json.Marshal(l)
		return outlineOf(text, l.digest())
	}
	if before != nil && before.digest == digest {
		return before
	}
	text := bytes.NewBuffer(make([]byte, 0, r.size+2*bytes.MinRead))
	if _, err := text.ReadFrom(io.LimitReader(&r.packed, widest)); err != nil {
		return nil
	}
	r.size = text.Len()
	return outlineOf(text.Bytes(), digest)
}

func outlineOf(text []byte, digest string) *outline {
	o := &outline{digest: digest, facts: map[string][]byte{}, findings: map[string][]string{}}
	for name, value := range members(text) {
		switch string(name) {
		case `"rules"`, `"clusters"`:
			o.frame += string(value)
		case `"facts"`:
			for subject, facts := range members(value) {
				o.facts[string(subject)] = facts
			}
		case `"findings"`:
			for _, finding := range members(value) {
				o.addFinding(finding)
			}
		}
	}
	for _, states := range o.findings {
		slices.Sort(states)
	}
	return o
}

func (o *outline) addFinding(text []byte) {
	var about, state []byte
	for name, value := range members(text) {
		switch string(name) {
		case `"code"`, `"subject"`:
			about = append(about, value...)
		case `"key"`, `"severity"`, `"accepted"`, `"errors"`, `"state"`:
			if string(name) == `"state"` && string(value) == `"`+string(StatePending)+`"` {
				return // it is no news yet
			}
			state = append(append(state, name...), value...)
		}
	}
	o.findings[string(about)] = append(o.findings[string(about)], string(state))
}

// members yields the quoted names and the values of a compact JSON object, or the elements
// of an array without names. It does not validate: gzip has checked that the text is whole.
func members(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		var name []byte
		depth, start := 0, 1
		for i := 0; i < len(text); i++ {
			c := text[i]
			switch c {
			case '"':
				for i++; i < len(text) && text[i] != '"'; i++ {
					if text[i] == '\\' {
						i++
					}
				}
			case '{', '[':
				depth++
			case ':':
				if depth == 1 {
					name, start = text[start:i], i+1
				}
			case ',', '}', ']':
				if depth == 1 && i > start {
					if !yield(name, text[start:i]) {
						return
					}
					name, start = nil, i+1
				}
				if c != ',' {
					depth--
				}
			}
		}
	}
}

// differences lists what differs from an earlier scan. An unreadable scan equals no other.
func (o *outline) differences(before *outline) (out []difference) {
	switch {
	case o == nil || before == nil || o.frame != before.frame:
		return []difference{{kind: settingChange}}
	case o == before:
		return nil
	}
	for about := range keysOfBoth(before.findings, o.findings) {
		if !slices.Equal(before.findings[about], o.findings[about]) {
			out = append(out, difference{stateChange, about})
		}
	}
	for subject := range keysOfBoth(before.facts, o.facts) {
		if was, is := before.facts[subject], o.facts[subject]; !bytes.Equal(was, is) {
			out = append(out, factDifferences(subject, was, is)...)
		}
	}
	return out
}

// factDifferences compares the facts of a subject, which are nil in a scan that lacks it.
func factDifferences(subject string, before, now []byte) (out []difference) {
	if place, _, inside := strings.Cut(subject, "/container/"); inside && (before == nil || now == nil) {
		return []difference{{stateChange, place}} // short-lived containers each have another name
	}
	var was, is map[string]string
	if json.Unmarshal(before, &was) != nil || json.Unmarshal(now, &is) != nil {
		return []difference{{kind: settingChange}}
	}
	for key := range keysOfBoth(was, is) {
		d := difference{settingChange, subject + key}
		switch {
		case was[key] == is[key]:
			continue
		case slices.Contains(stateFacts, key), was[key] == Unknown, is[key] == Unknown:
			d.kind = stateChange
		case strings.HasSuffix(key, "_at") && is[kind] == "": // a guest's dates tell it from another guest
			d.kind = timeChange
		}
		out = append(out, d)
	}
	return out
}

// stateFacts change without anybody editing a setting.
var stateFacts = []string{"status", "state", "online", Containers}

func keysOfBoth[V any](a, b map[string]V) iter.Seq[string] {
	return func(yield func(string) bool) {
		for key := range a {
			if !yield(key) {
				return
			}
		}
		for key := range b {
			if _, both := a[key]; !both && !yield(key) {
				return
			}
		}
	}
}
