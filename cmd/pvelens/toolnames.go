package main

import (
	"regexp"
	"strings"

	"pvelens/tools"
)

// answeredBy names the everyday command for tools that no command calls directly, or that
// several commands call.
var answeredBy = map[string]string{
	"list_guests": "guests", "list_services": "services", "list_guest_containers": "containers", "backup_coverage": "backups",
	"find": "find", "diagnose": "why", "guest_health_summary": "why", "node_health_summary": "why",
}

// everydayCommand returns the everyday command that answers the same question as a tool, or "".
func everydayCommand(tool string) string {
	if command, ok := answeredBy[tool]; ok {
		return command
	}
	for _, n := range nouns {
		if n.tool == tool {
			return n.name
		}
	}
	for command, called := range asked {
		if called == tool && command != "accept" {
			return command
		}
	}
	return ""
}

// toolMention matches a name with underscores, and one flag with its value after it.
var toolMention = regexp.MustCompile("`?\\b([a-z]+(?:_[a-z]+)+)\\b( --[a-z-]+ [a-z]+)?`?")

// asCommands rewrites a text that was written for MCP clients, so that it names commands
// instead of tools.
func asCommands(text string) string {
	text = strings.ReplaceAll(text, "detail=detailed", "--detail detailed")
	all := tools.All()
	var named []string
	text = toolMention.ReplaceAllStringFunc(text, func(mention string) string {
		parts := toolMention.FindStringSubmatch(mention)
		tool, flag := parts[1], parts[2]
		if tools.Named(all, tool) == nil {
			return mention
		}
		command := everydayCommand(tool)
		if command == "" {
			command = commandName(tool)
		}
		quoted := "`pvelens " + command + flag + "`"
		named = append(named, quoted)
		return quoted
	})
	for _, command := range named { // several tools can share a command
		text = strings.NewReplacer(command+" or "+command, command, command+" ("+command+")", command).Replace(text)
	}
	return text
}
