// Package bundle splits the output of a command that runs several programs in one visit to a guest.
package bundle

import (
	"bytes"
	"slices"
)

// A Part is the output of one program of a bundle.
type Part struct {
	Command   string
	Stdout    []byte
	Succeeded bool
}

// Heading precedes the output of a command.
func Heading(command string) []byte { return []byte("\x00" + command + "\n") }

// Split returns the parts that ended, and the output of find's own search. That can hold
// anything, so no heading is looked for in it. searched is false if the output ends before it.
func Split(out []byte) (parts []Part, own []byte, searched bool) {
	if len(out) > 0 && out[0] != 0 {
		return nil, out, true
	}
	head, own, searched := bytes.Cut(out, Heading("rest"))
	for _, section := range bytes.Split(head, []byte{0})[1:] {
		name, stdout, isWhole := bytes.Cut(section, []byte("\n"))
		if !isWhole {
			break
		}
		if string(name) == "ok" && len(parts) > 0 {
			parts[len(parts)-1].Succeeded = true
		} else {
			parts = append(parts, Part{Command: string(name), Stdout: stdout})
		}
	}
	if last := len(parts) - 1; last >= 0 && !searched && !parts[last].Succeeded {
		parts = parts[:last]
	}
	return parts, own, searched
}

// Chained returns the parts of a bundle that has no search of its own.
func Chained(out []byte) []Part {
	parts, _, _ := Split(slices.Concat(out, Heading("rest")))
	return parts
}
