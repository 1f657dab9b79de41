package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pvelens/transport"
)

// storedAuditLines counts the lines in all files of a release's audit log.
func storedAuditLines(t *testing.T, r release) (lines int) {
	files, _ := filepath.Glob(r.path(storedAuditLog + "*")) // the pattern is valid
	for _, file := range files {
		if filepath.Ext(file) != ".end" {
			lines += strings.Count(unpackedText(t, file), "\n")
		}
	}
	return lines
}

func checkStoredAuditLog(t *testing.T, r release) {
	path := filepath.Join(r.install(t).dir, storedAuditLog)
	if err := os.Chmod(path, 0o600); err != nil {
		t.Fatal(err)
	}
	lines := storedAuditLines(t, r)
	before, err := transport.VerifyAudit(path, "")
	if err != nil || !before.Whole || before.Parts[0].Lines != lines {
		t.Fatalf("%d lines: %+v, %v", lines, before, err)
	}
	if _, err := transport.FileAudit(path).Start("new"); err != nil {
		t.Fatal(err)
	}
	if after, err := transport.VerifyAudit(path, before.Head); err != nil || !after.Whole || after.Head == before.Head {
		t.Errorf("after appending: %+v, %v", after, err)
	}
}

// Only the end marker shows that the last line is gone.
func checkStoredAuditEnd(t *testing.T, r release) {
	in := r.install(t)
	text := strings.TrimSuffix(fileText(t, r.path(storedAuditLog)), "\n")
	in.write(storedAuditLog, text[:strings.LastIndexByte(text, '\n')+1])
	proof := decodeJSON[transport.Proof](t, in.run("audit", "verify", "--json"))
	if proof.Whole || !strings.Contains(strings.Join(proof.Faults, "\n"), "the end is missing") {
		t.Errorf("without its last line: %+v", proof)
	}
}

// An archive omits most hashes. If the listed lines form a chain up to the hash that the release
// stored, each of their bytes has been restored.
func checkStoredAuditArchive(t *testing.T, r release) {
	in, lines := r.install(t), storedAuditLines(t, r)
	listed := strings.Split(in.run("audit", "--json", "--lines", strconv.Itoa(lines)), "\n")
	if len(listed) != lines {
		t.Fatalf("audit lists %d of %d lines", len(listed), lines)
	}
	head := strings.Repeat("0", 2*sha256.Size)
	for i, line := range listed {
		if decodeJSON[transport.AuditLine](t, line).Prev != head {
			t.Fatalf("line %d does not follow %s: %s", i+1, head, line)
		}
		head = fmt.Sprintf("%x", sha256.Sum256([]byte(line)))
	}
	if end := fileText(t, r.path(storedAuditLog+".end")); !strings.Contains(end, head) {
		t.Errorf("the listed lines end in %s, but the release stored %s", head, end)
	}

	archived := decodeJSON[transport.AuditLine](t, listed[2]).Prev // that of line 2
	proof := decodeJSON[transport.Proof](t, in.run("audit", "verify", "--json", "--head", archived))
	if !proof.Whole || proof.Dropped || proof.Head != head || proof.Noted != filepath.Base(storedAuditArchive)+":2" {
		t.Errorf("audit verify: %+v", proof)
	}
}
