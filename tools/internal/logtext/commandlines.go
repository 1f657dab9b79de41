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

// isAgentRequest recognises the messages in which the QEMU guest agent notes a request to run a
// command. Every inspection of a VM adds some, so they say more about pvelens than about the VM.
func isAgentRequest(program, text string) bool {
	return program == "qemu-ga" && hasAnyPrefix(text, agentRequests)
}

var agentRequests = []string{"info: guest-ping called", "info: guest-exec called", "info: guest-exec-status called"}
