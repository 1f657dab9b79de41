package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/toolkit"
)

// changesCommand lists --until in the help instead of --before, as other commands do.
func (*app) changesCommand(c *cobra.Command) {
	until, before := c.Flags().Lookup("until"), c.Flags().Lookup("before")
	until.Usage, until.Value = before.Usage, &word{param: *paramOf(c, "before")}
	until.Hidden, before.Hidden = false, true
}

// A word is the value of a tool's argument on the command line. The tool judges it.
type word struct {
	text  string
	param toolkit.Param
}

func (w *word) String() string     { return w.text }
func (w *word) Set(s string) error { w.text = choiceFor(w.param, s); return nil }

// Type is what the help calls the value.
func (w *word) Type() string {
	switch {
	case w.param.Type == "boolean":
		return "bool"
	case w.param.Type == "integer":
		return "N"
	case w.param.Name == "since", w.param.Name == "until", w.param.Name == "before":
		return "TIME"
	case w.param.Name == "by":
		return "ORDER"
	case w.param.Name == "grep", w.param.Name == "also":
		return "TEXT"
	}
	return strings.ToUpper(w.param.Name)
}

// A repeatedWord keeps each value of its flag. The tool gets the last.
type repeatedWord struct {
	*word
	given []string
}

func (w *repeatedWord) Set(s string) error {
	w.given = append(w.given, choiceFor(w.param, s))
	return w.word.Set(s)
}

// choiceSynonyms holds other words for the values of flags. Docker and Proxmox VE differ in the first two.
var choiceSynonyms = map[string]string{"stopped": "exited", "exited": "stopped", "mem": "memory", "ram": "memory", "io": "wait", "net": "network", "degraded": "partial", "id": "vmid"}

// choiceFor returns the value of an argument that a text means, or else the text.
func choiceFor(p toolkit.Param, text string) string {
	for _, value := range []string{text, choiceSynonyms[text], strings.ReplaceAll(text, "-", "_"), text + "s", strings.TrimSuffix(text, "s")} {
		if slices.Contains(p.Enum, value) {
			return value
		}
	}
	return text
}

// paramOf returns the tool's argument behind a flag, or nil.
func paramOf(c *cobra.Command, flag string) *toolkit.Param {
	if f := c.Flags().Lookup(flag); f != nil {
		switch w := f.Value.(type) {
		case *word:
			return &w.param
		case *repeatedWord:
			return &w.param
		}
	}
	return nil
}
