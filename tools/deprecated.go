package tools

import "slices"

// Deprecated returns the tools that are kept for existing scripts and clients. They are not
// part of [All].
func Deprecated() []Tool { return []Tool{findContainers, snapshotAudit} }

// Successor names the tool that replaces a deprecated one. It is empty for other tools.
func (t Tool) Successor() string { return t.successor }

// Callable returns the offered tools and the deprecated tools that they replace.
// Withholding a tool therefore withholds its older name too.
func Callable(offered []Tool) []Tool {
	callable := slices.Clone(offered)
	for _, old := range Deprecated() {
		successor := Named(offered, old.Successor())
		if successor != nil && Named(offered, old.Name) == nil {
			callable = append(callable, old)
		}
	}
	return callable
}
