package imageupdates

import (
	"bytes"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"pvelens/tools/model"
)

// An origin is what Compose has recorded of the call that created a container. Commas separate files.
type origin struct{ project, directory, files, envFiles string }

func (c *Container) origin() origin {
	return origin{c.of.Project, c.of.WorkingDir, strings.Join(c.of.ConfigFiles, ","), c.envLabel}
}

// NeedsEnvFiles reports whether any Compose command would be suggested.
func (d *Daemon) NeedsEnvFiles() bool {
	return slices.ContainsFunc(d.Containers, func(c *Container) bool { return c.isRoutine() && d.canCompose(c) })
}

// ApplyEnvFiles reads the output of host-docker-env-files (Docker 20.10 to 28). The files of a
// container without a readable line stay unknown.
func (d *Daemon) ApplyEnvFiles(out []byte) {
	labels := map[string]string{}
	for line := range bytes.Lines(out) {
		var listed struct {
			ID    string  `json:"id"`
			Label *string `json:"environment_file"`
		}
		if json.Unmarshal(line, &listed) == nil && listed.Label != nil {
			labels[listed.ID] = *listed.Label
		}
	}
	for _, c := range d.Containers {
		c.envLabel, c.isEnvRead = labels[c.of.ID]
	}
}

// hasRelativeEnvFile is true if Compose 1 has recorded a path as it was typed, in an unknown directory.
func (c *Container) hasRelativeEnvFile() bool { return c.envLabel != "" && !path.IsAbs(c.envLabel) }

// envFiles keeps their order, since later files override earlier ones.
func (c *Container) envFiles() []string {
	if c.envLabel == "" {
		return nil
	}
	files := strings.Split(c.envLabel, ",")
	if c.hasRelativeEnvFile() {
		files[0] = path.Join(c.of.WorkingDir, files[0])
	}
	return files
}

// canCompose reports whether root's Docker runs the container as a service, and its labels name every file.
func (d *Daemon) canCompose(c *Container) bool {
	isLost := func(file string) bool { return !path.IsAbs(file) || model.IsPiped(file) }
	isService := c.of.Service != "" && !strings.HasPrefix(c.of.Service, "-") && !c.of.OneOff
	hasFiles := len(c.of.ConfigFiles) > 0 && path.IsAbs(c.of.WorkingDir) && !slices.ContainsFunc(slices.Concat(c.of.ConfigFiles, c.envFiles()), isLost)
	return c.of.IsOfRootDocker() && isService && hasFiles && d.managerOf(c.of) == ""
}

// compose repeats the origin of a container for which [Daemon.canCompose] is true.
func (c *Container) compose(arguments ...string) []string {
	return c.of.ComposeCommand(c.of.ConfigFiles, c.envFiles(), arguments...)
}

// caveats says what the labels of recreated containers do not prove.
func caveats(recreated []*Container) (sentences []string) {
	if slices.ContainsFunc(recreated, func(c *Container) bool { return !c.isEnvRead }) {
		sentences = append(sentences, "Add any --env-file with which you start the stack: its path could not be read, "+
			"and without it a container can get another image or an empty directory.")
	}
	if slices.ContainsFunc(recreated, (*Container).hasRelativeEnvFile) {
		sentences = append(sentences, "Check the path after --env-file: Compose recorded only a relative one.")
	}
	return append(sentences, "The commands may not give the same stack if its files have other edits, or rely on ~, --profile, --scale or shell variables such as PWD.")
}
