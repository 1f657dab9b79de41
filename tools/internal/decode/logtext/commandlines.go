package logtext

import "strings"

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

// isGateRoutine recognises what an inspection through the gate logs: its permitted commands, and
// the one refusal by which doctor detects a gate.
func isGateRoutine(program, text string, priority priority) bool {
	switch program {
	case "pvelens-gate":
		return strings.HasPrefix(text, "runs ") || strings.HasPrefix(text, "refused (no-form): command lock-probe: ")
	case "sudo":
		return commandSeverity(priority) == Info && hasAnyPrefix(strings.TrimSpace(text), gateSudoRecords)
	}
	return false
}

var gateSudoRecords = []string{
	"pvelens : PWD=/ ; USER=root ; COMMAND=/usr/local/libexec/pvelens-gate ",
	"pvelens : (command continued) ",
}

// isAgentRequest recognises the messages in which the QEMU guest agent notes a request to run a
// command. Every inspection of a VM adds some, so they say more about pvelens than about the VM.
func isAgentRequest(program, text string) bool {
	return program == "qemu-ga" && hasAnyPrefix(text, agentRequests)
}

var agentRequests = []string{"info: guest-ping called", "info: guest-exec called", "info: guest-exec-status called"}
