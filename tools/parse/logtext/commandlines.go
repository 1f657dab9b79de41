package logtext

import (
	"slices"
	"strings"
)

// recordsCommand recognises the messages in which sudo and cron note a command line. The words of a
// command, such as the patterns that the gate passes to grep, say nothing about how it went.
func recordsCommand(program, text string) bool {
	switch program {
	case "sudo":
		return strings.Contains(text, " ; COMMAND=") || strings.Contains(text, " : (command continued) ")
	case "CRON", "cron", "CROND":
		return strings.Contains(text, ") CMD (")
	case "crond": // Cronie and BusyBox
		return strings.Contains(text, ") CMD (") || strings.HasPrefix(text, "USER ") && strings.Contains(text, " cmd ")
	}
	return false
}

// commandSeverity judges such a message by its priority. sudo logs a refusal as an alert.
func commandSeverity(priority priority) Severity {
	if priority != noPriority && priority <= 4 {
		return Warning
	}
	return Info
}

// isInspection recognises what pvelens causes the gate, or sudo in a VM, to log: its permitted
// commands, and the one refusal by which doctor detects a gate.
func isInspection(program, text string, priority priority) bool {
	switch program {
	case "sshd", "sshd-session":
		return hasAnyPrefix(text, ownSSHComplaints)
	case "pvelens-gate":
		return strings.HasPrefix(text, "runs ") || strings.HasPrefix(text, "refused (no-form): command lock-probe: ")
	case "sudo":
		isInText := func(record string) bool { return strings.Contains(text, record) }
		return commandSeverity(priority) == Info && slices.ContainsFunc(ownSudoRecords, isInText)
	}
	return false
}

// ownSSHComplaints concern one client, and say nothing about the server's health.
var ownSSHComplaints = []string{
	"pam_env(sshd:",               // a minimal Debian complains of its locale at every login
	"error: session_signal_req: ", // a command of root, or of the gate, was cancelled
	"error: no more sessions",     // the client then waits for a free one
}

var ownSudoRecords = []string{
	"pvelens : PWD=/ ; USER=root ; COMMAND=/usr/local/libexec/pvelens-gate ",
	":/snap/bin LC_ALL=C.UTF-8 /usr/bin/timeout -k 2 ",
	":/snap/bin LC_ALL=C /usr/bin/timeout -k 2 ",
	" : (command continued) ", // of any user: the first part of another command keeps its severity
}

// isAgentRequest recognises the messages in which the QEMU guest agent notes a request to run a
// command. Every inspection of a VM adds some, so they say more about pvelens than about the VM.
func isAgentRequest(program, text string) bool {
	return program == "qemu-ga" && hasAnyPrefix(text, agentRequests)
}

var agentRequests = []string{"info: guest-ping called", "info: guest-exec called", "info: guest-exec-status called"}

// isUnansweredPing recognises the error that a node logs when pvelens asks a silent guest agent. The
// owner's own qm and pvesh log the same, but the web interface and scheduled backups have other names.
func isUnansweredPing(program, text string) bool {
	return (program == "qm" || program == "pvesh") && strings.Contains(text, " command 'guest-ping' failed")
}
