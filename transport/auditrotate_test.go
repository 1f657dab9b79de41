package transport

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// smallAudit rotates after about ten lines.
func smallAudit(t *testing.T) *Audit {
	a := FileAudit(filepath.Join(t.TempDir(), "audit.jsonl"))
	a.most = 1500
	return a
}

// wholeText is the log as `pvelens audit` reads it.
func wholeText(t *testing.T, path string) (text []byte) {
	t.Helper()
	for _, name := range AuditFiles(path) {
		part, err := ReadPlain(name)
		must(t, err)
		text = append(text, part...)
	}
	return text
}

// fullLogOfOlderRelease has nine plain files, and has dropped earlier ones.
func fullLogOfOlderRelease(t *testing.T) *Audit {
	a := smallAudit(t)
	head, text := strings.Repeat("a", 64), []byte{}
	for i := auditKept; i >= 0; i-- {
		text = nil
		for _, event := range append([]string{"rotated"}, slices.Repeat([]string{"allowed"}, 12)...) {
			line, next := a.link(&AuditLine{Event: event}, head)
			text, head = append(text, line...), next
		}
		write(t, rotated(a.path, i), string(text))
	}
	write(t, endPath(a.path), fmt.Sprintf("%019d %s\n", len(text), head))
	return a
}

func TestArchivesReadBackByteForByte(t *testing.T) {
	logs := map[string][]byte{"empty": {}}
	for _, format := range []int{1, 2} {
		logs[fmt.Sprint("format ", format)] = wholeText(t, releasedLog(t, format))
	}
	lines := bytes.SplitAfter(logs["format 2"], []byte("\n"))
	logs["line removed"] = bytes.Join(slices.Delete(slices.Clone(lines), 1, 2), nil)
	logs["torn"] = slices.Concat(lines[0], lines[1][:30], []byte("\n\n"), lines[1], lines[2][:30])
	logs["a line that looks shortened"] = slices.Concat(lines[0], []byte(`{"pid":1`), derivedEnd)
	for name, text := range logs {
		path := filepath.Join(t.TempDir(), "audit.jsonl")
		err := pack(write(t, archivePath(path, 1), string(text)), path+".packing")
		if isPacked(AuditFiles(path)[0]) != (err == nil) || (err == nil) == strings.Contains(name, "shortened") {
			t.Errorf("%s: files %q, %v", name, AuditFiles(path), err)
		}
		if got := wholeText(t, path); !bytes.Equal(got, text) {
			t.Errorf("%s: read back\n%s", name, got)
		}
	}
}

func TestReleasedLogsSurviveRotation(t *testing.T) {
	for _, path := range []string{releasedLog(t, 1), releasedLog(t, 2), fullLogOfOlderRelease(t).path} {
		text, before := wholeText(t, path), verify(t, path, "")
		a := FileAudit(path)
		a.most = 1500
		for range 100 {
			appendN(t, a, 1)
			if p := verify(t, path, before.Head); !p.Whole || p.Noted == "" || p.Dropped != before.Dropped {
				t.Fatalf("%+v", p)
			}
		}
		if files := AuditFiles(path); !isPacked(files[0]) || !bytes.HasPrefix(wholeText(t, path), text) {
			t.Errorf("%q do not begin with the earlier log, compressed", files)
		}
		must(t, os.Remove(AuditFiles(path)[0]))
		if p := verify(t, path, ""); p.Whole {
			t.Errorf("whole without its oldest file: %+v", p)
		}
	}
}

func TestCrashDuringRotationLosesNothing(t *testing.T) {
	var path, next string
	steps := []func(){
		func() { must(t, os.Rename(rotated(path, 1), next)) },
		func() { must(t, os.Rename(path, rotated(path, 1))) },
		func() { write(t, path+".packing", "half of a fi") },
		func() {
			plain, err := ReadPlain(next)
			must(t, err)
			must(t, pack(next, path+".packing"))
			write(t, next, string(plain))
		},
		func() { must(t, os.Remove(next)) },
		func() { write(t, path, "") },
	}
	for done := range len(steps) {
		a := smallAudit(t)
		appendN(t, a, 45)
		path, next = a.path, archivePath(a.path, len(archives(a.path))+1)
		text := wholeText(t, path)
		for _, step := range steps[:done+1] {
			step()
		}
		if p := verify(t, path, ""); !p.Whole || !bytes.Equal(wholeText(t, path), text) {
			t.Errorf("after step %d: %+v", done, p)
		}
		appendN(t, a, 30)
		if p := verify(t, path, ""); !p.Whole || !bytes.HasPrefix(wholeText(t, path), text) {
			t.Errorf("continued after step %d: %+v", done, p)
		}
		if files, _ := filepath.Glob(path + "*"); len(files) != len(AuditFiles(path))+1 {
			t.Errorf("after step %d, files are left over: %q", done, files)
		}
	}
}

func TestCrashBeforeRemovalIsNoFault(t *testing.T) {
	a := smallAudit(t)
	a.archives = 2
	appendN(t, a, 80)
	oldest := archives(a.path)[0].path
	content, err := os.ReadFile(oldest)
	must(t, err)
	for exists(oldest) {
		appendN(t, a, 1)
	}
	write(t, oldest, string(content))
	if p := verify(t, a.path, ""); !p.Whole {
		t.Errorf("%+v", p)
	}
}

