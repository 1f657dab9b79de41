package stackstate

import (
	"slices"

	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// preview sets no command where the labels' paths are a manager's, for Compose 1, which has no dry run, and if the
// screen would change an argument.
func (c *comparison) preview(inputs []input, newest model.Container, beside []model.Container) {
	argv := newest.ComposeCommand(c.chosenFiles(beside), newest.EnvFiles, "up", "-d", "--dry-run")
	if newest.Manager != "" || newest.IsOfCompose1() || slices.ContainsFunc(argv, show.Altered) {
		return
	}
	c.Preview, c.PreviewNote = desktop.Linux.Line(argv...), ""
	if slices.ContainsFunc(inputs, func(in input) bool { return in.role == ofVariables && in.ModifiedAt.After(createdAt(newest)) }) {
		c.PreviewNote = "If you have changed COMPOSE_FILE, run the preview in the stack's directory, without -f."
	}
}
