package model

import (
	"path"
	"strings"
)

// IsOfCompose1 reports whether the Compose that was written in Python has made the container.
func (c Container) IsOfCompose1() bool { return strings.HasPrefix(c.Version, "1.") }

// ComposeCommand runs Compose for the container's project. Without files, it must run in the project's directory.
func (c Container) ComposeCommand(files, envFiles []string, arguments ...string) []string {
	argv := []string{"docker", "compose"}
	if c.IsOfCompose1() {
		argv = []string{"docker-compose"}
	}
	argv = append(argv, "-p", c.Project)
	if len(files) > 0 && path.Dir(files[0]) != c.WorkingDir {
		argv = append(argv, "--project-directory", c.WorkingDir)
	}
	for _, file := range files {
		argv = append(argv, "-f", file)
	}
	for _, file := range envFiles {
		argv = append(argv, "--env-file", file)
	}
	return append(argv, arguments...)
}
