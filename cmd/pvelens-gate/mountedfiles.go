//go:build linux

package main

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"pvelens/allowlist"
)

// opensMountedFile reports whether a command could open what a container has mounted over a file.
func opensMountedFile(c allowlist.Command) bool {
	for _, pid := range c.SearchedProcesses() {
		table, err := readFile("proc/" + pid + "/mounts")
		if errors.Is(err, fs.ErrNotExist) { // the process has ended, and has no root either
			continue
		}
		if err != nil {
			return true
		}
		kindOf := func(target string) allowlist.FileKind { return kindOfFile(root + "proc/" + pid + "/root" + target) }
		_, isOpened := c.OpenedMount(parseMounts(table), kindOf)
		if isOpened {
			return true
		}
	}
	return false
}

// parseMounts splits only at spaces, because the kernel escapes no carriage return in a name.
func parseMounts(table string) (mounts []allowlist.Mount) {
	escape := regexp.MustCompile(`\\[0-3][0-7]{2}`)
	unescape := func(code string) string {
		n, _ := strconv.ParseUint(code[1:], 8, 8) // the pattern admits only numbers that fit
		return string([]byte{byte(n)})
	}
	for line := range strings.Lines(table) {
		fields := strings.Split(line, " ")
		if len(fields) > 2 {
			mounts = append(mounts, allowlist.Mount{Target: escape.ReplaceAllStringFunc(fields[1], unescape), Type: fields[2]})
		}
	}
	return mounts
}

// statLimit keeps a share that does not respond from holding the gate.
const statLimit = 5 * time.Second

// kindOfFile opens nothing. A symlink or a mount that another one hides counts as a regular file, as for the client.
func kindOfFile(path string) allowlist.FileKind {
	result := make(chan allowlist.FileKind, 1)
	go func() {
		info, err := os.Lstat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			result <- allowlist.RegularFile
		case err != nil:
			result <- allowlist.OtherFile
		case info.IsDir():
			result <- allowlist.Directory
		case info.Mode().IsRegular(), info.Mode().Type() == fs.ModeSymlink:
			result <- allowlist.RegularFile
		default:
			result <- allowlist.OtherFile
		}
	}()
	select {
	case kind := <-result:
		return kind
	case <-time.After(statLimit):
		return allowlist.OtherFile
	}
}
