package allowlist

import (
	"path"
	"slices"
	"strings"
	"unicode/utf8"
)

// grep -r opens whatever a directory lists as a regular file, even if a device or FIFO is mounted
// over it. This file decides, for the client and the gate, which of a guest's mounts it would open.

// A Mount is one line of a process's table of mounts.
type Mount struct{ Target, Type string }

// A FileKind says what is at a mount point.
type FileKind int

// The kinds. OtherFile is a device, FIFO or socket, or a file whose kind is not known.
const (
	OtherFile FileKind = iota
	RegularFile
	Directory
)

// SearchedProcesses returns the PIDs below whose roots c makes the node's grep open files.
// Other commands on a node open only directories there.
func (c Command) SearchedProcesses() (pids []string) {
	f := c.Form()
	if !f.SentTo(PVE) || f.EntersGuest() || !slices.Contains(c.words, grepPath) {
		return nil
	}
	for _, word := range c.words {
		rest, isInProc := strings.CutPrefix(word, "/proc/")
		pid, below, _ := strings.Cut(rest, "/")
		if isInProc && strings.HasPrefix(below, "root") {
			pids = append(pids, pid)
		}
	}
	return pids
}

// OpenedMount returns a mount that c would open and must not, among those of one of its
// [Command.SearchedProcesses]. It calls kindOf only for mount points that have a name which c opens.
func (c Command) OpenedMount(mounts []Mount, kindOf func(target string) FileKind) (Mount, bool) {
	for _, m := range mounts {
		isKernel := slices.Contains(kernelFilesystems, m.Type)
		if isKernel && c.enters(m.Target) {
			return m, true
		}
		if !c.opens(m.Target) {
			continue
		}
		kind := kindOf(m.Target)
		isConfiguration := kind == RegularFile && !isKernel && slices.Contains(readMountedFiles, c.ID())
		if kind != Directory && !isConfiguration {
			return m, true
		}
	}
	return Mount{}, false
}

// enters reports whether grep reaches a directory below the root of a process.
func (c Command) enters(directory string) bool {
	for name := range strings.SplitSeq(directory, "/") {
		if name != "" && !slices.ContainsFunc(spellings(name), c.admitsDirectory) {
			return false
		}
	}
	return true
}

// opens reports whether grep opens a path below the root of a process, if that is a file.
func (c Command) opens(file string) bool {
	directory, name := path.Split(file)
	return name != "" && c.enters(directory) && slices.ContainsFunc(spellings(name), c.admitsFile)
}

func (c Command) admitsDirectory(name string) bool {
	for _, word := range c.words {
		glob, isExclusion := strings.CutPrefix(word, "--exclude-dir=")
		if isExclusion && matchesGlob(glob, name) {
			return false
		}
	}
	return true
}

// admitsFile follows grep: the last option that matches decides, or else the opposite of the first.
func (c Command) admitsFile(name string) bool {
	isAdmitted := true
	isFirst := true
	for _, word := range c.words {
		option, glob, _ := strings.Cut(word, "=")
		if option != "--include" && option != "--exclude" {
			continue
		}
		switch {
		case matchesGlob(glob, name):
			isAdmitted = option == "--include"
		case isFirst:
			isAdmitted = option == "--exclude"
		}
		isFirst = false
	}
	return isAdmitted
}

// spellings returns a name as globs see it in UTF-8, and in the locale C, where ? matches a byte.
func spellings(name string) []string {
	inC := []byte(name)
	for i, b := range inC {
		if b >= utf8.RuneSelf {
			inC[i] = '~' // which no glob names
		}
	}
	return slices.Compact([]string{name, string(inC)})
}

func matchesGlob(glob, name string) bool {
	isMatch, _ := path.Match(strings.ReplaceAll(glob, "[!", "[^"), name) // a test compares the result with grep
	return isMatch
}
