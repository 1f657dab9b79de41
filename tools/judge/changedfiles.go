package judge

import (
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Package files that differ from what was installed, for the checks that name them.

var (
	webFilesSource     = NewSource("web-files", parse.DamagedWebFiles)
	packageFilesSource = NewSource("package-files", parse.PackageFiles)
)

// changedFiles returns the files of the web interface, or else of the daemons, that differ
// from their package.
func changedFiles(t *Target, inBrowser bool) []parse.DamagedFile {
	files, _ := packageFilesSource.Try(t)
	return show.Only(files, func(f parse.DamagedFile) bool { return f.RunsInBrowser() == inBrowser })
}

func describeFiles(files []parse.DamagedFile) string {
	if len(files) == 0 {
		return ""
	}
	return "According to dpkg, " + show.Few(show.Each(files, describeFile)) + "."
}

func describeFile(file parse.DamagedFile) string {
	return show.ID(file.Path) + " is " + string(file.Damage)
}
