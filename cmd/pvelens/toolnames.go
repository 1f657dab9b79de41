package main

import (
	"regexp"
	"strings"

	"pvelens/tools"
	"pvelens/tools/toolkit"
)

// everydayCommand returns the everyday command that answers the same question as a tool, or "".
func everydayCommand(tool string) string {
	for _, c := range toolkit.Commands {
		if c.Tool == tool && c.Preset == nil && c.Name != "accept" {
			return c.Name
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
	if !strings.Contains(text, "_") {
		return text
	}
	all := tools.All()
	var named []string
	text = toolMention.ReplaceAllStringFunc(text, func(mention string) string {
		parts := toolMention.FindStringSubmatch(mention)
		tool, flag := parts[1], parts[2]
		if toolkit.Named(all, tool) == nil {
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
