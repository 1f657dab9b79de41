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
