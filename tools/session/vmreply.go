package session

import (
	"encoding/json"
	"net/netip"
	"regexp"
	"slices"
	"unicode/utf8"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/transport"
)

// This file gives what a VM has printed over SSH the format of its guest agent's replies.

const tablesCommand = "qemu-kernel-tables"

// ownCgroup is that of the login. It would make the user's rootless containers pass for root's.
var ownCgroup = regexp.MustCompile(`(?m)^/proc/self/cgroup:.*\n`)

// SudoWarnings precede a command's own messages, as when the VM cannot resolve its name.
var SudoWarnings = regexp.MustCompile(`^(sudo: .*\n)+`)

// asGuestExec returns what qm guest exec prints for a program's result.
func asGuestExec(c allowlist.Command, vmid int, inner transport.Result) transport.Result {
	outer := transport.Result{Elapsed: inner.Elapsed}
	wasEnded := slices.Contains([]int{124, 137, 143}, inner.Exit) // by the timeout of GNU or BusyBox
	switch {
	case inner.Truncated && !c.Form().ReadsLogs():
		outer.Exit, outer.Truncated = inner.Exit, true
		return outer
	case wasEnded && c.InVM(vmid)[0] != "timeout" && !asksRootlessDocker(c.Form()):
		outer.Stdout = []byte(`{"exited":0}`)
		return outer
	case c.Form().Is(allowlist.ShowsOwnCgroup):
		inner.Stdout = ownCgroup.ReplaceAll(inner.Stdout, nil)
	}
	if inner.Exit == 0 || len(inner.Stdout) > 0 {
		inner.Stderr = SudoWarnings.ReplaceAll(inner.Stderr, nil)
	}
	reply := struct {
		Exited    int    `json:"exited"`
		Exit      int    `json:"exitcode"`
		Stdout    string `json:"out-data,omitempty"`
		Stderr    string `json:"err-data,omitempty"`
		StdoutCut *int   `json:"out-truncated,omitempty"`
		StderrCut *int   `json:"err-truncated,omitempty"`
	}{Exited: 1, Exit: max(inner.Exit, 0), Stdout: agentText(inner.Stdout), Stderr: agentText(inner.Stderr)}
	if inner.Truncated {
		reply.StdoutCut = new(1)
	} else if reply.Stdout != "" {
		reply.StdoutCut = new(0)
	}
	if reply.Stderr != "" {
		reply.StderrCut = new(0)
	}
	outer.Stdout, _ = json.Marshal(reply) // numbers and text always encode
	return outer
}

// agentText is the inverse of agentBytes.
func agentText(raw []byte) string {
	text := make([]byte, 0, len(raw))
	for _, b := range raw {
		text = utf8.AppendRune(text, rune(b))
	}
	return string(text)
}

// agentSubstitutes holds the commands that replace what the agent answers without a program.
var agentSubstitutes = map[string]struct {
	command string
	convert func(transport.Result) ([]byte, error)
}{
	"qemu-interfaces":       {tablesCommand, asAgentInterfaces},
	AgentFilesystemsCommand: {DFCommand, asAgentFilesystems},
}

func asAgentInterfaces(result transport.Result) ([]byte, error) {
	type address struct {
		Address netip.Addr `json:"ip-address"`
		Prefix  int        `json:"prefix"`
	}
	type row struct {
		Name      string    `json:"name"`
		MAC       string    `json:"hardware-address,omitempty"`
		Addresses []address `json:"ip-addresses,omitempty"`
	}
	tables, err := machine.ParseTables(result.Stdout, result.Stderr)
	if err != nil || result.Truncated || tables.Links == nil {
		return nil, NotInspectable("", "ip did not list its interfaces")
	}
	var rows []row
	for _, link := range tables.Links {
		r := row{Name: link.Name, MAC: link.MAC}
		for _, prefix := range link.Addresses {
			r.Addresses = append(r.Addresses, address{prefix.Addr(), prefix.Bits()})
		}
		rows = append(rows, r)
	}
	return json.Marshal(map[string][]row{"result": rows})
}

func asAgentFilesystems(result transport.Result) ([]byte, error) {
	type row struct {
		Mountpoint string     `json:"mountpoint"`
		Device     string     `json:"name"`
		Type       string     `json:"type"`
		Total      *int64     `json:"total-bytes,omitempty"`
		Used       *int64     `json:"used-bytes"`
		Disks      []struct{} `json:"disk"`
	}
	measured, _ := parse.FilesystemsOfDF(result.Stdout) // the caller looks for the root
	if len(measured.Filesystems) == 0 || result.Truncated {
		return nil, NotInspectable("", "df did not measure its filesystems")
	}
	rows := []row{}
	for _, f := range measured.Filesystems {
		if f.Skip != "virtual" {
			rows = append(rows, row{f.Mountpoint, f.Device, f.Type, f.Total, f.Used, make([]struct{}, 1)})
		}
	}
	return json.Marshal(map[string][]row{"result": rows})
}

// The two commands that measure a VM's filesystems.
const (
	AgentFilesystemsCommand = "qemu-filesystems"
	DFCommand               = "qemu-df"
)
