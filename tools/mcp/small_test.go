package mcp

import (
	"slices"
	"strings"
	"testing"

	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
)

func TestSmallPresetIsSmallAndNamesOnlyItsTools(t *testing.T) {
	preset := forSmallModels(SmallPreset(tools.All()))
	w := dialServer(t, t.Context(), &session.Env{}, preset)
	w.hello()
	w.send(`{"jsonrpc":"2.0","id":2,"method":"tools/list"}`)
	told := w.reply(2).Raw + instructions(preset)
	if len(told) >= 8_000 || len(preset) != len(smallPreset) {
		t.Errorf("%d bytes for %d of %d tools", len(told), len(preset), len(smallPreset))
	}
	for _, tool := range tools.All() {
		listed := smallPreset[tool.Name]
		if listed == nil && strings.Contains(tool.Name, "_") && strings.Contains(told, tool.Name) {
			t.Errorf("%s is mentioned", tool.Name)
		}
		for _, name := range listed {
			if !slices.ContainsFunc(tool.Params, func(p toolkit.Param) bool { return p.Name == name }) {
				t.Errorf("%s has no argument %s", tool.Name, name)
			}
		}
		for _, p := range tool.Params {
			if listed != nil && p.Required && !slices.Contains(listed, p.Name) {
				t.Errorf("%s requires %s, which is not listed", tool.Name, p.Name)
			}
		}
	}
}

func TestFirstLineOfInstructionsSaysWhenToUseTheServer(t *testing.T) {
	for _, offered := range [][]toolkit.Tool{tools.All(), forSmallModels(tools.All())} {
		line, _, _ := strings.Cut(instructions(offered), "\n")
		for _, word := range []string{"homelab", "Proxmox", "Docker", "backups", "only reads"} {
			if !strings.Contains(line, word) || len(line) > 200 {
				t.Errorf("want %q in a short line: %s", word, line)
			}
		}
	}
}
