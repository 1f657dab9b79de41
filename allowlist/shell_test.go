package allowlist

import (
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

var shells = [][]string{{"sh"}, {"bash"}, {"dash"}, {"zsh"}, {"fish"}, {"tcsh"}, {"ksh"}, {"mksh"}, {"busybox", "ash"}}

// Every login shell splits a line into the words it was rendered from.
func TestEveryShellReadsTheSameWords(t *testing.T) {
	var lines []string
	var want []string
	for _, f := range forms {
		for _, words := range slices.CompactFunc(sampled(f), slices.Equal) {
			c, err := Check(hostRole(f), words...)
			if err != nil {
				t.Fatal(err)
			}
			lines = append(lines, c.Line())
			want = append(want, strings.Join(words, "\x00"))
		}
	}
	for i := range 40 {
		words := nastyWords(uint64(i))
		quoted := make([]string, len(words))
		for j, w := range words {
			quoted[j] = quote(w)
		}
		lines = append(lines, strings.Join(quoted, " "))
		want = append(want, strings.Join(words, "\x00"))
	}
	for _, shell := range shells {
		t.Run(strings.Join(shell, " "), func(t *testing.T) {
			if shell[0] != "bash" { // the shell of root on a node
				QuickOneIn(t, 8)
			}
			NeedGNU(t) // these are the shells of hosts
			path := NeedProgram(t, shell[0])
			got := runLines(t, append([]string{path}, shell[1:]...), lines)
			if len(got) != len(want) {
				t.Fatalf("got %d lines, want %d", len(got), len(want))
			}
			for i := range want {
				if got[i] != want[i] {
					t.Errorf("%.300s: got %.300q, want %.300q", lines[i], got[i], want[i])
				}
			}
		})
	}
}

// runLines has the shell give the lines to printf, which prints their words, a NUL after
// each and an empty one behind each line; as many lines at a time as one argument can
// hold.
func runLines(t *testing.T, shell, lines []string) (got []string) {
	t.Helper()
	const program, last = `/usr/bin/printf '%s\0' `, " ''"
	var batch []string
	size := 0
	flush := func() {
		if len(batch) == 0 {
			return
		}
		cmd := exec.Command(shell[0], append(shell[1:], "-c", program+strings.Join(batch, " "))...)
		cmd.Env = []string{"PATH=/usr/bin:/bin", "HOME=" + t.TempDir(), "LC_ALL=C.UTF-8"}
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v: %s", err, err.(*exec.ExitError).Stderr)
		}
		got = append(got, strings.Split(strings.TrimSuffix(string(out), "\x00\x00"), "\x00\x00")...)
		batch, size = nil, 0
	}
	for _, line := range lines {
		if size+len(line) > 60*kib {
			flush()
		}
		batch = append(batch, line+last)
		size += len(line) + len(last) + 1
	}
	flush()
	return got
}

// nastyWords is ten words of printable ASCII in which syntax is frequent.
func nastyWords(seed uint64) (words []string) {
	const syntax = "'\"\\!$`{}[]()<>|&;*?~#^=%@: \\'!"
	r := rand.New(rand.NewPCG(seed, 1))
	for range 10 {
		b := make([]byte, 1+r.IntN(20))
		for i := range b {
			b[i] = byte(0x20 + r.IntN(0x5f))
			if r.IntN(2) == 0 {
				b[i] = syntax[r.IntN(len(syntax))]
			}
		}
		words = append(words, string(b))
	}
	return words
}
