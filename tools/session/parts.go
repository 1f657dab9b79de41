package session

import (
	"bytes"
	"slices"

	"pvelens/tools/parse/bundle"
)

// withoutParts removes the parts from an agent's reply, so that a recording holds each command by itself.
// BusyBox's df stays, because BusyBox rejects that command.
func withoutParts(stdout []byte) []byte {
	if !bytes.Contains(stdout, []byte(`\u0000`)) {
		return stdout
	}
	return reducedAgentReply(stdout, func(out []byte) []byte {
		parts, own, _ := bundle.Split(out)
		df := slices.IndexFunc(parts, func(p bundle.Part) bool { return p.Command == DFCommand })
		if df < 0 {
			return own
		}
		return slices.Concat(bundle.Heading(DFCommand), parts[df].Stdout, bundle.Heading("rest"), own)
	})
}