func TestArchivesStayWithinTheirSpace(t *testing.T) {
	a := smallAudit(t)
	a.space = 2000
	for range 200 {
		appendN(t, a, 1)
		var size int64
		for _, one := range archives(a.path) {
			size += one.size
		}
		if size > a.space {
			t.Fatalf("%d bytes of archives", size)
		}
	}
	if p := verify(t, a.path, ""); !p.Whole || !p.Dropped || len(archives(a.path)) < 3 {
		t.Errorf("%d archives, %+v", len(archives(a.path)), p)
	}
}

func TestRotationIsNotTampering(t *testing.T) {
	editArchive := func(t *testing.T, name string) {
		packed, err := os.ReadFile(name)
		must(t, err)
		r, err := gzip.NewReader(bytes.NewReader(packed))
		must(t, err)
		text, err := io.ReadAll(r)
		must(t, err)
		var edited bytes.Buffer
		w := gzip.NewWriter(&edited)
		w.Write(bytes.Replace(text, []byte("pve1"), []byte("pve2"), 1))
		must(t, w.Close())
		write(t, name, edited.String())
	}
	for _, tt := range []struct {
		name  string
		harm  func(t *testing.T, files []string)
		fault string
	}{
		{"only rotated", func(*testing.T, []string) {}, ""},
		{"oldest archive removed", func(t *testing.T, f []string) { must(t, os.Remove(f[0])) }, "the beginning is missing"},
		{"later archive removed", func(t *testing.T, f []string) { must(t, os.Remove(f[1])) }, "breaks the hash chain"},
		{"archive truncated", func(t *testing.T, f []string) { must(t, os.Truncate(f[1], 100)) }, "is damaged"},
		{"archive edited", func(t *testing.T, f []string) { editArchive(t, f[1]) }, "lines before"},
		{"end truncated", func(t *testing.T, f []string) { must(t, os.Truncate(f[len(f)-1], 0)) }, "the end is missing"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			a := smallAudit(t)
			a.archives = 3
			head, err := a.Start("v1")
			must(t, err)
			appendN(t, a, 100)
			tt.harm(t, AuditFiles(a.path))
			p := verify(t, a.path, head)
			if intact := tt.fault == ""; p.Whole != intact || p.HeadUnchecked != intact || !strings.Contains(strings.Join(p.Faults, "\n"), tt.fault) {
				t.Errorf("%+v, want the fault %q", p, tt.fault)
			}
			appendN(t, a, 2)
			if p := verify(t, a.path, a.head); tt.fault == "" && (!p.Whole || p.HeadUnchecked) {
				t.Errorf("with a recent head: %+v", p)
			}
		})
	}
}

// scansAsLogged is the text of scans of scanSize bytes, five minutes apart. Commands come in
// random order, with random durations and sizes, which compresses worse than a real log.
func scansAsLogged(scans, scanSize int) (text []byte) {
	random := rand.New(rand.NewPCG(1, 2))
	forms := allowlist.Forms()[:100]
	now, head := time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC), noPrev
	a := &Audit{now: func() time.Time { return now }}
	add := func(l AuditLine) {
		now = now.Add(time.Duration(random.IntN(20)) * time.Millisecond)
		line, next := a.link(&l, head)
		text, head = append(text, line...), next
	}
	for scan := range scans {
		now = now.Add(5 * time.Minute)
		for len(text) < (scan+1)*scanSize {
			var running []AuditLine
			for range maxSessions {
				node := fmt.Sprint("pve", random.IntN(3))
				l := AuditLine{Event: "allowed", Asker: Asker{Tool: "watch", Profile: "homelab", PVENode: node}, Node: "root@" + node, Role: "pve"}
				if l.Form = forms[random.IntN(len(forms))].ID; random.IntN(3) == 0 {
					l.Values = map[string]string{"vmid": fmt.Sprint(100 + random.IntN(20))}
				}
				add(l)
				running = append(running, l)
			}
			for _, i := range random.Perm(len(running)) {
				l := running[i]
				l.Event, l.Exit, l.MS, l.Bytes = "done", new(0), new(random.Int64N(900)), new(random.IntN(9000))
				add(l)
			}
		}
	}
	return text
}

func TestAuditLogHoldsThirtyDays(t *testing.T) {
	const (
		scanSize  = 160_000 // see TestScanFitsItsShareOfTheAuditLog in tools
		scansADay = 24 * 12
	)
	text := scansAsLogged(10, scanSize)
	var packed bytes.Buffer
	must(t, compress(&packed, text))
	archiveSize := auditSize * int64(packed.Len()) / int64(len(text))
	files := min(archivesKept, archiveSpace/archiveSize) + 1
	days := files * auditSize / (scanSize * scansADay)
	t.Logf("%d files, archives of %d KiB, %d days", files, archiveSize>>10, days)
	if days < 30 {
		t.Errorf("the log holds %d days", days)
	}
	// During a rotation, two full plain files exist, and the compressed copy of one.
	if peak := archiveSpace + 2*auditSize + archiveSize; peak > 144<<20 {
		t.Errorf("the log takes up to %d MiB", peak>>20)
	}
}

// BenchmarkAuditArchive compresses one full file, as a rotation does, and verifies it.
func BenchmarkAuditArchive(b *testing.B) {
	text := scansAsLogged(1, auditSize)
	var packed bytes.Buffer
	must(b, compress(&packed, text))
	b.Run("compress", func(b *testing.B) {
		for b.Loop() {
			must(b, compress(io.Discard, text))
		}
	})
	b.Run("verify", func(b *testing.B) {
		for b.Loop() {
			v := &verifier{head: noPrev, proof: &Proof{}}
			if err := v.read("archive"+packedSuffix, bytes.NewReader(packed.Bytes())); err != nil || !v.end().Whole {
				b.Fatal(err, v.proof.Faults)
			}
		}
	})
}
