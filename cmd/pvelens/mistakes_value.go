package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// missingValue is the error for a flag without its value. It quotes the flag's help, and
// suggests a value if both that help and an example of the command have it.
func (a *app) missingValue(c *cobra.Command, f *pflag.Flag) error {
	typed := "--" + f.Name
	_, help := pflag.UnquoteUsage(f)
	examples := strings.Fields(c.Example)
	var meant []suggestion
	if i := slices.Index(examples, typed); i >= 0 && i+1 < len(examples) && slices.Contains(a.args, typed) {
		if value := examples[i+1]; slices.Contains(strings.Fields(help), value) {
			meant = append(meant, a.retyped(typed, typed, value))
		}
	}
	return suggest(c, meant, "%s needs a value: %s", typed, help)
}

// flagWithoutValue returns the flag that took the next flag as its value, or nil.
func (a *app) flagWithoutValue(c *cobra.Command) *pflag.Flag {
	named := func(word string) *pflag.Flag {
		if name, isFlag := strings.CutPrefix(word, "--"); isFlag {
			return c.Flags().Lookup(name)
		}
		return nil
	}
	for i := 1; i < len(a.args); i++ {
		if f := named(a.args[i-1]); f != nil && f.Changed && f.NoOptDefVal == "" && named(a.args[i]) != nil {
			return f
		}
	}
	return nil
}
