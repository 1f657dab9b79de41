package stackstate

import (
	"slices"

	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// preview sets no command where the labels' paths are a manager's, for Compose 1, which has no dry run, and if the
// screen would change an argument.
//
// A newer env file may have another COMPOSE_FILE, which -f would override. So the command leaves the choice to Compose
// if the stack has the usual files. Others may have been given with -f, and are kept.
func (c *comparison) preview(inputs []input, newest model.Container, beside []model.Container) {
	files, directory := c.chosenFiles(beside), model.CleanPath(newest.WorkingDir)
	hasNewVariables := slices.ContainsFunc(inputs, func(in input) bool { return in.role == ofVariables && in.editedAt().After(createdAt(newest)) })
	letsComposeChoose := hasNewVariables && slices.Equal(files, c.withOverride(c.firstIn(directory, defaultNames)))
	if letsComposeChoose {
		files = nil
	}
	argv := newest.ComposeCommand(files, newest.EnvFiles, "up", "-d", "--dry-run")
	if newest.Manager != "" || newest.IsOfCompose1() || slices.ContainsFunc(argv, show.Altered) || show.Altered(directory) {
		return
	}
	c.Preview, c.PreviewNote = desktop.Linux.Line(argv...), ""
	if letsComposeChoose {
		c.Preview = desktop.Linux.Line("cd", directory) + " && " + c.Preview
	} else if hasNewVariables {
		c.PreviewNote = "If you have changed COMPOSE_FILE, run the preview in the stack's directory, without -f."
	}
}
