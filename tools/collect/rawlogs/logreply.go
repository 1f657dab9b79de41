package rawlogs

import (
	"bytes"
	"encoding/json"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// An agentFlag is a boolean, which PVE prints as a number or as true and false.
type agentFlag bool

func (f *agentFlag) UnmarshalJSON(text []byte) error {
	*f = string(text) == "1" || string(text) == "true"
	return nil
}

// unwrapLogReply is [parse.QemuGuestExec] for logs: it keeps what arrived of output that the
// agent, the gate or the transport has cut.
func unwrapLogReply(out []byte) (transport.Result, error) {
	var reply struct {
		Exited    agentFlag `json:"exited"`
		Exit      int       `json:"exitcode"`
		Signal    int       `json:"signal"`
		Stdout    string    `json:"out-data"`
		Stderr    string    `json:"err-data"`
		StdoutCut agentFlag `json:"out-truncated"`
		StderrCut agentFlag `json:"err-truncated"`
	}
	cut := json.Unmarshal(out, &reply) != nil
	if cut {
		const lineEnd = `\n` // found only inside a string, which can be closed there
		end := bytes.LastIndex(out, []byte(lineEnd))
		if end < 0 || json.Unmarshal(slices.Concat(out[:end], []byte(lineEnd+`"}`)), &reply) != nil {
			return transport.Result{}, session.Errorf(show.Internal, "the reply of the guest agent is cut or unreadable")
		}
	} else if !reply.Exited {
		return transport.Result{}, parse.ErrGuestExecTimeout
	}
	if reply.Signal != 0 {
		reply.Exit = 128 + reply.Signal
	}
	return transport.Result{
		Stdout: agentBytes(reply.Stdout), Stderr: agentBytes(reply.Stderr), Exit: reply.Exit,
		Truncated: cut || bool(reply.StdoutCut || reply.StderrCut),
	}, nil
}

// agentBytes undoes PVE's encoding of each byte as one character. The result need not be UTF-8,
// since a tail can begin inside a character and a file can be binary.
func agentBytes(text string) []byte {
	raw := make([]byte, 0, len(text))
	for _, r := range text {
		if r > 0xff { // an older PVE has decoded it
			return []byte(text)
		}
		raw = append(raw, byte(r))
	}
	return raw
}
